import assert from "node:assert/strict";
import { parse } from "yaml";
import { optionalAddons, securityOf, withPresetOf } from "../../../model/cluster/security";
import { clusterInventory } from "../../../steps/cluster/inventory";
import * as args from "../../../steps/controlPlane/componentArgs";
import { apiServerFiles } from "../../../steps/controlPlane/componentFiles";
import { settingsFiles } from "../../../steps/controlPlane/settingsFiles";
import { etcdUnitFile } from "../../../steps/etcd/etcdUnit";
import { renderHaproxyConfig } from "../../../steps/loadBalancer/haproxyConfig";
import { declaredRelease } from "../../../steps/release/declaredRelease";
import { refusals, refuses } from "./refusals";
import { configWith } from "./sampleConfig";

const set = (settings) => (input) => void Object.assign(input, settings);
const configOf = (settings) => configWith(set(settings));
const flags = (list) => Object.fromEntries(list.map(({ name, value }) => [name, value]));
const OIDC = { issuer: "https://login.example.org", audiences: ["kubectl"] };
const NONE = { security: { preset: "none" } };

describe("extra settings", () => {
    refusals([
        [
            "authorization without Node",
            set({ apiServer: { extraArgs: { "authorization-mode": "RBAC" } } }),
            "apiServer.extraArgs.authorization-mode",
            /Node and RBAC/,
        ],
        [
            "a disabled PodSecurity",
            set({ apiServer: { extraArgs: { "disable-admission-plugins": "A,PodSecurity" } } }),
            "apiServer.extraArgs.disable-admission-plugins",
            /podSecurity: privileged/,
        ],
        [
            "a missing file",
            set({ scheduler: { extraArgs: { config: "/etc/kubernetes/extra/a" } } }),
            "scheduler.extraArgs.config",
            /add a to scheduler.files/,
        ],
        [
            "a pool's nested fields",
            set({ pools: [{ name: "a", kubelet: { extraConfig: {} } }] }),
            "pools[0].kubelet.extraConfig",
            /directly/,
        ],
        [
            "a discovery URL",
            set({ apiServer: { oidc: [{ ...OIDC, issuer: "https://a/.well-known/b" }] } }),
            "apiServer.oidc[0].issuer",
            /discovery/,
        ],
        [
            "a flag with dashes",
            set({ scheduler: { extraArgs: { "--v": 2 } } }),
            "scheduler.extraArgs.--v",
            /without the leading dashes/,
        ],
        [
            "a flag of kubeadm's",
            set({ etcd: { extraArgs: { name: "a" } } }),
            "etcd.extraArgs.name",
            /managed by quorate/,
        ],
        ["a list as a value", set({ scheduler: { extraArgs: { v: [1] } } }), "scheduler.extraArgs.v", /with commas/],
        [
            "a file in a directory",
            set({ apiServer: { files: { "../a": "" } } }),
            "apiServer.files.../a",
            /not a file name/,
        ],
        [
            "a private key",
            set({ etcd: { files: { a: "-----BEGIN PRIVATE KEY-----" } } }),
            "etcd.files.a",
            /^holds a private key/,
        ],
        ["a large file", set({ etcd: { files: { a: "a".repeat(2 ** 20) } } }), "etcd.files.a", /larger than 256 KiB/],
        [
            "a kubelet field of quorate's",
            set({ kubelet: { extraConfig: { port: 1 } } }),
            "kubelet.extraConfig.port",
            /managed/,
        ],
        [
            "an issuer without TLS",
            set({ apiServer: { oidc: [{ ...OIDC, issuer: "http://a" }] } }),
            "apiServer.oidc[0].issuer",
            /HTTPS/,
        ],
        ["an issuer twice", set({ apiServer: { oidc: [OIDC, OIDC] } }), "apiServer.oidc[1].issuer", /one entry/],
        [
            "unverified metrics",
            set({ metricsServer: true, security: { verifyKubelets: false } }),
            "metricsServer",
            /verified/,
        ],
    ]);

    for (const component of ["apiServer", "controllerManager", "scheduler", "etcd"]) {
        it(`cannot replace a flag that quorate gives ${component}, except the audit policy`, () => {
            const config = configOf({ failureDetection: { preset: "fast" } });
            for (const { name } of args[`${component}Args`](config).filter(({ name }) => name !== "audit-policy-file"))
                refuses(set({ [component]: { extraArgs: { [name]: "x" } } }), [`${component}.extraArgs.${name}`]);
        });
    }

    it("replace the audit policy, and keep NodeRestriction and etcd's corruption check", () => {
        const extraArgs = { "audit-policy-file": "/own", "enable-admission-plugins": "A", v: 2 };
        const config = configOf({ apiServer: { extraArgs }, etcd: { featureGates: { B: false, A: true } } });
        const given = args.apiServerArgs(config).filter(({ name }) => name in extraArgs);
        assert.deepEqual(
            given.map(({ value }) => value),
            ["/own", "NodeRestriction,A", "2"],
        );
        assert.equal(flags(args.etcdArgs(config))["feature-gates"], "InitialCorruptCheck=true,A=true,B=false");
    });

    it("reach external etcd unexpanded by systemd", () => {
        const config = configOf({ etcd: { extraArgs: { a: '$A %h "\\' }, files: { b: "" } } });
        const { content } = etcdUnitFile(config, config.hosts[0]!);
        assert.ok(content.includes(String.raw`"--a=$$A %%h \"\\"`), content);
        assert.match(content, /^BindReadOnlyPaths=\S+:\/etc\/kubernetes\/extra$/m);
    });

    it("never change a file that a running component reads", () => {
        const filesOf = (text) => {
            const config = configOf({ apiServer: { oidc: [{ ...OIDC, audiences: [text] }], files: { a: text } } });
            return settingsFiles(config, config.hosts[2]!);
        };
        const rewritten = filesOf("a").filter((one) =>
            filesOf("b").some(({ path, content }) => path === one.path && content !== one.content),
        );
        assert.deepEqual(
            rewritten.map(({ path }) => path.replace(/.*\//, "")),
            ["cluster.yaml", "kube-apiserver0+strategic.yaml"],
        );
    });

    it("of etcd are part of the release, files included", () => {
        const hashes = [{}, { files: { a: "1" } }, { files: { a: "2" } }].map(
            (etcd) => declaredRelease(configOf({ etcd })).etcdSettings,
        );
        assert.equal(new Set(hashes).size, 3);
    });
});

describe("the security preset", () => {
    const enabledAddons = (config) =>
        optionalAddons(config)
            .filter(({ isEnabled }) => isEnabled)
            .map(({ name }) => name);

    it("is hardened for a new cluster, stays what it was for an existing one, and can be changed", () => {
        const verifies = (recorded, settings = {}) =>
            securityOf(withPresetOf(recorded, configOf(settings))).verifyKubelets;
        const hardened = clusterInventory(configWith(), "");
        assert.deepEqual([verifies(undefined), verifies(hardened), verifies({})], [true, true, false]);
        assert.deepEqual([verifies(hardened, NONE), verifies({}, { security: { preset: "hardened" } })], [false, true]);
        assert.equal(verifies({}, { metricsServer: true }), true);
    });

    it("none gives the API server the files and flags of 0.1.0, and runs no optional add-on", () => {
        const config = configOf(NONE);
        assert.deepEqual(
            Object.values(apiServerFiles(config)).map(({ path }) => path),
            ["/etc/kubernetes/quorate/authentication.yaml", "/etc/kubernetes/quorate/audit-policy.yaml"],
        );
        assert.deepEqual(
            Object.keys(flags(args.apiServerArgs(config))).filter((name) => /kubelet|admission|token/.test(name)),
            [],
        );
        assert.deepEqual(enabledAddons(config), []);
        assert.doesNotMatch(renderHaproxyConfig(config), /del-header X-Forwarded-For/);
    });

    it("hardened logs Secrets before any rule drops a request", () => {
        const [first] = parse(apiServerFiles(configWith())["audit-policy-file"]!.content).rules;
        assert.deepEqual(first, { level: "Metadata", resources: [{ group: "", resources: ["secrets"] }] });
    });

    it("runs no optional add-on with another CNI plugin", () => {
        assert.deepEqual(enabledAddons(configWith((input) => (input.network.mode = "none"))), []);
    });
});

import assert from "node:assert/strict";
import path from "node:path";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { renderInstall } from "../../../steps/release/installScript";
import { renderRuntime } from "../../../steps/containerRuntime/runtimeScript";
import { renderBootstrap, renderMember } from "../../../steps/controlPlane/controlPlaneScripts";
import { renderPrepare } from "../../../steps/host/prepareScript";
import { proxyDropInPath, proxyEnvironment } from "../../../steps/proxy";
import { problemsOf } from "../model/refusals";
import { configWith, inputWith } from "../model/sampleConfig";
import { bashHost } from "./bashHost";
import { withoutPacketFilter } from "./packetFilter/withoutPacketFilter";
import { stepFiles } from "./stepFiles";

const URL = "http://proxy.example:3128";
const withProxy = (input: ClusterConfigInput) => (input.proxy = { https: URL, none: [".plant.example"] });
const ENVIRONMENT = [
    `https_proxy=${URL}`,
    "no_proxy=localhost,127.0.0.1,10.89.0.0/24,10.244.0.0/16,10.96.0.0/12,.svc,.cluster.local,10.89.0.10,.plant.example",
];
const SHOW = '{ env | sort | sed -n "/_proxy=/Ip"; echo "-"; } >>/var/seen';

describe("the site's proxy", () => {
    it("comes with a list of everything that bypasses it", () => {
        assert.deepEqual(proxyEnvironment(configWith(withProxy)), ENVIRONMENT);
        const both = configWith((input) => (input.proxy = { http: "http://p", https: URL }));
        assert.deepEqual(
            proxyEnvironment(both).map((variable) => variable.split("=")[0]),
            ["http_proxy", "https_proxy", "no_proxy"],
        );
        assert.deepEqual(proxyEnvironment(configWith()), []);
    });

    it("does not change when a host is added, which would restart API servers", () => {
        const [before, after] = [configWith(withProxy), configWith((input) => (withProxy(input), input.hosts.pop()))];
        assert.deepEqual(proxyEnvironment(after), proxyEnvironment(before));
    });

    it("restarts API servers when it changes, and not when there is none", () => {
        const [cp1] = configWith().hosts.filter(({ role }) => role === "control-plane");
        assert.ok(cp1);
        const settingsHashes = (change?: (input: ClusterConfigInput) => void) =>
            [renderBootstrap, renderMember].map(
                (render) => render(configWith(change), cp1).settings?.["configuration"],
            );
        assert.notDeepEqual(settingsHashes(withProxy), settingsHashes());
        assert.deepEqual(
            settingsHashes((input) => (input.proxy = {})),
            settingsHashes(),
        );
    });
});

describe("with_proxy", () => {
    const host = bashHost();
    const seenVariables = () => host().read("/var/seen").trim().split("\n");
    beforeEach(() => host().write("/var/empty", ""));

    it("gives the proxy to one command, a function as well, and to nothing else", () => {
        const body = `show() { ${SHOW}; }\nwith_proxy show\nshow\nwith_proxy bash -c '${SHOW}'`;
        host().changes({ body, settings: { proxy: ENVIRONMENT } });
        assert.deepEqual(seenVariables(), [...ENVIRONMENT, "-", "-", ...ENVIRONMENT, "-"]);
    });

    it("runs a command unchanged without a proxy, and keeps its exit status", () => {
        host().changes({ body: `with_proxy bash -c '${SHOW}'`, settings: { proxy: [] } });
        host().changes({ body: `with_proxy bash -c '${SHOW}'` });
        assert.deepEqual(seenVariables(), ["-", "-"]);
        assert.equal(host().step({ body: "with_proxy bash -c 'exit 7'" }).code, 7);
    });

    it("is used to download binaries", () => {
        host().fake("curl", `${SHOW.replace("/var/seen", host().at("/var/seen"))}; exit 22`);
        host().step({ ...renderInstall("control-plane", configWith(withProxy)) });
        assert.deepEqual(seenVariables(), [...ENVIRONMENT, "-"]);
    });

    it("is used to install packages and for kubeadm's static pods, and for nothing else in any step", () => {
        const used = stepFiles(".sh")
            .filter(({ name }) => !name.endsWith("steps.sh"))
            .flatMap(({ name, text }) =>
                [...text.matchAll(/\bwith_proxy (?:limited \d+ )?([a-z_-]+( init phase \S+| \w+)?)/g)].map(
                    ([, command]) => `${path.basename(name)}: ${command}`,
                ),
            );
        assert.deepEqual(used.sort(), [
            "found.sh: kubeadm init",
            "found.sh: kubeadm init phase etcd",
            "foundBeside.sh: kubeadm init",
            "install.sh: curl",
            "joining.sh: kubeadm join",
            "prepare.sh: ensure_sshd",
            "prepare.sh: install",
        ]);
    });

    it("has its proxy in every step that uses it", () => {
        const config = configWith(withProxy);
        const [cp1] = config.hosts.filter(({ role }) => role === "control-plane");
        assert.ok(cp1);
        for (const script of [
            renderPrepare(cp1, config),
            renderInstall("control-plane", config),
            renderBootstrap(config, cp1),
            renderMember(config, cp1),
        ]) {
            assert.deepEqual(script.settings?.["proxy"], ENVIRONMENT, script.step);
        }
    });
});

describe("containerd's proxy", () => {
    const host = bashHost();
    const unit = proxyDropInPath("containerd.service");
    const runtime = (change?: (input: ClusterConfigInput) => void) =>
        host().changes(withoutPacketFilter(renderRuntime("worker", configWith(change))));
    const restartCount = () =>
        host()
            .calls()
            .filter((call) => call === "systemctl restart containerd.service").length;

    beforeEach(() => {
        host().fake("systemctl");
        host().fake("containerd");
        host().fake("ctr", "echo io.containerd.grpc.v1 cri - ok");
        runtime();
    });

    it("is added to and removed from its unit, with a restart each time", () => {
        const before = restartCount();
        assert.ok(!host().exists(unit));
        assert.ok(runtime(withProxy).includes(unit));
        assert.equal(
            host().read(unit),
            `[Service]\n${ENVIRONMENT.map((entry) => `Environment="${entry}"\n`).join("")}`,
        );
        assert.equal(restartCount(), before + 1);
        runtime(withProxy);
        assert.equal(restartCount(), before + 1);
        assert.ok(runtime().includes(unit));
        assert.ok(!host().exists(unit));
        assert.equal(restartCount(), before + 2);
    });
});

describe("a proxy in the configuration", () => {
    for (const [what, proxy, message] of [
        [
            "a password",
            { https: "http://me:hunter2@proxy:3128" },
            /^proxy\.https contains a user or password.*by address$/,
        ],
        ["no scheme", { http: "proxy:3128" }, /^proxy\.http is not a proxy URL; write for example http:/],
        ["a path", { http: "http://proxy/x" }, /^proxy\.http is not a proxy URL/],
        ["shell syntax", { http: "http://proxy;id" }, /^proxy\.http is not a proxy URL/],
        ["a newline", { http: URL, none: ["a\nb"] }, /^proxy\.none\[0\] "a\\nb" is not a name/],
        ["every host", { http: URL, none: ["*"] }, /^proxy\.none\[0\] "\*" is not a name/],
        ["exceptions without a proxy", { none: [".plant.example"] }, /^proxy\.none no proxy/],
    ] as const) {
        it(`is refused with ${what}`, () => {
            const change = (input: ClusterConfigInput) =>
                (input.proxy = structuredClone(proxy) as ClusterConfigInput["proxy"]);
            const found = problemsOf(inputWith(change)).map((problem) => `${problem.path} ${problem.message}`);
            assert.equal(found.length, 1, found.join("\n"));
            assert.match(found[0] ?? "", message);
            assert.doesNotMatch(found[0] ?? "", /hunter2/);
        });
    }

    it("may name domains, addresses and networks that bypass it", () => {
        const none = [".plant.example", "mirror.example", "192.0.2.7", "198.51.100.0/24", "mirror.example:5000"];
        assert.deepEqual(configWith((input) => (input.proxy = { http: URL, none })).proxy.none, none);
    });
});

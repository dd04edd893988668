import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { etcdWarnings } from "../../../maintenance/cli/commands/runDoctor";
import { describeHost, observedLayout } from "../../../maintenance/discover/hostDescription";
import { warningsText } from "../../../maintenance/doctor/doctorText";
import { noColours } from "../../../maintenance/report/paint";
import { Duration } from "../../../model/duration";
import { sampleInventory } from "../../fakes/sampleCluster";
import { bashHost } from "./bashHost";

const STATIC_POD =
    "0::/kubepods.slice/kubepods-burstable-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/cri-containerd-1.scope";

describe("the description of another installer's host", () => {
    const host = bashHost();
    let children: ChildProcess[] = [];

    beforeEach(() => {
        host().fake(
            "ip",
            'case $3 in address) echo "2: eth0 inet 192.0.2.21/24" ;; *) echo "$5 dev eth0 src 192.0.2.21 uid 0" ;; esac',
        );
        host().fake(
            "pgrep",
            `case $2 in *kube-apiserver*) name=api ;; *) name=etcd ;; esac; cat "${host().at("/pids")}/$name" 2>/dev/null`,
        );
        host().fake("ps", `cat "${host().at("/groups")}/\${@: -1}"`);
    });
    afterEach(() => {
        for (const child of children) child.kill();
        children = [];
    });

    /** A real process with these arguments and variables, in a faked cgroup. */
    async function start(name: string, group: string, args: string[], env = {}): Promise<number> {
        const child = spawn(
            "/bin/bash",
            ["--norc", "-c", "echo; read -r", name, ...args.map((arg) => host().moved(arg))],
            { env },
        );
        children.push(child);
        await once(child.stdout, "data");
        host().write(`/pids/${name}`, `${child.pid}\n`);
        host().write(`/groups/${child.pid}`, `${group}\n`);
        return child.pid!;
    }

    function describeTestHost() {
        const exec = async (_: unknown, command: string) => {
            const { code, ...output } = host().run(command);
            return { code: code ?? -1, ...output };
        };
        const options = { timeout: Duration.seconds(10), peer: "192.0.2.22" };
        return describeHost({ exec, close() {} }, { name: "cp1", address: "192.0.2.21", ssh: {} }, options);
    }

    const ALONE = "--initial-cluster=cp1=https://192.0.2.21:2380";
    const BOOTSTRAPS = [
        [
            "lists only itself",
            [ALONE],
            {},
            /cp1: .*starts an empty cluster[^]*set --initial-cluster-state=existing in .*etcd.yaml/,
        ],
        [
            "lists only itself in a variable",
            [],
            { ETCD_INITIAL_CLUSTER: "a=https://x:1,a=https://y:1" },
            /empty cluster[^]*a=https/,
        ],
        ["has followed that advice", [ALONE, "--initial-cluster-state=existing"], {}, /^$/],
        ["lists its peers", [`${ALONE},cp2=https://192.0.2.22:2380`], {}, /^$/],
        ["still has --force-new-cluster", ["--force-new-cluster"], {}, /drops all other members/],
    ];
    for (const [what, flags, variables, expected] of BOOTSTRAPS) {
        it(`lets doctor evaluate an etcd member that ${what}`, async () => {
            await start("etcd", STATIC_POD, flags, variables);
            const remote = { exec: async (_, command) => host().run(command) };
            const warnings = await etcdWarnings(
                { inventory: sampleInventory(), hosts: { cp1: {} } },
                remote,
                Duration.seconds(60),
            );
            assert.match(warningsText(warnings, noColours), expected);
        });
    }

    it("has only the identity of a worker", async () => {
        const found = await describeTestHost();
        assert.deepEqual(Object.keys(found), ["boot-id", "hostname", "addresses", "source"]);
        assert.deepEqual([found["addresses"], found["source"]], ["192.0.2.21 ", "192.0.2.21"]);
    });

    it("has the flags of kubeadm's static pods, and no other flag", async () => {
        host().write("/etc/kubernetes/pki/etcd/healthcheck-client.crt", "");
        host().write("/etc/enc.yaml", "");
        const api = ["--secure-port=8443", "--client-ca-file=/etc/kubernetes/pki/ca.crt", "--token=secret"];
        await start("api", STATIC_POD, [...api, "--encryption-provider-config", "/etc/enc.yaml"]);
        const etcd = ["--data-dir=/var/etcd/", "--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt"];
        await start("etcd", STATIC_POD, [
            ...etcd,
            "--listen-client-urls=https://192.0.2.21:2379,https://127.0.0.1:2379",
        ]);
        const found = await describeTestHost();
        assert.deepEqual(observedLayout(found), {
            apiPort: 8443,
            pkiDirectory: "/etc/kubernetes/pki",
            encryptionFile: "/etc/enc.yaml",
            etcdUnit: undefined,
            etcdEndpoint: "https://127.0.0.1:2379",
            etcdDataDirectory: "/var/etcd",
            etcdCaFile: "/etc/kubernetes/pki/etcd/ca.crt",
            etcdCertFile: "/etc/kubernetes/pki/etcd/healthcheck-client.crt",
            etcdKeyFile: "/etc/kubernetes/pki/etcd/healthcheck-client.key",
        });
        assert.equal(found["api.encryption-on-host"], "yes");
        assert.doesNotMatch(JSON.stringify(found), /secret/);
    });

    it("has the variables of an etcd unit, if the process is that unit's main process", async () => {
        const env = { ETCD_DATA_DIR: "/data/etcd", ETCDCTL_CERT: "/ssl/admin.pem", ETCDCTL_KEY: "/ssl/admin-key.pem" };
        const pid = await start("etcd", "0::/system.slice/etcd.service", [], env);
        host().fake("systemctl", "echo 1");
        assert.equal((await describeTestHost())["etcd"], undefined);
        host().fake("systemctl", `echo ${pid}`);
        const { etcdUnit, etcdDataDirectory, etcdKeyFile } = observedLayout(await describeTestHost());
        assert.deepEqual([etcdUnit, etcdDataDirectory, etcdKeyFile], ["etcd", "/data/etcd", "/ssl/admin-key.pem"]);
    });

    it("has the address and the CA of a control plane whose servers are down", async () => {
        const certificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        host().write("/etc/kubernetes/pki/ca.crt", `${certificate}a private key\n`);
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --advertise-address=192.0.2.21\n");
        host().write(
            "/etc/kubernetes/manifests/kube-controller-manager.yaml",
            host().moved("    - --root-ca-file=/etc/kubernetes/pki/ca.crt\n"),
        );
        const found = await describeTestHost();
        assert.deepEqual([found["manifest.advertise-address"], found["root-ca"]], ["192.0.2.21", btoa(certificate)]);
    });

    it("recognizes quorate's own host", async () => {
        host().write("/var/lib/quorate/owner", "");
        assert.equal((await describeTestHost())["own"], "yes");
    });
});

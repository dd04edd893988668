import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { type Remote, UnreachableError } from "../../../maintenance/adapters/ssh/remote";
import { type ClusterInventory, parseInventory } from "../../../model/inventory";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { BashHost } from "../../unit/steps/bashHost";
import { IS_RUNNING, SAVE_PID, stopEtcd } from "./etcdProcess";
import { etcdTools } from "./etcdTools";
import { freePort } from "./freePort";
import { sshCluster } from "./runOnHosts";
import { startedForEachTest } from "./startedForEachTest";

const NAMES = ["cp1", "cp2", "cp3"] as const;
const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
/** The path at which kubelet stores the etcd container's log. */
const LOG = "/var/log/pods/kube-system_etcd-sample_0f1e/etcd/0.log";
const LOCAL = "https://127.0.0.1:2379";
const START_MS = 120_000;

/** Three control planes for each test of a suite. The suite is skipped, with the reason, if etcd is unavailable. */
export function etcdCluster(): () => EtcdCluster {
    return startedForEachTest({
        tools: etcdTools,
        start: (tools) => EtcdCluster.start(tools),
        stop: (cluster) => cluster.remove(),
    });
}

/** Test control planes, each with a directory as its file system, a loopback address and a real etcd member. */
export class EtcdCluster {
    readonly hosts = new Map<string, BashHost>(NAMES.map((name) => [name, new BashHost()]));
    /** Hosts that are permanently unreachable. */
    readonly lost = new Set<string>();

    private constructor(
        readonly inventory: ClusterInventory,
        readonly tools: ReadonlyMap<string, string>,
    ) {}

    static async start(tools: ReadonlyMap<string, string>): Promise<EtcdCluster> {
        const cluster = new EtcdCluster(inventoryAt(...(await Promise.all([freePort(), freePort()]))), tools);
        cluster.install();
        for (const name of NAMES) cluster.startKubelet(name);
        for (const name of NAMES) await cluster.answers(name);
        return cluster;
    }

    /** A fake SSH port to every host that is not in `lost`. */
    readonly remote: Remote = {
        exec: async (host, command, { stdin = "" } = {}) => {
            if (this.lost.has(host.name)) throw new UnreachableError(host.name, "no SSH");
            const text = command.replaceAll(LOCAL, this.member(host.name).clientUrl);
            const { code, ...output } = this.host(host.name).run(text, stdin);
            return Promise.resolve({ code: code ?? 255, ...output });
        },
        close: () => undefined,
    };

    host(name: string): BashHost {
        const found = this.hosts.get(name);
        if (found === undefined) throw new Error(`no host ${name}`);
        return found;
    }

    member(name: string) {
        const found = this.inventory.etcd.members.find(({ host }) => host === name);
        if (found === undefined) throw new Error(`no member ${name}`);
        return found;
    }

    /** Starts the manifests' pods that are not running. */
    startKubelet(name: string): void {
        this.host(name).run("systemctl start kubelet");
    }

    /** Kills a member, like a power cut. */
    kill(name: string): void {
        this.host(name).run(stopEtcd("KILL"));
    }

    /** Runs etcdctl against a host's member. */
    etcdctl(name: string, ...args: readonly string[]): string {
        const pki = this.host(name).at("/etc/kubernetes/pki/etcd");
        const tls = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/healthcheck-client.crt`];
        const timeouts = ["--command-timeout=60s", "--dial-timeout=60s"];
        return execFileSync(
            this.tools.get("etcdctl") ?? "",
            [
                `--endpoints=${this.member(name).clientUrl}`,
                ...timeouts,
                ...tls,
                `--key=${pki}/healthcheck-client.key`,
                ...args,
            ],
            { encoding: "utf8", stdio: "pipe" },
        );
    }

    /** Waits until a host's member serves a linearizable read. */
    async answers(name: string): Promise<void> {
        const deadline = Date.now() + START_MS;
        for (;;) {
            try {
                return void this.etcdctl(name, "endpoint", "health");
            } catch (error) {
                if (Date.now() > deadline) throw new Error(`${String(error)}\n${this.log(name)}`, { cause: error });
                await new Promise((resolve) => setTimeout(resolve, 200));
            }
        }
    }

    /** Transfers etcd leadership to a host's member. */
    lead(name: string): Promise<void> {
        return sshCluster(this.remote, this.inventory).recovery.membership.moveLeaderTo(name);
    }

    log(name: string): string {
        return readFileSync(this.host(name).at(LOG), "utf8").slice(-2000);
    }

    remove(): void {
        for (const [name, host] of this.hosts) {
            this.kill(name);
            host.remove();
        }
    }

    private install(): void {
        const ca = testCa();
        const addresses = ["127.0.0.1", ...NAMES.map(addressOf)].join(",IP:");
        const { cert, key } = ca.issue(addresses, new Date(Date.now() + 86_400_000));
        for (const name of NAMES) {
            const host = this.host(name);
            const pki = "/etc/kubernetes/pki/etcd";
            host.write(`${pki}/ca.crt`, ca.pem);
            for (const pair of ["healthcheck-client", "server", "peer"]) {
                host.write(`${pki}/${pair}.crt`, cert);
                host.write(`${pki}/${pair}.key`, key, 0o600);
            }
            host.write(MANIFEST, this.manifest(name));
            host.write("/etc/kubernetes/quorate/formed", "");
            host.write("/var/lib/etcd/.kept", "", 0o700);
            host.write(LOG, "");
            for (const [tool, program] of this.tools) host.fake(tool, `exec ${program} "$@"`);
            // Hides this machine's other processes from the host.
            host.fake("pgrep", "exit 1");
            host.fake("systemctl", `case "$*" in "start kubelet") ${this.kubelet(host)} ;; esac`);
        }
    }

    /** An etcd static pod manifest in kubeadm's format. */
    private manifest(name: string): string {
        const { clientUrl, peerUrl } = this.member(name);
        const at = (path: string) => this.host(name).at(path);
        const pki = at("/etc/kubernetes/pki/etcd");
        const all = this.inventory.etcd.members.map((member) => `${member.name}=${member.peerUrl}`).join(",");
        const flags = [
            `--advertise-client-urls=${clientUrl}`,
            `--cert-file=${pki}/server.crt`,
            "--client-cert-auth=true",
            `--data-dir=${at("/var/lib/etcd")}`,
            // The election timeout is long, so a leader without quorum keeps accepting writes for a while, even on a
            // busy machine.
            "--election-timeout=8000",
            "--heartbeat-interval=500",
            `--initial-advertise-peer-urls=${peerUrl}`,
            `--initial-cluster=${all}`,
            "--initial-cluster-state=new",
            "--initial-cluster-token=quorate-sample",
            `--key-file=${pki}/server.key`,
            `--listen-client-urls=${clientUrl}`,
            `--listen-peer-urls=${peerUrl}`,
            `--name=${name}`,
            `--peer-cert-file=${pki}/peer.crt`,
            "--peer-client-cert-auth=true",
            `--peer-key-file=${pki}/peer.key`,
            `--peer-trusted-ca-file=${pki}/ca.crt`,
            `--trusted-ca-file=${pki}/ca.crt`,
        ];
        const lines = ["etcd", ...flags].map((word) => `    - ${word}\n`).join("");
        return `apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command:\n${lines}    image: registry.k8s.io/etcd:3.6.10-0\n`;
    }

    private kubelet(host: BashHost): string {
        const [manifest, log] = [MANIFEST, LOG].map((path) => host.at(path));
        return `
            [ -e ${manifest} ] && ! ${host.moved(IS_RUNNING)} || exit 0
            mapfile -t flags < <(sed -n 's/^ *- \\(--.*\\)/\\1/p' ${manifest})
            setsid ${this.tools.get("etcd")} "\${flags[@]}" </dev/null >>${log} 2>&1 &
            ${host.moved(SAVE_PID)}`;
    }
}

const addressOf = (name: string) => `127.0.1.${name.slice(-1)}`;

/** The sample inventory, with loopback addresses for its control planes. */
function inventoryAt(clientPort: number, peerPort: number): ClusterInventory {
    const inventory = sampleInventory();
    return parseInventory({
        ...inventory,
        hosts: inventory.hosts.map((host) =>
            host.role === "control-plane" ? { ...host, address: addressOf(host.name) } : host,
        ),
        etcd: {
            ...inventory.etcd,
            members: inventory.etcd.members.map((member) => ({
                ...member,
                clientUrl: `https://${addressOf(member.host)}:${clientPort}`,
                peerUrl: `https://${addressOf(member.host)}:${peerPort}`,
            })),
        },
    });
}

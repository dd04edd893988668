import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import type { HostsOfCluster } from "../../../maintenance/cli/hostsOfCluster";
import { UnreachableError, type Remote } from "../../../maintenance/adapters/ssh/remote";
import type { ClusterInventory } from "../../../model/inventory";
import { DetachedHost } from "../../fakes/detachedHost";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { sampleInventory } from "../../fakes/sampleCluster";
import { BashHost } from "../../unit/steps/bashHost";
import { etcdTools } from "../steps/etcdTools";
import { freePort } from "../steps/freePort";
import { killAndWait } from "../steps/killAndWait";
import { startedForEachTest } from "../steps/startedForEachTest";

const START_MS = 120_000;

/** An etcdctl wrapper that adapts its flags to test hosts, which share one machine and have no certificates. */
const ETCDCTL = (program: string, url: string) => `
arguments=()
for argument in "$@"; do
    case $argument in --cacert=* | --cert=* | --key=* | --*-timeout=*) ;; *) arguments+=("\${argument//https:\\/\\/127.0.0.1:2379/${url}}") ;; esac
done
# A member that is down is told at once, and not when all that time is over.
[[ " \${arguments[*]} " =~ --endpoints=([^ ]+) ]]
asked=\${BASH_REMATCH[1]} up=
for url in \${asked//,/ }; do
    address=\${url#http://}
    if (exec 3<>"/dev/tcp/\${address%:*}/\${address##*:}") 2>/dev/null; then up+=\${up:+,}$url; else echo "$url: connection refused" >&2; fi
done
# The health of the others is told all the same, as etcdctl does.
[[ $up == "$asked" || ($up && $* == *"endpoint health"*) ]] || exit 1
arguments=("\${arguments[@]/#--endpoints=*/--endpoints=$up}")
unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
exec ${program} --dial-timeout=60s --command-timeout=60s "\${arguments[@]}"`;

const KUBESPRAY_LAYOUT = { etcdUnit: "etcd", etcdCaFile: "/etc/ssl/etcd/ssl/ca.pem" };

type Installer = ClusterInventory["installer"];

/** Accepts only the CA file of the host's layout. */
const CHECK_LAYOUT = (program: string, installer: Installer) => `
[ "$1" != version ] || exec ${program} version
[[ $* == *${installer === "kubespray" ? "ssl/ca.pem" : "etcd/ca.crt"}* ]] || { echo "wrong CA file" >&2; exit 1; }`;

interface Member {
    readonly host: BashHost;
    readonly address: string;
    readonly clientUrl: string;
    readonly peerUrl: string;
    process?: ChildProcess;
}

/** The sample cluster's three control planes, with real etcd members and no API servers. */
export class LoopbackEtcd {
    readonly cluster: HostsOfCluster;

    private constructor(
        private readonly tools: ReadonlyMap<string, string>,
        private readonly members: ReadonlyMap<string, Member>,
        private readonly quotaBytes: number,
        private readonly installer: Installer,
    ) {
        this.cluster = { inventory: this.inventory(), remote: this.remote() };
    }

    static async start(
        tools: ReadonlyMap<string, string>,
        quotaBytes: number,
        installer?: Installer,
    ): Promise<LoopbackEtcd> {
        const members = new Map<string, Member>();
        for (const [index, name] of ["cp1", "cp2", "cp3"].entries()) {
            const address = `127.0.0.${21 + index}`;
            const [client, peer] = await Promise.all([freePort(), freePort()]);
            const host = new BashHost();
            const clientUrl = `http://${address}:${client}`;
            const etcdctl = tools.get("etcdctl") ?? "";
            host.fake("etcdctl", (installer ? CHECK_LAYOUT(etcdctl, installer) : "") + ETCDCTL(etcdctl, clientUrl));
            // A leadership transfer would otherwise signal this machine's API servers, such as those of a lab.
            host.fake("pgrep", "exit 1");
            // etcd 3.5 reports its quota only in its metrics.
            host.fake(
                "curl",
                `[[ $* == *:2379/metrics ]] || exit 7; command -p curl -s --noproxy '*' ${clientUrl}/metrics`,
            );
            members.set(name, { host, address, clientUrl, peerUrl: `http://${address}:${peer}` });
        }
        const started = new LoopbackEtcd(tools, members, quotaBytes, installer);
        for (const name of members.keys()) started.startMember(name);
        for (const name of members.keys()) await started.answers(name);
        return started;
    }

    /** The local path of a host's path. */
    at(name: string, hostPath: string): string {
        return this.member(name).host.at(hostPath);
    }

    write(name: string, hostPath: string, content: string): void {
        this.member(name).host.write(hostPath, content);
    }

    etcdctl(name: string, words: readonly string[], input?: string | Buffer): string {
        const options = [`--endpoints=${this.member(name).clientUrl}`, "--command-timeout=30s"];
        const given = input === undefined ? {} : { input };
        const program = this.tools.get("etcdctl") ?? "";
        return execFileSync(program, [...options, ...words], { encoding: "utf8", stdio: "pipe", ...given });
    }

    /** Stops a member, waits until the others have a leader, and returns a function that restarts it. */
    async stopMember(name: string): Promise<() => Promise<void>> {
        await killAndWait(this.member(name).process);
        for (const other of this.members.keys()) if (other !== name) await this.answers(other);
        return () => {
            this.startMember(name);
            return this.answers(name);
        };
    }

    async stop(): Promise<void> {
        for (const { process, host } of this.members.values()) {
            await killAndWait(process);
            host.remove();
        }
    }

    private member(name: string): Member {
        const found = this.members.get(name);
        if (found === undefined) throw new Error(`no member ${name}`);
        return found;
    }

    private startMember(name: string): void {
        const member = this.member(name);
        const data = member.host.at("/var/lib/etcd");
        mkdirSync(data, { recursive: true, mode: 0o700 });
        const all = [...this.members].map(([each, { peerUrl }]) => `${each}=${peerUrl}`).join(",");
        const options = [
            `--name=${name}`,
            `--data-dir=${data}`,
            `--listen-client-urls=${member.clientUrl}`,
            `--advertise-client-urls=${member.clientUrl}`,
            `--listen-peer-urls=${member.peerUrl}`,
            `--initial-advertise-peer-urls=${member.peerUrl}`,
            `--initial-cluster=${all}`,
            `--quota-backend-bytes=${this.quotaBytes}`,
            // Long timeouts, so that a busy machine causes no election.
            "--heartbeat-interval=500",
            "--election-timeout=5000",
            "--log-level=error",
        ];
        member.process = spawn(this.tools.get("etcd") ?? "", options, { stdio: "ignore" });
    }

    private async answers(name: string): Promise<void> {
        for (const deadline = Date.now() + START_MS; ;) {
            try {
                return void this.etcdctl(name, ["get", "/"]);
            } catch (error) {
                if (Date.now() > deadline) throw error;
                await new Promise((resolve) => setTimeout(resolve, 200));
            }
        }
    }

    private inventory(): ClusterInventory {
        const { installer } = this;
        const layout = installer === "kubespray" ? KUBESPRAY_LAYOUT : {};
        const inventory = installer ? { ...kubeadmInventory(layout), installer } : sampleInventory();
        const addressOf = (name: string, otherwise: string) => this.members.get(name)?.address ?? otherwise;
        return {
            ...inventory,
            hosts: inventory.hosts.map((host) => ({ ...host, address: addressOf(host.name, host.address) })),
            loadBalancers: [],
        };
    }

    private remote(): HostsOfCluster["remote"] {
        const hosts: Remote = {
            exec: async ({ name }, command, { stdin = "" } = {}) => {
                const machine = this.members.get(name)?.host;
                if (machine === undefined) throw new UnreachableError(name, "no SSH");
                const { code, ...output } = machine.run(command, stdin);
                return Promise.resolve({ code: code ?? 255, ...output });
            },
            close: () => undefined,
        };
        return Object.assign(new DetachedHost(hosts), {
            connect: ({ name }: { readonly name: string }) => Promise.reject(new UnreachableError(name, "no SSH")),
        });
    }
}

/** A cluster for each test of a suite. The suite is skipped, with the reason, if its programs are unavailable. */
export function loopbackEtcd(quotaBytes: number, installer?: Installer, programs = etcdTools): () => LoopbackEtcd {
    return startedForEachTest({
        tools: programs,
        start: (tools) => LoopbackEtcd.start(tools, quotaBytes, installer),
        stop: (etcd) => etcd.stop(),
    });
}

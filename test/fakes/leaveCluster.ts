import type { DepartureReadings } from "../../maintenance/actions/leave/prepareDeparture";
import type { ClusterPorts } from "../../maintenance/ports/clusterPorts";
import type { EtcdMemberView } from "../../maintenance/ports/etcd";
import type { Reporter } from "../../maintenance/ports/report";
import type { HostTeardown } from "../../maintenance/adapters/host/hostTeardown";
import type { ClusterMark, StoredHostState } from "../../maintenance/adapters/host/storedHostState";
import { HostKeyError, RemoteError, UnreachableError, type RemoteHost } from "../../maintenance/adapters/ssh/remote";
import type { LeavingHost } from "../../model/leaveRequest";
import { fakeClock } from "./fakeClock";
import { sampleInventory } from "./sampleCluster";

/** A fake cluster for host removal and destroy: its hosts' state, and a record of the changes. */
export class LeaveCluster {
    readonly nodes = new Set(["cp1", "cp2", "cp3", "w1", "w2", "w3"]);
    /** Nodes whose kubelet has not reported for a while. */
    readonly notReady = new Set<string>();
    /** The addresses of nodes that another machine has registered. */
    readonly nodeAddresses = new Map<string, string>();
    /** By host name: the etcd member name of a new machine that has taken over the host's address. */
    readonly memberNames = new Map<string, string>();
    /** The hosts with an etcd member; undefined while there is no quorum. */
    members: Set<string> | undefined = new Set(["cp1", "cp2", "cp3"]);
    readonly installed = new Set(sampleInventory().hosts.map(({ name }) => name));
    /** Overrides a host's on-host state, for hosts that this cluster did not set up. */
    readonly otherTraces = new Map<string, Partial<StoredHostState>>();
    /** Hosts whose reset leaves data behind. */
    readonly keepsData = new Set<string>();
    readonly unreachable = new Set<string>();
    readonly otherKey = new Set<string>();
    /** Control planes whose API server is not ready. */
    readonly notServing = new Set<string>();
    /** Everything that was changed, in order. */
    readonly changes: string[] = [];
    /** The cluster marker that each reset was given. */
    readonly resetMarkers: (ClusterMark | undefined)[] = [];
    readonly reports: string[] = [];
    readonly warnings: string[] = [];
    /** Makes this change fail once, to simulate an interruption. */
    failAt: string | undefined;
    /** The last connection: the control planes that it used, and whether the host to be removed could be contacted. */
    reached: { readonly through: readonly string[]; readonly isOurs: boolean } | undefined;

    readonly clock = fakeClock();

    readonly progress: Reporter = {
        report: (line) => void this.reports.push(line),
        warn: (line) => void this.warnings.push(line),
    };

    readonly teardown: HostTeardown = {
        storedState: async (host) => this.storedState(host),
        stopKubelet: async (host) => this.change(host, "stop kubelet of"),
        stopKeepalived: async (host) => this.change(host, "stop keepalived of"),
        reset: async (host, identity) => {
            this.change(host, "reset");
            this.resetMarkers.push(identity);
            if (this.keepsData.has(host.name)) throw new RemoteError(host.name, "not clean, this is left", 1);
            this.installed.delete(host.name);
        },
    };

    readonly looks: DepartureReadings = {
        storedState: async (host) => this.storedState(host),
        whyUnready: async (host) => {
            this.dial(host);
            return this.notServing.has(host.name) ? "/readyz says 500" : undefined;
        },
        reach: async (serving, isOurs) => {
            this.reached = { through: serving.map(({ name }) => name), isOurs };
            return { inventory: sampleInventory(), ports: this.ports };
        },
    };

    /** Only the ports that are queried before a removal starts. */
    private readonly ports = {
        lease: { read: async () => undefined },
        nodes: {
            node: async (name: string) =>
                this.nodes.has(name)
                    ? { name, ready: !this.notReady.has(name), address: this.nodeAddresses.get(name) }
                    : undefined,
        },
        etcd: {
            view: async () => {
                if (this.members === undefined) throw new Error("context deadline exceeded");
                return {
                    members: [...this.members].map(
                        (host) => ({ host, name: this.memberNames.get(host) ?? host }) as EtcdMemberView,
                    ),
                    alarms: [],
                };
            },
        },
    } as unknown as ClusterPorts;

    /** A host in the format of a removal request. */
    host(name: string): LeavingHost {
        const found = sampleInventory().hosts.find((host) => host.name === name);
        if (found === undefined) throw new Error(`no sample host ${name}`);
        return { name, address: found.address, role: found.role, ssh: found.ssh };
    }

    /** The cluster's identity, as in removal requests and ownership markers. */
    readonly identity = { name: "sample", foundingId: "0f1e2d3c4b5a6978" };

    private storedState(host: RemoteHost): StoredHostState {
        this.dial(host);
        const { name } = host;
        const nothing = { caHash: "", servers: [], joinedAs: [], isFormed: false, found: [] };
        if (!this.installed.has(name)) return { ...nothing, ...this.otherTraces.get(name) };
        const { role } = this.host(name);
        const isBalancer = role === "load-balancer";
        return {
            mark: { cluster: this.identity.name, host: name, founding: this.identity.foundingId },
            caHash: isBalancer ? "" : "sha256:0a",
            servers: isBalancer ? ["cp1", "cp2", "cp3"].map((one) => this.host(one).address) : [],
            joinedAs: role === "load-balancer" ? [] : [role],
            isFormed: role === "control-plane",
            found: [isBalancer ? "/etc/haproxy/quorate/haproxy.cfg" : "/etc/kubernetes/kubelet.conf"],
            ...this.otherTraces.get(name),
        };
    }

    private dial(host: RemoteHost): void {
        if (this.unreachable.has(host.name))
            throw new UnreachableError(host.name, `cannot connect to SSH at ${host.address}:22`);
        if (this.otherKey.has(host.name)) throw new HostKeyError(host.name, `host key mismatch at ${host.address}:22`);
    }

    private change(host: RemoteHost, what: string): void {
        this.dial(host);
        const change = `${what} ${host.name}`;
        if (this.failAt === change) {
            this.failAt = undefined;
            throw new RemoteError("test", `${change} was interrupted`);
        }
        this.changes.push(change);
    }
}

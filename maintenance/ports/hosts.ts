import type { ServerName } from "./balancers";
import type { Duration } from "../../model/duration";
import type { MemberDisk } from "./etcd";
import type { HostReleases } from "./releases";
import type { Report } from "./report";
import type { RestoreLock } from "./restore";
import type { SnapshotCheck } from "./snapshots";
import type { VolumePlace } from "../../steps/reboot/rebootScripts";
import type { VolumeUsage } from "./impact";

/** The result of a verification that sends several consecutive real requests through a host. */
export interface CheckResult {
    readonly passed: boolean;
    /** The last observation, for the progress display. */
    readonly seen: string;
    /** Each part that has failed, such as a port, with its description. By default the check has only one part. */
    readonly failures?: Readonly<Record<string, string>>;
    /** Why a pass is inconclusive; missing if it is conclusive. */
    readonly whyInconclusive?: string;
}

/** What a host could reach on the pod network. Stored in journals. */
export interface Reachable {
    /** Pods on other nodes, as `namespace/name`. */
    readonly pods: readonly string[];
    /** Nodes whose probed pod did not respond. */
    readonly silentNodes?: readonly string[] | undefined;
    /** Whether the DNS Service resolved a name. */
    readonly dns: boolean;
}

/** A route that `ingressCheck` requests. */
export interface IngressRoute {
    readonly hostHeader?: string | undefined;
    /** Starts with a slash. */
    readonly path: string;
    /** From `--probe-ingress`, whose URL other ports may serve: its failure alone fails no check. */
    readonly isOptional?: boolean | undefined;
}

/** Programs that install updates on a timer, and can reboot afterwards. */
export const UPDATE_PROGRAMS = ["unattended-upgrades", "dnf-automatic"] as const;
export type UpdateProgram = (typeof UPDATE_PROGRAMS)[number];

/** A reason why a host may go down without quorate. */
export type AutomaticReboot =
    /** By `shutdown TIME`, which update programs also use. */
    | { readonly kind: "scheduled"; readonly action: "reboot" | "shutdown"; readonly at: Date | undefined }
    /** The program runs on a timer, and reboots after updates. A setting in `file` can disable that. */
    | { readonly kind: "enabled"; readonly program: UpdateProgram; readonly file: string }
    | { readonly kind: "unreadable"; readonly program: "unattended-upgrades" };

/** What a reboot, or a restart of its services, would do to a host. Each message has its fix. */
export interface RestartFindings {
    readonly problems: readonly string[];
    /** Settings that a boot would reset, and that something else may restore. */
    readonly warnings: readonly string[];
}

/** What package updates have left undone on a host. */
export interface PackageState {
    /** systemd services that map a deleted library, without `.service`; `systemd` is PID 1. */
    readonly staleServices: readonly string[];
    /** Packages whose installation dpkg has not finished. */
    readonly unconfigured: readonly string[];
    /** Why its next boot may fail. */
    readonly bootFaults: readonly string[];
    readonly automaticReboots: readonly AutomaticReboot[];
}

/** Reads the state of hosts. */
export interface HostReadings {
    services(host: string): Promise<HostServices>;
    etcdDisk(host: string): Promise<MemberDisk>;
    /** As `quorate recover` sees it: false if the host is unreachable or was reinstalled. @throws RemoteError if the login fails */
    hasEtcdData(host: string): Promise<boolean>;
    /** Undefined before a control plane's first scheduled snapshot. */
    snapshotStatus(host: string): Promise<SnapshotCheck | undefined>;
    /** What is in each of these volumes; undefined for one that is missing or cannot be read. */
    volumeUsage(host: string, places: readonly VolumePlace[]): Promise<readonly (VolumeUsage | undefined)[]>;
    /** IPv4 addresses of the bridge cni0; empty until the node's first pod has started. */
    podBridge(host: string): Promise<readonly string[]>;
    /** Why the cluster's DNS Service resolves no name for this node; undefined if it does. */
    dnsFailure(host: string): Promise<string | undefined>;
    releaseState(host: string): Promise<Pick<HostReleases, "active" | "stagedKubeletFields">>;
    /**
     * @throws UnreachableError while the host is unreachable
     * @throws RemoteError for a host that is not a node, if the machine that SSH reaches does not have its address
     * @param timeout by default `--timeout`
     */
    bootId(host: string, timeout?: Duration): Promise<string>;
    /**
     * Whether the host's packages, a new kernel or a deleted library require a reboot; undefined if that is unknown.
     */
    rebootRequired(host: string): Promise<boolean | undefined>;
    packageState(host: string): Promise<PackageState>;
    /** What may reboot the host without quorate. Much cheaper to read than the whole `packageState`. */
    automaticReboots(host: string): Promise<readonly AutomaticReboot[]>;
    /**
     * Why the host would not come back as it is, such as a configuration that HAProxy rejects.
     * @param boots false if at most its services restart
     */
    rebootObstacles(host: string, boots: boolean): Promise<RestartFindings>;
    /** The `pulumi up` step that is running on the host; empty if there is none. */
    runningStep(host: string): Promise<string>;
    /** The lock of a restore or another change to etcd. @throws StoredFormatError for one that cannot be read */
    hostLock(host: string): Promise<RestoreLock | undefined>;
    /** Why a control plane's API server is not ready, checked on the host itself; undefined if it is ready. */
    unreadyApiServer(host: string): Promise<string | undefined>;
    /** Which of the targets of `podNetworkCheck` respond now. */
    reachable(host: string): Promise<Reachable>;
    /**
     * Verifies that a known route responds through this host's ingress controller, several times in a row (TRAPS 63).
     */
    ingressCheck(host: string, down?: readonly ServerName[]): Promise<CheckResult>;
    /** The servers that `ingressCheck` would verify, and that accept no connection. */
    closedIngress(): Promise<readonly ServerName[]>;
    /** Why `ingressCheck` would be inconclusive; undefined if it would not. */
    whyIngressInconclusive(): Promise<string | undefined>;
}

/** How an API server is stopped. */
export interface StopOptions {
    /** Also stops the host's ingress pods. Set it if they are out of rotation and the host is about to go down. */
    readonly withIngress: boolean;
    /** Whether kube-vip stops as well, so that it cannot win the API's VIP for this host. */
    readonly withKubeVip?: boolean;
    /** Whether the server stays stopped if the endpoint does not fail over. */
    readonly acceptDowntime?: boolean | undefined;
    /** Whether the server keeps running if that failover cannot be verified. */
    readonly strict?: boolean | undefined;
    /** Stops only kubelet; all pods keep running. */
    readonly keepsServing?: boolean;
    /** Whether the node stays Ready until kubelet is back, because it has not been drained. */
    readonly keepsNodeReady?: boolean | undefined;
    /** The upgrade run whose files must be restored before kubelet starts again. */
    readonly preparedBy?: string | undefined;
    readonly report?: Report;
    readonly warn?: Report;
}

/** Hosts over SSH. */
export interface HostControl extends HostReadings {
    /**
     * Pods of other nodes and the cluster's DNS respond to the host and to a pod on it, several times in a row (TRAPS 63, 64).
     * Creates probe pods.
     * @param before only what was reachable then, and still exists, is required
     * @param isTrial before a run: prefers a running pod to a probe pod, and leaves none behind
     */
    podNetworkCheck(host: string, before?: Reachable, isTrial?: boolean): Promise<CheckResult>;
    /**
     * Stops kubelet, then stops the API server gracefully, with its shutdown delay (TRAPS 66). Both start again at the
     * next boot, or after 10 minutes without one, even if quorate has died.
     * @throws EndpointDownError
     */
    stopApiServer(host: string, options: StopOptions): Promise<void>;
    /** Undoes `stopApiServer` if the host has not rebooted since. */
    startApiServer(host: string, report?: Report): Promise<void>;
    /**
     * Requests a detached reboot and returns. The host may go down before it responds.
     * @returns whether it responded
     * @throws RebootInhibitedError
     */
    reboot(host: string, verb?: "reboot" | "poweroff"): Promise<boolean>;
    /** Records on the host that its removal has passed the point of no return. */
    markRemoval(host: string): Promise<void>;
    /** Stops kubelet permanently, so that a removed node does not register again. */
    stopKubelet(host: string): Promise<void>;
    /**
     * Removes everything that quorate installed, the ownership marker last. A host without this cluster's marker is not
     * changed.
     * @throws RemoteError naming anything that is left
     */
    reset(host: string): Promise<void>;
}

/** A process on the host holds a systemd inhibitor lock that blocks shutdown, so no reboot was requested. */
export class RebootInhibitedError extends Error {
    constructor(inhibitors: string) {
        super(`shutdown is blocked by: ${inhibitors}`);
        this.name = "RebootInhibitedError";
    }
}

/** The cluster's endpoint did not fail over when an API server stopped, so its host has started that server again. */
export class EndpointDownError extends Error {
    constructor(
        host: string,
        url: string,
        downtime: Duration,
        /** The endpoint is the address of that host, so it can never fail over. */
        readonly isOwnAddress: boolean,
    ) {
        super(
            `the endpoint ${url} was down for ${downtime} without the API server of ${host}, which was started again`,
        );
        this.name = "EndpointDownError";
    }
}

/** The API server was not stopped, because its host cannot probe the endpoint. */
export class EndpointUnwatchedError extends Error {
    override readonly name = "EndpointUnwatchedError";
}

/** The systemd state of each unit: `active`, `inactive`, `failed`, `unknown`... */
export type UnitStates = Readonly<Record<string, string>>;

/** What affects a control plane's static pods. */
export interface ControlPlaneServices {
    /** The state of the etcd watchdog's unit; undefined where it is not installed. */
    readonly watchdog: string | undefined;
    /** `ADDRESS:PORT` of the etcd members that the watchdog blocks now. */
    readonly ejected: readonly string[];
    /** Paths of files that define one of quorate's static pods, other than its manifest. */
    readonly manifestCopies: readonly string[];
}

/** What one command reads of a host's services. */
export interface HostServices {
    readonly units: UnitStates;
    /** Its hostname, and any earlier one that its scheduler or controller manager was started with, and still uses. */
    readonly hostnames: readonly string[];
    /** Empty unless the host is a control plane. */
    readonly controlPlane: ControlPlaneServices;
    readonly packetFilter?: PacketFilterState;
}

/** What is wrong with a host's nftables. */
export interface PacketFilterState {
    /** It has the firewall's rules, but they are not loaded. */
    readonly lacksFirewall: boolean;
    /** It is a node whose kernel cannot pass packets to the agent for NetworkPolicies. */
    readonly lacksQueue: boolean;
    /** It is a node whose nft creates sets that an older kube-proxy cannot read. */
    readonly hasNewSets: boolean;
}

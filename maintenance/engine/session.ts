import type { ClusterInventory } from "../../model/inventory";
import type { Io } from "../base/io";
import { StopRequest } from "../base/stopRequest";
import type { Context } from "../phases/hostScope";
import type { CertificateFacts } from "../ports/certificates";
import type { ClusterPorts } from "../ports/clusterPorts";
import type { FaultControl } from "../ports/faults";
import type { IngressRoute } from "../ports/hosts";
import type { LaneSources } from "../ports/laneSources";
import type { NodeEvents } from "../ports/nodes";
import type { RecoveryPorts } from "../ports/recoveryPorts";
import type { ProbeReport } from "../probe/reportShape";
import type { RequestCounts } from "../probe/requestCounts";
import type { RouteRequest } from "../probe/routes/chooseRoutes";
import type { RouteChoice } from "../probe/routes/routeChoice";
import type { ServicesReport } from "../probe/services/outages";
import type { OutageJudge, ServiceWatch, WatchedRun } from "../probe/services/serviceWatch";
import type { DataFormat } from "../report/dataText";
import type { Notifier } from "./notifier";
import type { Supervisor } from "./unattended/supervisor";

/** The operator's options for a run. The commands in `cli/` create it. */
export interface Session {
    readonly io: Io;
    readonly stop: StopRequest;
    readonly dryRun?: boolean;
    /** The plan also lists its phases. */
    readonly verbose?: boolean;
    /** Starts without confirmation. */
    readonly yes?: boolean;
    /** The operator confirms that the process that holds the host lock on another machine is gone. */
    readonly takeOver?: boolean;
    /** The format of standard output; undefined for text. */
    readonly format?: DataFormat | undefined;
    readonly notifier?: Notifier | undefined;
    /** Only with `--unattended`. */
    readonly supervisor?: Supervisor | undefined;
    /** The operator's options for the prober, each with its value and quoted for a shell: what `quorate resume` needs again. */
    readonly proberOptions?: readonly string[];
    /** Offers to add these entries to the key `disposable`. */
    readonly keepConsent?: (entries: readonly string[], inventory: Context["inventory"]) => Promise<void>;
    /** Prints what the prober would measure. */
    readonly previewMeasurement?: () => Promise<unknown>;
    /** Why there is no prober, unless the operator has turned it off. */
    readonly whyUnmeasured?: string;
    /**
     * Returns once the prober sends requests.
     * @param folder the run's directory
     */
    readonly startProber?:
        ((folder: string, write: (text: string) => unknown, judge?: OutageJudge) => Promise<Prober>) | undefined;
}

/** A cluster that is reached over SSH alone. */
export interface SshCluster {
    readonly inventory: ClusterInventory;
    readonly recovery: RecoveryPorts;
}

/** A cluster with its API. The methods throw ConfigError when there is no kubeconfig. */
export interface MaintenanceCluster extends SshCluster {
    /**
     * The cluster's ports, not yet guarded by the lock.
     * @param warn receives anything that may make a step disruptive
     * @param inventory replaces the cluster's, for a run that skips hosts
     */
    ports(route: IngressRoute | undefined, warn: (line: string) => void, inventory?: ClusterInventory): ClusterPorts;
    /** What is observed during a run. */
    laneSources(): LaneSources;
    /** Records runs as Kubernetes Events. */
    nodeEvents?(): NodeEvents;
    /** Whether this machine reaches the endpoint only through SSH or a proxy. */
    isApiRelayed?(): Promise<boolean>;
    /** Chooses the routes to measure, with real requests to them. */
    chooseRoutes?(request: RouteRequest): Promise<RouteChoice>;
    /** Starts watching the endpoints of all Services. */
    watchServices?(run: WatchedRun): Promise<ServiceWatch>;
    faults(): FaultControl;
    /** The client certificate of the kubeconfig in use. */
    ownCertificates(): readonly CertificateFacts[];
    /** When the token of the kubeconfig in use expires; undefined if that is unknown, or if it is renewed. */
    tokenExpiry?(): Date | undefined;
}

/** `quorate probe`, running concurrently with a run. */
export interface Prober {
    /** Stops it and waits for its report. */
    stop(run?: ProbeReport["run"]): Promise<ProberResult>;
    /** How the error budget is exceeded by now; empty if it is not. @throws Error if the prober does not respond */
    exceededSoFar?(): Promise<string>;
    /** The Services whose announced outage has not ended, and is not overdue. @param since when the run began to wait */
    awaitedServices?(since: number): Promise<string[]>;
    /** Calls the listener once a second, and before each response to {@link exceededSoFar}. */
    onCounts?(listener: (counts: RequestCounts) => void): void;
}

/** The prober's result. */
export interface ProberResult {
    /** Its exit status: 0 within the error budget, 1 over it, anything else is inconclusive. */
    readonly code: number;
    readonly summary: string;
    /** How the error budget is exceeded, also in an inconclusive measurement. */
    readonly exceeded?: string;
    /** No application was measured, and no Service was watched. */
    readonly isApiOnly?: boolean;
    readonly services?: ServicesReport | undefined;
    /** Why its samples or its report could not be saved. */
    readonly unsaved?: string | undefined;
    /** Path of the report page. */
    readonly report: string;
}

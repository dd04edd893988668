/** The state of the cluster's own components and add-ons. */
export interface ComponentReadings {
    /** Requests `/readyz` over one route. @throws when there is no response in time */
    readiness(path: ApiServerPath): Promise<Readiness>;
    /** Of the API server that responds, for example `v1.36.3`. */
    version(): Promise<string>;
    /** Nodes that are out of service need no ready pod. */
    daemonSets(): Promise<readonly ReplicaCount[]>;
    /** Those in kube-system. */
    deployments(): Promise<readonly ReplicaCount[]>;
    backupSchedules(): Promise<readonly BackupSchedule[]>;
    crashes(): Promise<readonly ComponentCrash[]>;
    sandboxFailures(): Promise<readonly SandboxFailure[]>;
}

/** The pods of a DaemonSet or Deployment. */
export interface ReplicaCount {
    readonly namespace: string;
    readonly name: string;
    readonly desired: number;
    readonly ready: number;
}

/** One way to an API server. */
export interface ApiServerPath {
    readonly address: string;
    readonly port: number;
    /** Address or name that the certificate must carry; the balancers pass TLS through, so it may differ from `address`. */
    readonly identity: string;
}

/** What came back from `GET /readyz`. */
export interface Readiness {
    readonly status: number;
    /** First line of the answer: `ok`, or what is not. */
    readonly answer: string;
    readonly milliseconds: number;
    /** Empty when the certificate is the cluster's own and carries the identity. */
    readonly certificateProblem: string;
    readonly certificateNotAfter: Date;
}

/** A schedule of Velero with what came of it. */
export interface BackupSchedule {
    readonly namespace: string;
    readonly name: string;
    /** As in cron. */
    readonly schedule: string;
    readonly paused: boolean;
    readonly createdAt: Date;
    /** The newest backup that has ended, well or not. */
    readonly last: EndedBackup | undefined;
    /** When the newest one was begun that has all it should. */
    readonly completedAt: Date | undefined;
}

export interface EndedBackup {
    readonly name: string;
    /** `Completed`, `PartiallyFailed`, `Failed` or `FailedValidation`. */
    readonly phase: string;
    /** What Velero says of a failure; empty where it has put that into the backup's log. */
    readonly reason: string;
    readonly startedAt: Date;
}

/** A controller manager or scheduler whose last exit was a failure of its own. */
export interface ComponentCrash {
    readonly component: string;
    readonly pod: string;
    readonly node: string;
    readonly exitCode: number;
    /** Whether kubelet has delayed the restart, as it does from the second exit in a row. */
    readonly isBackedOff: boolean;
    /** Undefined while it is not running. */
    readonly restartedAt: Date | undefined;
}

/** A pending pod for which the kubelet could not create a sandbox. */
export interface SandboxFailure {
    /** `namespace/name`. */
    readonly pod: string;
    readonly node: string;
    /** When the kubelet accepted the pod. */
    readonly since: Date;
    /** Of the pod's last FailedCreatePodSandBox event. */
    readonly failedAt: Date;
    readonly message: string;
}

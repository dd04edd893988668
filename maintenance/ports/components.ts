/** The state of the cluster's own components and add-ons. */
export interface ComponentReadings {
    /** Requests `/readyz` over one route. @throws when there is no response in time */
    readiness(path: ApiServerPath): Promise<Readiness>;
    /** The version of the API server that responds, for example `v1.36.3`. */
    version(): Promise<string>;
    /** Nodes that are out of service need no ready pod. */
    daemonSets(): Promise<readonly ReplicaCount[]>;
    /** The Deployments in kube-system. */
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

/** One route to an API server: direct, or through a load balancer. */
export interface ApiServerPath {
    readonly address: string;
    readonly port: number;
    /**
     * The address or name that the certificate must have. Load balancers pass TLS through, so it may differ from
     * `address`.
     */
    readonly identity: string;
    /** `address` is a control plane's, so the name that every API server has is accepted, too. */
    readonly isDirect?: boolean;
}

/** The response to `GET /readyz`. */
export interface Readiness {
    readonly status: number;
    /** The first line of the body: `ok`, or the failed check. */
    readonly answer: string;
    readonly milliseconds: number;
    /** Undefined if the cluster's CA signed the certificate, and it has the expected address or name. */
    readonly certificateProblem: string | undefined;
    readonly certificateNotAfter: Date;
}

/** A Velero Schedule and its latest backups. */
export interface BackupSchedule {
    readonly namespace: string;
    readonly name: string;
    /** As in cron. */
    readonly schedule: string;
    readonly paused: boolean;
    readonly createdAt: Date;
    /** The newest backup that has finished, successfully or not. */
    readonly last: EndedBackup | undefined;
    /** The start time of the newest complete backup. */
    readonly completedAt: Date | undefined;
    /** The claims on `hostPath` volumes, whose files it is meant to back up and cannot, as `namespace/name`. */
    readonly skippedClaims: readonly string[];
    /** The claims whose files the newest complete backup lacks, and that no running pod mounts. */
    readonly idleClaims: readonly string[];
}

export interface EndedBackup {
    readonly name: string;
    /** `Completed`, `PartiallyFailed`, `Failed` or `FailedValidation`. */
    readonly phase: string;
    /** Velero's failure reason; empty if Velero wrote it only to the backup's log. */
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
    /** The time of the pod's last FailedCreatePodSandBox event. */
    readonly failedAt: Date;
    readonly message: string;
}

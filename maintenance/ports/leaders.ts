/** The leader election Lease of kube-scheduler or kube-controller-manager. */
export interface LeaseFacts {
    readonly name: string;
    /** `<hostname>_<uuid>`; empty if there is no holder. */
    readonly holder: string;
    readonly renewedAt: Date | undefined;
    readonly durationSeconds: number;
}

/** Reads the leader election Leases. */
export interface LeaderReadings {
    /** The Leases of kube-scheduler and kube-controller-manager. */
    leases(): Promise<readonly LeaseFacts[]>;
}

import { Duration } from "../../model/duration";

/** How long a pod keeps running after its endpoints are withdrawn, by default. */
export const SIGTERM_DELAY: Duration = Duration.seconds(5);
/** kubelet checks the container runtime every 5 s, and reports NotReady if the last check is 30 s old. */
export const LONGEST_PAUSE: Duration = Duration.seconds(20);
/** Leaves time for the evictions in the longest pause. */
export const LONGEST_SIGTERM_DELAY: Duration = Duration.seconds(15);

/**
 * The result of pausing kubelet. `paused`: the host resumes it after that many milliseconds. `retry`: not possible
 * right now. `unsafe`: a retry would not help.
 */
export type PauseResult =
    | { readonly kind: "paused"; readonly milliseconds: number }
    | { readonly kind: "retry" | "unsafe"; readonly reason: string };

/** Pauses kubelets. Containers keep running meanwhile, and an evicted pod gets no SIGTERM. */
export interface KubeletControl {
    /** Pauses for `shortest` to `longest` milliseconds, unless the node could become NotReady or a container restart. */
    pause(host: string, limits: { readonly shortest: number; readonly longest: number }): Promise<PauseResult>;
    /** Resumes kubelet before the host does. */
    resume(host: string): Promise<void>;
    /**
     * Keeps kubelet from reporting the status of its pods, which keep running. Idempotent. A worker's kubelet still stops them
     * gracefully at a shutdown, and reconnects by itself a minute after the last call. A control plane's is stopped, as for
     * `stopApiServer`.
     * @returns why that is not possible without costing pods their graceful shutdown; undefined on success
     */
    disconnect(host: string): Promise<string | undefined>;
    /** Reconnects a worker's kubelet before the host does. A control plane's returns with `startApiServer`. */
    reconnect(host: string): Promise<void>;
}

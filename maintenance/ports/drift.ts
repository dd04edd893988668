import type { Report } from "./report";

/** One difference between the stack and reality. */
export interface Drift {
    /** Where it is repaired; for an API object, the control plane that applies it. */
    readonly host: string;
    readonly kind: "file" | "manifest" | "unit" | "sysctl" | "module" | "package" | "object" | "taint" | "node";
    /** A path, a unit, `Deployment kube-system/coredns`. */
    readonly name: string;
    readonly summary: string;
    /** The lines that a repair removes (`-`) and adds (`+`); empty where they could hold a secret. */
    readonly changes: readonly string[];
    /** The step that repairs it (steps/drift/driftScripts.ts); null if `quorate reconcile` cannot. */
    readonly step: string | null;
}

/** The steps whose objects belong to the whole cluster, although one control plane applies them. */
export const CLUSTER_STEPS: readonly string[] = ["addons", "nodes"];

/** The differences of one host, or of all hosts. */
export interface Comparison {
    readonly drift: readonly Drift[];
    /** What could not be compared, and why. */
    readonly unknown: readonly string[];
}

/** Compares hosts with the baseline that `pulumi up` has recorded on them, and repairs them. */
export interface DriftControl {
    /** Never throws: an unreachable host is unknown. */
    compare(host: string): Promise<Comparison>;
    /** Whether a control plane reaches a ready API server at the cluster's endpoint. Never throws. */
    reachesApi(host: string): Promise<boolean>;
    /** @returns the paths on the host at which it has saved the edits that it reverted */
    repair(host: string, drift: readonly Drift[], report: Report): Promise<readonly string[]>;
}

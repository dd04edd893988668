import path from "node:path";
import type { ClusterConfigInput } from "../../../model/clusterConfig";

/** A host of the cluster, and the machine that it runs on. */
export interface PlannedHost {
    readonly role: "control-plane" | "worker";
    /** Name of a lab host, which decides the address. */
    readonly machine: string;
    /** A new value replaces the machine, as a new image would. */
    readonly generation: number;
    readonly deleteBeforeReplace?: boolean;
}

/** What the program deploys. */
export interface Plan {
    readonly settings: Omit<ClusterConfigInput, "name" | "hosts">;
    readonly hosts: Readonly<Record<string, PlannedHost>>;
}

/** What the driver prints about a new machine, as JSON. */
export interface BootedMachine {
    readonly address: string;
    readonly hostKey: string;
}

/** The {@link Plan} as JSON, in a lab's state directory. */
export const planFile = (state: string): string => path.join(state, "plan.json");

/**
 * The file that records each deleted machine: its name, then `reset`, or `member` if it still belonged to the cluster.
 */
export const deletionsFile = (state: string): string => path.join(state, "deletions");

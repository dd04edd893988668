import type { ClusterInventory } from "../../../model/inventory";
import type { HostReadings } from "../../ports/hosts";

/** Whether `pulumi up` is running a step on some hosts. */
export interface PulumiActivity {
    /** Describes the first running step that was found; undefined if there is none. */
    readonly step: string | undefined;
    /** The hosts that responded. Other checks report the rest. */
    readonly answered: readonly string[];
}

/** All hosts except workers. While `pulumi up` changes one of them, no other host may be taken down. */
export function sharedHosts({ hosts }: ClusterInventory): string[] {
    return hosts.filter(({ role }) => role !== "worker").map(({ name }) => name);
}

/** Checks these hosts concurrently for a running step of `pulumi up`. Never throws. */
export async function pulumiActivity(
    hosts: Pick<HostReadings, "runningStep">,
    names: readonly string[],
): Promise<PulumiActivity> {
    const steps = await Promise.all(names.map((name) => hosts.runningStep(name).catch(() => undefined)));
    const busy = steps.findIndex((step) => step !== undefined && step !== "");
    return {
        step: busy < 0 ? undefined : `\`pulumi up\` (step ${steps[busy]} on ${names[busy]})`,
        answered: names.filter((_, index) => steps[index] !== undefined),
    };
}

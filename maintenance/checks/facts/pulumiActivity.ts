import type { ClusterInventory } from "../../../model/inventory";
import type { HostReadings } from "../../ports/hosts";

/** All hosts except workers. While `pulumi up` changes one of them, no other host may be taken down. */
export function sharedHosts({ hosts }: ClusterInventory): string[] {
    return hosts.filter(({ role }) => role !== "worker").map(({ name }) => name);
}

/** Checks these hosts concurrently for a running step of `pulumi up`. Never throws. */
export async function pulumiActivity(hosts: Pick<HostReadings, "runningStep">, names: readonly string[]) {
    const steps = await Promise.all(names.map((name) => hosts.runningStep(name).catch(() => undefined)));
    const busy = steps.findIndex((step) => step !== undefined && step !== "");
    return {
        /** Describes the first running step that was found; undefined if there is none. */
        step: busy < 0 ? undefined : `\`pulumi up\` (step ${steps[busy]} on ${names[busy]})`,
        /** The hosts that responded. Other checks report the rest. */
        answered: names.filter((_, index) => steps[index] !== undefined),
    };
}

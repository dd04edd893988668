import type { ClusterInventory } from "../../model/inventory";
import type { HostReadings } from "../cluster/hosts";

/** What hosts say of `pulumi up`. */
export interface UpAtWork {
    /** Names it and the first of its steps that was found; undefined when none was. */
    readonly step: string | undefined;
    /** Hosts that have answered. The others are for checks to judge. */
    readonly answered: readonly string[];
}

/** Hosts beside whose steps no other host may be taken out: all but workers. */
export function sharedHosts({ hosts }: ClusterInventory): string[] {
    return hosts.filter(({ role }) => role !== "worker").map(({ name }) => name);
}

/** Asks these hosts at once whether a step of `pulumi up` is at work there. Never fails. */
export async function upAtWork(hosts: Pick<HostReadings, "stepUnderWay">, names: readonly string[]): Promise<UpAtWork> {
    const steps = await Promise.all(names.map((name) => hosts.stepUnderWay(name).catch(() => undefined)));
    const busy = steps.findIndex((step) => step !== undefined && step !== "");
    return {
        step: busy < 0 ? undefined : `\`pulumi up\` (step ${steps[busy]} on ${names[busy]})`,
        answered: names.filter((_, index) => steps[index] !== undefined),
    };
}

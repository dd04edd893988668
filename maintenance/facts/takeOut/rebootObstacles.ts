import type { ClusterInventory } from "../../../model/inventory";
import type { HostReadings } from "../../cluster/hosts";
import { askEach } from "./gatherTakeOutFacts";

/** Why these hosts of another installer must not be rebooted. On its own hosts, quorate has set up what a boot needs. */
export async function rebootObstacles(
    { installer }: ClusterInventory,
    hosts: Pick<HostReadings, "rebootObstacles">,
    names: readonly string[],
): Promise<string[]> {
    if (installer === undefined) return [];
    const { answers, failed } = await askEach(names, (name) => hosts.rebootObstacles(name, true));
    return [
        ...names.flatMap((name) => (answers[name] ?? []).map((obstacle) => `${name}: ${obstacle}`)),
        ...Object.values(failed),
    ];
}

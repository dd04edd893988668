import type { HostReadings } from "../../cluster/hosts";
import { askEach } from "./gatherDisruptionFacts";

/** Why these hosts would not come back as they are. @param rebooted those that may boot; the others only restart services */
export async function rebootObstacles(
    hosts: Pick<HostReadings, "rebootObstacles">,
    names: readonly string[],
    rebooted = names,
): Promise<string[]> {
    const { answers, failed } = await askEach(names, (name) => hosts.rebootObstacles(name, rebooted.includes(name)));
    return [
        ...names.flatMap((name) => (answers[name] ?? []).map((obstacle) => `${name}: ${obstacle}`)),
        ...Object.values(failed),
    ];
}

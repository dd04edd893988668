import { Duration } from "../../../model/duration";
import type { HostServices } from "../../ports/hosts";
import type { LeaseFacts } from "../../ports/leaders";
import type { ByHost } from "./clusterFacts";
import { tryQuery, valueOf } from "./queryResult";

/** The `hostnames` of {@link HostServices}, by declared name. The two are unrelated. */
export type Hostnames = ByHost<readonly string[]>;

const TIMEOUT = Duration.seconds(20);

/** Reads the hostnames of these hosts in parallel. Never rejects. */
export async function gatherHostnames(
    names: readonly string[],
    hosts: { services(host: string): Promise<HostServices> },
): Promise<Hostnames> {
    const read = (name: string) => tryQuery(async () => (await hosts.services(name)).hostnames, TIMEOUT);
    return Object.fromEntries(await Promise.all(names.map(async (name) => [name, await read(name)] as const)));
}

/** The hostname in a holder's identity, `<hostname>_<uuid>`. */
export function holderHostname({ holder }: LeaseFacts): string {
    return holder.replace(/_[^_]*$/, "");
}

/**
 * The control planes that may hold a Lease: those with the holder's hostname and, unless there is exactly one, those
 * whose hostname could not be read. Empty if the Lease is free, or held from another machine.
 */
export function possibleHolders(lease: LeaseFacts, controlPlanes: readonly string[], hostnames: Hostnames): string[] {
    if (lease.holder === "") return [];
    const matches = controlPlanes.filter((name) => valueOf(hostnames[name])?.includes(holderHostname(lease)));
    return matches.length === 1 ? matches : [...matches, ...controlPlanes.filter((name) => !hostnames[name]?.answered)];
}

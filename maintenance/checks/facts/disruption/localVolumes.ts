import { isServingOwner } from "../../../ports/awaitedOwners";
import type { ClusterPorts } from "../../../ports/clusterPorts";
import type { EvictablePod } from "../../../ports/pods";
import { queryEach } from "./gatherDisruptionFacts";

// Corrects the local volumes that a pod's object shows.

/** Adds the claims on a `hostPath`, whose files a pod that moves leaves behind. @throws if the API cannot be read */
export async function withHostPathClaims(
    pods: readonly EvictablePod[],
    ports: Pick<ClusterPorts, "pods">,
): Promise<readonly EvictablePod[]> {
    const mayHave = ({ claims, owner, isSafeToEvict }: EvictablePod): boolean =>
        claims.length > 0 && isServingOwner(owner) && !isSafeToEvict;
    if (!pods.some(mayHave)) return pods;
    const paths = await ports.pods.hostPathClaims();
    return pods.map((pod) => {
        const added = (mayHave(pod) ? pod.claims : [])
            .flatMap((claim) => paths[claim] ?? [])
            .map((directory) => ({ text: `hostPath ${directory}`, staysOnNode: true, directory }));
        return added.length === 0 ? pod : { ...pod, localVolumes: [...(pod.localVolumes ?? []), ...added] };
    });
}

/** Removes the volumes that have no file. On a host that does not respond, none is known to be empty. */
export async function withoutEmptyVolumes(
    pods: readonly EvictablePod[],
    ports: Pick<ClusterPorts, "hosts">,
): Promise<EvictablePod[]> {
    const directoriesOf = ({ localVolumes = [] }: EvictablePod): string[] =>
        localVolumes.flatMap(({ directory }) => directory ?? []);
    const podsOn = Map.groupBy(
        pods.filter((pod) => directoriesOf(pod).length > 0),
        ({ node }) => node,
    );
    const { answers: empty } = await queryEach([...podsOn.keys()], (host) =>
        ports.hosts.emptyDirectories(host, (podsOn.get(host) ?? []).flatMap(directoriesOf)),
    );
    return pods.map((pod) => {
        const left = pod.localVolumes?.filter(({ directory = "" }) => !empty[pod.node]?.includes(directory));
        return left === undefined ? pod : { ...pod, localVolumes: left };
    });
}

import type { ClusterPorts } from "../../ports/clusterPorts";
import type { HostReadings } from "../../ports/hosts";
import type { PodVolume, VolumeUsage } from "../../ports/impact";
import type { EvictablePod } from "../../ports/pods";
import { queryEach } from "../../base/concurrently";
import { podVolumes } from "./localState";

/** What a StatefulSet without a claim may keep in a temporary directory. */
const TEMPORARY_BYTES = 10 * 2 ** 20;

/** Without `hosts`, no volume is known to be empty. */
export interface LocalDataPorts extends Pick<ClusterPorts, "reads"> {
    readonly hosts?: Pick<HostReadings, "volumeUsage"> | undefined;
}

/**
 * Completes the pods' local volumes with what the API and their hosts show. A volume whose files cannot be checked holds
 * data.
 * @param forGood whether the host is being removed, so that no pod returns to it
 * @throws if the API cannot be read
 */
export async function withLocalData(
    { reads, hosts }: LocalDataPorts,
    pods: readonly EvictablePod[],
    { forGood = false } = {},
): Promise<readonly EvictablePod[]> {
    const concerned = pods.filter(({ localVolumes, claims }) => localVolumes !== undefined || claims.length > 0);
    if (concerned.length === 0) return pods;
    const volumes = await podVolumes(reads, concerned, forGood);
    const open = concerned.flatMap(({ uid, node }) =>
        (volumes.get(uid) ?? []).flatMap((volume) =>
            volume.scratch || volume.place === undefined ? [] : { node, volume, place: volume.place },
        ),
    );
    const byHost = Map.groupBy(open, ({ node }) => node);
    const usages = new Map<PodVolume, VolumeUsage | undefined>();
    await queryEach([...byHost.keys()], async (host) => {
        const own = byHost.get(host) ?? [];
        const found = await hosts?.volumeUsage(
            host,
            own.map(({ place }) => place),
        );
        own.forEach(({ volume }, index) => usages.set(volume, found?.[index]));
    });
    const seen = (volume: PodVolume) => (hosts && !volume.scratch ? withUsage(volume, usages.get(volume)) : volume);
    return pods.map((pod) => ({ ...pod, localVolumes: (volumes.get(pod.uid) ?? []).map(seen) }));
}

function withUsage(volume: PodVolume, usage: VolumeUsage | undefined): PodVolume {
    const seen = { ...volume, isSeen: true, usage };
    if (usage === undefined || usage.isPartial || usage.bytes > TEMPORARY_BYTES) return seen;
    if (usage.files === 0 && usage.bytes === 0) return { ...seen, scratch: "no running container has written a file" };
    return volume.isTemporary || usage.files === 0
        ? { ...seen, scratch: "it has under 10 MiB of temporary files" }
        : seen;
}

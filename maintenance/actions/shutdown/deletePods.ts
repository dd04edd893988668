import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { unlessLockLost } from "../../base/errors";
import { type EvictablePod, podNames } from "../../ports/pods";
import type { RunningCluster } from "../../ports/wholeCluster";
import { acceptedBy, isAccepted } from "../../drain/checks/losses";
import { noteLosses } from "../../phases/pods/losses";
import { readPodOrder, type Wave } from "./podOrder";
import { missingAfter, PARALLEL } from "./shared";
import { preparation, RETRY, type ShutdownScope, type ShutdownSettings } from "./shutdownContext";
import type { Part } from "./timeLimit";
import { evictable } from "../../drain/evictablePods";

const VOLUMES = Duration.parse("2m");

/** Deletes instead of evicting, because PDBs block once no node is schedulable. */
export const deletePods = preparation(
    "storage",
    {
        name: "delete-pods",
        purpose: "pods",
        title: () => "delete the pods that have volumes, storage daemons last, and wait for the volumes to detach",
        // Otherwise their replacements would start on a node that is about to go down.
        shouldRun: ({ settings }) => settings.state.isCordoned,
    },
    async (scope, api) => {
        const { limit, hosts, consent, state } = scope.settings;
        const unread = await missingAfter(scope, limit.cap("first", RETRY), async () => {
            const nodes = runningNodes(hosts, await api.nodes.list({ withRequests: false }));
            state.order = await readPodOrder(api, nodes, scope.inventory);
            return [];
        });
        if (unread.length > 0 || state.order === undefined) return unread;
        // Not "lost": a pod that is not deleted may keep its state.
        await noteLosses(
            scope.notes,
            state.order.losses.filter((loss) => isAccepted(loss, consent)),
            (loss) => `gave up ${loss.what}; accepted by ${acceptedBy(loss, consent, consent.disposable)}`,
        );
        const { first, primaries, replicas, storage } = state.order.waves;
        const ofFirst = await deleteWave(scope, api, "first", first);
        const ofPrimaries = await deleteWave(scope, api, "primaries", primaries);
        // A primary that still runs needs its replicas, and its storage.
        if (ofPrimaries.length > 0) return [...ofFirst, ...ofPrimaries];
        const running = [...ofFirst, ...(await deleteWave(scope, api, "replicas", replicas))];
        const attached = await awaitDetached(scope, api, "volumes", [...first, ...primaries, ...replicas]);
        // Without its storage, a pod could not write what it has buffered.
        if (running.length > 0) return [...running, ...attached];
        return [
            ...attached,
            ...(await deleteWave(scope, api, "storage", storage)),
            ...(await awaitDetached(scope, api, "storage", storage)),
        ];
    },
);

/** The nodes whose kubelet can stop a pod. */
export function runningNodes(
    hosts: ShutdownSettings["hosts"],
    nodes: readonly { readonly name: string; readonly ready: boolean }[],
): string[] {
    const responding = Object.values(hosts).flat();
    return nodes.filter(({ name, ready }) => ready && responding.includes(name)).map(({ name }) => name);
}

function deleteWave(
    scope: ShutdownScope,
    api: RunningCluster,
    wave: Wave,
    pods: readonly EvictablePod[],
): Promise<readonly string[]> {
    const uids = new Set(pods.map(({ uid }) => uid));
    const nodes = [...new Set(pods.map(({ node }) => node))];
    const grace = Duration.seconds(pods.reduce((most, { graceSeconds }) => Math.max(most, graceSeconds), 0));
    return missingAfter(scope, scope.settings.limit.cap(wave, grace.plus(RETRY)), async () => {
        const left = (await evictable(api.reads, nodes)).filter(({ uid }) => uids.has(uid));
        const limit = pLimit(PARALLEL);
        const deletions = left
            .filter(({ ending }) => !ending)
            .map((pod) => limit(() => api.pods.delete(pod)).then(() => [], unlessLockLost));
        const failures = new Set((await Promise.all(deletions)).flat());
        return left.length === 0 ? [] : [`still running: ${podNames(left)}`, ...failures];
    });
}

function awaitDetached(
    scope: ShutdownScope,
    api: RunningCluster,
    part: Part,
    deleted: readonly EvictablePod[],
): Promise<readonly string[]> {
    const left = Map.groupBy(deleted, ({ node }) => node);
    return missingAfter(scope, scope.settings.limit.cap(part, VOLUMES), async () => {
        const attached: string[] = [];
        for (const [node, pods] of left) {
            const volumes = await api.nodes.volumesAttached(
                node,
                pods.flatMap(({ claims }) => claims),
            );
            if (volumes.length === 0) left.delete(node);
            attached.push(...volumes.map((volume) => `volume ${volume} is attached to ${node}`));
        }
        return attached;
    });
}

import type { Clock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";

/** A pod as the census sees it. */
export interface SeenPod {
    readonly uid: string;
    readonly node: string;
    readonly isReady: boolean;
}

/** What a census has seen. */
export interface PodCounts {
    /** The pods created since the start. */
    readonly created: number;
    /** How many each node had at the start. */
    readonly byNode: readonly number[];
    readonly fewestReady: number;
}

/** Counts an application's pods during maintenance of their nodes. */
export interface PodCensus {
    stop(): Promise<PodCounts>;
}

/** A pod that lives shorter than this is missed, but even a failing one lives longer. */
const INTERVAL = Duration.milliseconds(500);

/**
 * Starts counting from the existing pods. Nothing is seen while the API is unreachable.
 * @param list the application's current pods
 * @param nodes the nodes that may run them
 * @throws Error if the pods cannot be listed at the start
 */
export async function startCensus(
    list: () => Promise<readonly SeenPod[]>,
    nodes: readonly string[],
    clock: Clock,
): Promise<PodCensus> {
    const first = await list();
    const uids = new Set(first.map(({ uid }) => uid));
    let stopped = false;
    let fewestReady = Infinity;
    const poll = async (): Promise<void> => {
        const pods = await list().catch(() => undefined);
        if (pods === undefined) return;
        for (const { uid } of pods) uids.add(uid);
        fewestReady = Math.min(fewestReady, pods.filter(({ isReady }) => isReady).length);
    };
    const watching = (async () => {
        while (!stopped) {
            await poll();
            await clock.pause(INTERVAL.milliseconds);
        }
    })();
    return {
        async stop() {
            stopped = true;
            await watching;
            await poll();
            const byNode = nodes.map((node) => first.filter((pod) => pod.node === node).length);
            return { created: uids.size - first.length, byNode, fewestReady };
        },
    };
}

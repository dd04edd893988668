import { metadataOf } from "./labels";
import type { Replicated } from "./replicated";

// Kubernetes gives each pod of a rollout ten minutes, and Pulumi the whole rollout. Both limits are extended only for
// pods that start too slowly for them. A limit that is not extended keeps its key, with the value undefined: otherwise
// an unknown duration would make the whole object unknown in a preview.

const DEFAULT_SECONDS = 600;
/** The least time that the default must leave for scheduling and pulling images. */
const MARGIN_SECONDS = 60;

/** The limit in seconds for so many pods that start one at a time; undefined if the default is enough. */
export function startDeadline({ probes, minReady }: Replicated, pods = 1): number | undefined {
    const start = probes.startup.limit.plus(minReady).wholeSeconds;
    return pods * start + MARGIN_SECONDS > DEFAULT_SECONDS ? pods * (start + DEFAULT_SECONDS) : undefined;
}

/** The metadata of a Deployment or StatefulSet, with how long `pulumi up` waits for a rollout of so many steps. */
export function rolloutMetadata(args: Replicated, steps: number) {
    const timeout = { "pulumi.com/timeoutSeconds": startDeadline(args, steps)?.toString() as string };
    return metadataOf(args, { ...timeout, ...args.annotations });
}

import type { EvictablePod, EvictionResult } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { ApiError } from "../../ports/apiErrors";
import { errorLine, LockLostError, RefusedError } from "../../base/errors";
import { AFTER_SLEEP } from "../../base/until";

/**
 * A PDB allows the eviction as soon as a replacement is ready, so retry soon: requests are cheap, and waiting is not.
 */
const FIRST_PAUSE_MILLISECONDS = 250;
const LONGEST_PAUSE_MILLISECONDS = 2000;

type BlockedEviction = Extract<EvictionResult, { kind: "blocked" }>;

/**
 * Retries an eviction until it succeeds or times out, and reports each new reason for a refusal.
 * @param deadline on the monotonic clock, read after each attempt; a process that was suspended far past it retries
 * briefly
 * @param evict makes one attempt, or returns undefined to give up; its errors are passed on
 * @returns why the eviction failed, naming the pod; undefined if it succeeded or the pod is gone
 * @throws RefusedError if the credentials lack the RBAC permission to evict, which no retry or other host would fix
 */
export async function requestEviction(
    { host, action, ports, progress }: HostScope,
    pod: EvictablePod,
    deadline: () => number,
    evict: () => Promise<EvictionResult | undefined>,
): Promise<string | undefined> {
    let reported = "";
    let extended = 0;
    for (let pause = FIRST_PAUSE_MILLISECONDS; ; pause = Math.min(pause * 1.5, LONGEST_PAUSE_MILLISECONDS)) {
        const result = await evict();
        if (result?.kind === "forbidden") {
            const next =
                "the changes to the host were rolled back; use a kubeconfig that can create pods/eviction, " +
                "then run again";
            throw new RefusedError(`${action.noun} of ${host.name}`, [result.reason], next);
        }
        if (result?.kind !== "blocked") return undefined;
        const why = describe(pod, result);
        const now = ports.clock.monotonic();
        if (extended === 0 && now > deadline() + AFTER_SLEEP.milliseconds) extended = now + AFTER_SLEEP.milliseconds;
        if (now + pause > Math.max(deadline(), extended)) return why;
        if (why !== reported) progress.report(why);
        reported = why;
        await ports.clock.pause(pause);
    }
}

/** One request for an eviction. A failed connection counts as blocked, because API servers restart during a run. */
export async function evictOnce(
    { ports }: HostScope,
    pod: EvictablePod,
    options: { readonly dryRun: boolean },
): Promise<EvictionResult> {
    try {
        return await ports.pods.evict(pod, options);
    } catch (error) {
        if (error instanceof LockLostError || error instanceof ApiError) throw error;
        return { kind: "blocked", budget: "", reason: errorLine(error) };
    }
}

function describe({ namespace, name }: EvictablePod, { budget, reason }: BlockedEviction): string {
    const holder = budget === "" ? "cannot be evicted" : `is blocked by PodDisruptionBudget ${budget}`;
    return `pod ${namespace}/${name} ${holder} (${reason})`;
}

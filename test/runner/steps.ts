import type { Counts } from "./counts";
import { wasInterrupted } from "./programs";

/** One part of a test run. */
export interface Step {
    readonly title: string;
    /** Why the step cannot run here; undefined when it can. */
    readonly missing?: () => string | undefined;
    /** The step fails if it, or any of its tests, is skipped. */
    readonly isRequired?: boolean;
    readonly run: (title: string) => Promise<Counts>;
}

/** Why lab tests cannot run on this machine; undefined when they can. */
export function missingForLab(): string | undefined {
    if (process.platform !== "linux") return `the lab's hosts need Linux, this is ${process.platform}`;
    return process.getuid?.() === 0 ? undefined : "the lab's hosts need root; run the tests as root";
}

/** Runs the steps one at a time, and prints each duration. Exits with 130 when interrupted. */
export async function performAll(steps: readonly Step[]): Promise<Counts[]> {
    const results: Counts[] = [];
    for (const step of steps) {
        results.push(await perform(step));
        if (wasInterrupted()) return process.exit(130);
    }
    return results;
}

function withSkipsFailed({ title, isRequired = false }: Step, counts: Counts): Counts {
    if (!isRequired || counts.skipped.length === 0) return counts;
    return { ...counts, failed: [...counts.failed, `${title}: was skipped, in whole or in part; the reason is above`] };
}

async function perform(step: Step): Promise<Counts> {
    const { title, missing, run } = step;
    const reason = missing?.();
    if (reason !== undefined) {
        console.log(`\n== ${title}: skipped: ${reason}`);
        return withSkipsFailed(step, { passed: 0, failed: [], skipped: [`${title}: ${reason}`] });
    }
    console.log(`\n== ${title}`);
    const started = Date.now();
    const counts = withSkipsFailed(step, await run(title));
    const verdict = counts.failed.length === 0 ? "ok" : `${counts.failed.length} failed`;
    console.log(`== ${title}: ${verdict}, ${((Date.now() - started) / 1000).toFixed(1)} s`);
    return counts;
}

import type { Context } from "mocha";
import { missingForLab } from "../../runner/steps";

/** For a `before` that installs programs: skips its tests, with the reason, unless this is Linux and root. */
export function skipWithoutRoot(context: Context): void {
    const missing = missingForLab();
    if (missing === undefined) return;
    console.log(`    skipped: ${missing}`);
    context.skip();
}

/** A real service that tests use, and the programs that it needs. */
interface Started<Tools, T> {
    readonly tools: () => Promise<Tools>;
    readonly start: (tools: Tools) => Promise<T>;
    readonly stop: (started: T) => unknown;
    /** Printed after a failed test. */
    readonly logs?: (started: T) => string;
}

/**
 * Starts the service for each test of a suite. The suite is skipped, with the reason, if its programs are unavailable.
 */
export function startedForEachTest<Tools, T>({ tools, start, stop, logs }: Started<Tools, T>): () => T {
    let found: Tools;
    let started: T | undefined;
    before(async function () {
        skipWithoutRoot(this);
        found = await tools();
    });
    beforeEach(async () => {
        started = await start(found);
    });
    afterEach(function () {
        if (started === undefined) return undefined;
        if (this.currentTest?.isFailed() && logs !== undefined) console.log(logs(started));
        return stop(started);
    });
    return () => {
        if (started === undefined) throw new Error("nothing is started outside of a test");
        return started;
    };
}

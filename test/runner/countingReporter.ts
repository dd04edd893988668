import path from "node:path";
import Mocha from "mocha";
import type { Counts } from "./counts";
import { SuiteTimes } from "./suiteTimes";

const { EVENT_RUN_END, EVENT_SUITE_BEGIN, EVENT_SUITE_END, EVENT_TEST_FAIL, EVENT_TEST_PENDING } =
    Mocha.Runner.constants;

/** The limit for a failure's message, which may contain a program's whole output. */
const LAST_LINES = 30;

/**
 * The first stack frame in this repository, if there is one. A failed `assert.ok` without a message reports only `false
 * == true`: Node.js looks for its expression in the source file, at a position in the compiled code.
 */
function locationOf({ stack, message }: Error): string[] {
    // The message may quote another process's stack.
    const frames = String(stack)
        .replace(message, "")
        .matchAll(/^\s+at (?:.*\(|async )?(.+\.ts):(\d+):\d+\)?$/gm);
    const places = [...frames].map(([, file = "", line]) => `at ${path.relative(".", file)}:${line}`);
    return places.filter((place) => !place.includes("node_modules")).slice(0, 1);
}

/** Prints Mocha's usual output and each suite's duration, and sends the counts to the runner over IPC. */
class CountingReporter extends Mocha.reporters.Spec {
    constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
        super(runner, options);
        const failed: string[] = [];
        const skipped: string[] = [];
        const reasons: string[] = [];
        const times = new SuiteTimes();
        runner.on(EVENT_SUITE_BEGIN, (suite) => suite.root || times.begin(suite.title));
        runner.on(EVENT_SUITE_END, (suite) => suite.root || times.end());
        runner.on(EVENT_TEST_FAIL, (test, error: Error) => {
            failed.push(test.fullTitle());
            const lines = [...String(error.message).split("\n").slice(-LAST_LINES), ...locationOf(error)];
            const why = lines.join("\n").replace(/^/gm, "        ");
            reasons.push(`${test.fullTitle()}:\n${why}`);
            // Mocha prints the reasons only at the end, which an interrupted run never reaches.
            console.log(why);
        });
        runner.on(EVENT_TEST_PENDING, (test) => skipped.push(test.fullTitle()));
        runner.once(EVENT_RUN_END, () => {
            for (const line of times.lines()) console.log(line);
            const counts: Counts = { passed: this.stats.passes, failed, skipped, reasons };
            process.send?.(counts);
        });
        // The first signal lets the tests clean up, which Mocha does not do by default. The second exits immediately.
        for (const signal of ["SIGINT", "SIGTERM"] as const) {
            process.once(signal, () => {
                failed.push(`interrupted by ${signal}`);
                runner.abort();
            });
        }
    }
}

export = CountingReporter;

/** The results of one step, with the names of failed and skipped tests. */
export interface Counts {
    readonly passed: number;
    readonly failed: readonly string[];
    readonly skipped: readonly string[];
    /** For each failed test: its name, the end of its message, and its location. */
    readonly reasons?: readonly string[];
}

/** Adds up the counts of several steps. */
export function sum(results: readonly Counts[]): Counts {
    return {
        passed: results.reduce((total, { passed }) => total + passed, 0),
        failed: results.flatMap(({ failed }) => failed),
        skipped: results.flatMap(({ skipped }) => skipped),
        reasons: results.flatMap(({ reasons = [] }) => reasons),
    };
}

/** The first few failures are enough to show a shared cause. */
const REASONS = 5;

/**
 * Prints why tests have failed, because often only the end of a long log is kept. Then lists the skipped and failed
 * tests, with the counts as the last line.
 * @returns the exit status: 1 if anything failed
 */
export function conclude(results: readonly Counts[]): number {
    const { passed, failed, skipped, reasons = [] } = sum(results);
    for (const reason of reasons.slice(0, REASONS)) console.log(`\n${reason}`);
    console.log("");
    for (const name of skipped) console.log(`skipped: ${name}`);
    for (const name of failed) console.log(`failed: ${name}`);
    console.log(`${passed} passed, ${failed.length} failed, ${skipped.length} skipped`);
    return failed.length === 0 ? 0 : 1;
}

import { withDefaults } from "../cluster/quorate";
import { exitCode } from "../errors";
import { labProfile } from "../profiles";
import { STATEFUL_RATE, renderStateful, statefulFailures, underWrites } from "../stateful/measure";

const UNMEASURED = ["--help", "-h", "--dry-run", "--no-probe"];

/**
 * Runs a `quorate` command; in a stateful profile, under writes to the database and with fewer requests to the ingress.
 * @returns its exit code, or 1 if it succeeded but the database lost a row or failed over
 */
export async function withProfileLoad(
    command: (options: readonly string[]) => Promise<number>,
    options: readonly string[],
): Promise<number> {
    const profile = await labProfile();
    if (!profile.stateful || options.some((option) => UNMEASURED.includes(option))) return command(options);
    const { result, stateful } = await underWrites(() =>
        command(withDefaults(["--probe-rate", String(STATEFUL_RATE)], options)),
    );
    const failures = statefulFailures(stateful);
    // Standard output belongs to the command, which may print JSON there.
    process.stderr.write(`\n${renderStateful(stateful)}${failures.map((failure) => `lab: ${failure}\n`).join("")}`);
    return result === exitCode.ok && failures.length > 0 ? exitCode.failed : result;
}

import { withDefaults } from "../cluster/quorate";
import { idleCores, requestRate } from "../cluster/requestRate";
import { exitCode } from "../errors";
import { takeCpuShare } from "../hosts/cpuShares";
import { labProfile } from "../profiles";
import { Progress } from "../progress";
import { STATEFUL_RATE, renderStateful, statefulFailures, underWrites } from "../stateful/measure";

/** Runs `quorate` with these options, and returns its exit code. */
type Command = (options: readonly string[]) => Promise<number>;

const UNMEASURED = ["--help", "-h", "--dry-run", "--no-probe"];

/** The prober shares its cores with the hosts. A request that it sends up to this late is still counted. */
const MAX_STALL = "4s";

/** Adds a request rate that this machine can carry, unless the options have one. */
export async function withMachineLoad(
    options: readonly string[],
    progress: Pick<Progress, "note">,
    measure: () => Promise<number> = idleCores,
): Promise<readonly string[]> {
    if (options.some((option) => option.startsWith("--probe-rate"))) return options;
    const idle = await measure();
    const rate = requestRate(idle);
    progress.note(
        `${idle.toFixed(1)} cores are idle, so the application gets ${rate} requests a second (--probe-rate)`,
    );
    return withDefaults(["--probe-rate", String(rate), "--max-stall", MAX_STALL], options);
}

/**
 * Runs a `quorate` command under load; in a stateful profile, under writes to the database.
 * @returns its exit code, or 1 if it succeeded but the database lost a row or failed over
 */
export async function withProfileLoad(command: Command, options: readonly string[]): Promise<number> {
    const { stateful } = await labProfile();
    if (options.some((option) => UNMEASURED.includes(option))) return command(options);
    const release = takeCpuShare();
    try {
        return await (stateful
            ? withWrites(command, options)
            : command(await withMachineLoad(options, new Progress())));
    } finally {
        release();
    }
}

async function withWrites(command: Command, options: readonly string[]): Promise<number> {
    const { result, stateful } = await underWrites(() =>
        command(withDefaults(["--probe-rate", String(STATEFUL_RATE), "--max-stall", MAX_STALL], options)),
    );
    const failures = statefulFailures(stateful);
    // Standard output belongs to the command, which may print JSON there.
    process.stderr.write(`\n${renderStateful(stateful)}${failures.map((failure) => `lab: ${failure}\n`).join("")}`);
    return result === exitCode.ok && failures.length > 0 ? exitCode.failed : result;
}

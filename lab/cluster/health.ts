import { exitCode } from "../errors";
import type { Finished } from "../process";

/** The lab's DaemonSet that is broken on purpose. */
export const NEVER_READY = "never-ready";

/** Whether `quorate status` has found no problem, apart from that DaemonSet. */
export function isHealthy({ status, stdout }: Pick<Finished, "status" | "stdout">): boolean {
    if (status !== exitCode.unhealthy) return status === exitCode.ok;
    const intended = new RegExp(`^PROBLEM DaemonSet \\S+/${NEVER_READY}:`);
    return stdout.match(/^PROBLEM .*/gm)?.every((problem) => intended.test(problem)) ?? false;
}

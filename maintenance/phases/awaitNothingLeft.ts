import { Duration } from "../../model/duration";
import type { HostScope } from "./hostScope";
import { errorLine } from "../base/errorLine";
import { LockLostError } from "../base/lockErrors";
import { until } from "../base/until";

/** Tight, because every second of it is a second of the host's absence; a question is one or two requests as a rule. */
const INTERVAL = Duration.milliseconds(500);

interface Wait {
    /** As the end of "timed out waiting for". */
    readonly what: string;
    readonly deadline: Duration;
    /** Between two questions; longer where one asks much. */
    readonly interval?: Duration;
    /** What is still missing, in words. Failing to ask is one thing missing: servers come and go during a reboot. */
    missing(): Promise<readonly string[]>;
}

/** Waits until nothing is missing. @throws DeadlineError with what is, LockLostError at once */
export async function awaitNothingLeft({ ports, progress }: HostScope, wait: Wait): Promise<void> {
    await until({
        what: wait.what,
        deadline: wait.deadline,
        interval: wait.interval ?? INTERVAL,
        clock: ports.clock,
        observe: () =>
            wait.missing().catch((error: unknown) => {
                if (error instanceof LockLostError) throw error;
                return [errorLine(error)];
            }),
        satisfied: (missing) => missing.length === 0,
        describe: (missing) => summary(missing),
        report: (line) => progress.report(line),
    });
}

const SHOWN = 5;

/** The first few of these, as one line. */
export function summary(missing: readonly string[]): string {
    const rest = missing.length - SHOWN;
    return missing.slice(0, SHOWN).join("; ") + (rest > 0 ? `; and ${rest} more` : "");
}

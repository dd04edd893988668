import { Duration } from "../../../model/duration";
import { InterruptedError, RefusedError, unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import type { RunningCluster, ShutdownRecord } from "../../ports/wholeCluster";
import { summary } from "../../phases/waits";
import type { Scope } from "../../phases/hostScope";
import type { Consent } from "../../drain/checks/losses";
import type { PodOrder } from "./podOrder";
import type { PowerContext } from "./shared";
import type { Part, TimeLimit } from "./timeLimit";

/** What a shutdown has planned, and what it has found so far. */
export interface ShutdownSettings {
    /** Undefined if no API server is ready. */
    readonly api: RunningCluster | undefined;
    readonly limit: TimeLimit;
    readonly record: ShutdownRecord;
    readonly takesSnapshot: boolean;
    readonly consent: Consent;
    /** The hosts that respond, in the order in which they are shut down. `own` runs this process. */
    readonly hosts: Readonly<Record<"workers" | "servers" | "own", readonly string[]>>;
    readonly state: {
        /** Whether only `quorate start` can undo the shutdown, which then keeps its lock. */
        isCommitted: boolean;
        isCordoned: boolean;
        snapshot?: string;
        /** The pods as they were last read; undefined if they could not be. */
        order: PodOrder | undefined;
        /** Why hosts may still be on. */
        readonly problems: string[];
        /** What has failed before the hosts went down. */
        readonly unfinished: string[];
        /** The hosts that their fence agents report as off. */
        readonly confirmed: Set<string>;
    };
}

/** The context of `quorate shutdown`. */
export type ShutdownContext = PowerContext<ShutdownSettings>;

/** The scope of its phases. */
export type ShutdownScope = Scope<ShutdownContext>;

/** For requests that the API rejects, and for a pod after its grace period. */
export const RETRY = Duration.seconds(60);

/** A phase that needs the API. Its failure rolls the shutdown back, unless the power will go anyway. */
export function preparation(
    part: Part,
    phase: Omit<Phase<ShutdownScope>, "run">,
    work: (scope: ShutdownScope, api: RunningCluster) => Promise<readonly string[]>,
): Phase<ShutdownScope> {
    return {
        ...phase,
        shouldRun: (scope) => scope.settings.api !== undefined && (phase.shouldRun?.(scope) ?? true),
        async run(scope) {
            const { api, limit, state } = scope.settings;
            const failures = await limit
                .within(part, () => work(scope, api as RunningCluster))
                .catch((error: unknown) => {
                    if (error instanceof InterruptedError) throw error;
                    return [unlessLockLost(error)];
                });
            if (failures.length === 0) return;
            const problem = `${phase.name} has not finished: ${summary(failures)}`;
            if (limit.total === undefined && !state.isCommitted)
                throw new RefusedError("shutdown", [problem], "fix that, or shut down anyway with --deadline");
            scope.progress.warn(`continuing, although ${problem}`);
            state.unfinished.push(problem);
        },
    };
}

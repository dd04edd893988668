import { errorLine, InterruptedError, RefusedError } from "../base/errors";
import type { LocalCommand } from "../base/localCommand";
import type { Phase, Purpose } from "../base/phase";
import type { HostScope } from "../phases/hostScope";
import type { Sequence, Sequences } from "../engine/action";

/** Shell commands of the operator, run on this machine for each host, with HOST and ROLE in their environment. */
export interface Hooks {
    readonly before: string | undefined;
    readonly after: string | undefined;
}

/** The phase names of the hooks. */
const BEFORE = "hook-before";
const AFTER = "hook-after";
export const HOOKS = [BEFORE, AFTER] as const;

/**
 * Adds the hooks to each sequence: one after the first gate, and one at the end. A resumed host runs them again. If the
 * before hook fails, the host is rolled back. If the after hook fails, the run stops.
 */
export function withHooks(sequences: Sequences, { before, after }: Hooks, run: LocalCommand): Sequences {
    function hook(name: string, purpose: Purpose, command: string | undefined, call: Call): Phase<HostScope>[] {
        if (command === undefined) return [];
        const start = ({ host, runId }: HostScope) =>
            run(command, { HOST: host.name, ROLE: host.role, QUORATE_RUN: runId });
        return [{ name, purpose, title: ({ host }) => `${name} of ${host.name}`, run: (scope) => call(start, scope) }];
    }
    const added = (sequence: Sequence): Sequence => {
        if (sequence.lockstep) return sequence;
        const { away, back } = sequence;
        const [first, ...rest] = away;
        return {
            ...sequence,
            away: [...(first ? [first] : []), hook(BEFORE, "check", before, refuseOnFailure), ...rest],
            back: [...back, hook(AFTER, "proof", after, rerunAfterInterrupt)],
        };
    };
    return Object.fromEntries(Object.entries(sequences).map(([role, sequence]) => [role, added(sequence)]));
}

/** Runs a hook, and handles its failure. */
type Call = (start: (scope: HostScope) => Promise<void>, scope: HostScope) => Promise<void>;

/**
 * The terminal sends Ctrl-C to the hook as well as to quorate. A host past the point of no return must be finished, so
 * the hook is run again; only a second Ctrl-C ends it.
 */
const rerunAfterInterrupt: Call = async (start, scope) => {
    try {
        await start(scope);
    } catch (error) {
        if (!(error instanceof InterruptedError)) throw error;
        await start(scope);
    }
};

const refuseOnFailure: Call = async (start, scope) => {
    try {
        await start(scope);
    } catch (error) {
        if (error instanceof InterruptedError) throw error;
        const next = "the host was rolled back; see the output of the hook, and run again when it succeeds";
        throw new RefusedError(
            `${scope.action.noun} of ${scope.host.name}`,
            [`--hook-before: ${errorLine(error)}`],
            next,
        );
    }
};

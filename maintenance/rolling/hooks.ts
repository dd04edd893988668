import { errorLine } from "../base/errorLine";
import { InterruptedError } from "../base/interruptedError";
import type { LocalCommand } from "../base/localCommand";
import type { Phase, Purpose } from "../base/phase";
import { RefusedError } from "../base/refusedError";
import type { HostScope } from "../phases/hostScope";
import type { Sequence, Sequences } from "../engine/action";

/** Shell commands of the operator, run on this machine for each host, with HOST and ROLE in their environment. */
export interface Hooks {
    readonly before: string | undefined;
    readonly after: string | undefined;
}

/** Names of their phases. */
const BEFORE = "hook-before";
const AFTER = "hook-after";
export const HOOKS = [BEFORE, AFTER] as const;

/**
 * The phases with the hooks among them: after the first gate, and at the very end. A resumed host runs them again. A hook
 * before a host that fails says no to it: the host is put back. One after it that fails stops the run.
 */
export function withHooks(sequences: Sequences, { before, after }: Hooks, run: LocalCommand): Sequences {
    const added = (sequence: Sequence): Sequence => {
        if (sequence.lockstep) return sequence;
        const { away, back } = sequence;
        const [first, ...rest] = away;
        return {
            ...sequence,
            away: [...(first ? [first] : []), hook(BEFORE, "check", before, run, refused), ...rest],
            back: [...back, hook(AFTER, "proof", after, insistent(run))],
        };
    };
    return Object.fromEntries(Object.entries(sequences).map(([role, sequence]) => [role, added(sequence)]));
}

/**
 * A Ctrl-C is for the run, and the terminal sends it to the command as well. A host that is past the point of return is finished: the
 * command is run again, and only who interrupts that, too, ends it.
 */
function insistent(run: LocalCommand): LocalCommand {
    return async (command, environment) => {
        try {
            await run(command, environment);
        } catch (error) {
            if (!(error instanceof InterruptedError)) throw error;
            await run(command, environment);
        }
    };
}

/** What a failure of a hook means for the host. */
type Verdict = (error: unknown, scope: HostScope) => unknown;

const refused: Verdict = (error, { host, action }) =>
    error instanceof InterruptedError
        ? error
        : new RefusedError(
              `${action.noun} of ${host.name}`,
              [`--hook-before: ${errorLine(error)}`],
              "the host was rolled back; see the output of the hook, and run again when it succeeds",
          );

function hook(
    name: string,
    purpose: Purpose,
    command: string | undefined,
    run: LocalCommand,
    verdict: Verdict = (error) => error,
): Phase<HostScope>[] {
    if (command === undefined) return [];
    return [
        {
            name,
            purpose,
            title: ({ host }) => `${name} of ${host.name}`,
            async run(scope) {
                const { host, runId } = scope;
                try {
                    await run(command, { HOST: host.name, ROLE: host.role, QUORATE_RUN: runId });
                } catch (error) {
                    throw verdict(error, scope);
                }
            },
        },
    ];
}

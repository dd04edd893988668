import { Duration } from "../../../model/duration";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { untilOrLast } from "../../base/until";
import type { HostScope } from "../hostScope";

/** How long problems are retried, to ride out a dropped connection or a file that is being written. */
const RETRY_FOR = Duration.seconds(10);

/**
 * After the phase, refuses a host whose services would not start again. Their files may have changed since the plan.
 * @param exempt units whose files the run itself replaces, and rolls back if they fail
 */
export function requireStartable<S extends HostScope>(
    phase: Phase<S>,
    exempt?: (scope: S) => readonly string[],
): Phase<S> {
    return {
        ...phase,
        async run(scope) {
            await phase.run(scope);
            const { host, ports, action } = scope;
            const counts = (line: string): boolean =>
                !exempt?.(scope).some((unit) => line.startsWith(`${host.name}: ${unit} `));
            // A failed query counts as a problem. Warnings are left out, because the plan has reported them.
            const restartProblems = () =>
                ports.hosts.rebootObstacles(host.name, false).then(
                    ({ problems }) => problems.map((problem) => `${host.name}: ${problem}`),
                    (error: unknown) => [errorLine(error)],
                );
            const obstacles = await untilOrLast({
                deadline: RETRY_FOR,
                clock: ports.clock,
                observe: async () => (await restartProblems()).filter(counts),
                satisfied: (found) => found.length === 0,
            });
            if (obstacles.length > 0)
                throw new RefusedError(
                    `${action.noun} of ${host.name}`,
                    obstacles,
                    `then run \`${action.command}\` again`,
                );
        },
    };
}

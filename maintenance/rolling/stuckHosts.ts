import { Duration } from "../../model/duration";
import { DeadlineError } from "../base/until";
import { stopsApi } from "../cluster/outages";
import type { StuckHosts } from "../engine/action";
import type { HostScope } from "../phases/hostScope";
import { cordon } from "../phases/node/cordon";
import { withdrawIngress } from "../phases/traffic/withdrawIngress";
import { recordAbandoned } from "./drainRecord";
import { HOOKS } from "./hooks";

/** For a phase that has already had its whole timeout. */
const SECOND_WAIT = Duration.seconds(30);

/** An aborted rolling run records a stuck host as drained, so that other runs skip it and `quorate undrain` verifies it. */
export const STUCK_HOSTS: StuckHosts = {
    hurry,
    async abandon(scope, phase) {
        const { host, runId, action, ports } = scope;
        if (!hasLeftService(scope, phase)) return `fix this, then run \`${action.command}\` again if necessary`;
        const reason = `the ${action.noun} failed in phase ${phase}`;
        try {
            await recordAbandoned(hurry(scope), "quorate abort", reason);
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            // If the API responds, it has rejected the record. That must not keep the cluster locked.
            await ports.drains.read();
            return `it stays out of service, and could not be recorded as drained (${error.lastObservation}); \`quorate status\` shows what to revert by hand`;
        }
        const undrain = `quorate undrain ${host.name}`;
        return `it stays out of service as a drained host: fix it and run \`${undrain}\`, or accept the fault with \`${undrain} --accept-faults ${runId}\``;
    },
};

function hurry(scope: HostScope): HostScope {
    // The lock cannot be released before the API is back.
    if (scope.outages?.some(stopsApi)) return scope;
    const { deadlines } = scope.settings;
    const cap = (timeout: Duration): Duration =>
        timeout.milliseconds > SECOND_WAIT.milliseconds ? SECOND_WAIT : timeout;
    return {
        ...scope,
        settings: {
            ...scope.settings,
            deadlines: { ...deadlines, boot: cap(deadlines.boot), ready: cap(deadlines.ready) },
        },
    };
}

/** A step of the whole cluster has no host, a hook follows the host's return, and a worker that is changed in place keeps serving. */
function hasLeftService(scope: HostScope, phase: string): boolean {
    const host = scope.host as HostScope["host"] | undefined;
    if (host === undefined || HOOKS.some((hook) => hook === phase)) return false;
    return (
        host.role !== "worker" ||
        [cordon, withdrawIngress].some(({ name }) => name === phase || scope.hasFinished(name))
    );
}

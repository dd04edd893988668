import { Duration } from "../../model/duration";
import { isNode } from "../../model/hosts";
import { DeadlineError } from "../base/until";
import { stopsApi } from "../ports/outages";
import type { StuckHosts } from "../engine/action";
import { awaitMember } from "../phases/etcd/awaitMember";
import type { HostScope } from "../phases/hostScope";
import { cordon, uncordon } from "../phases/node/cordon";
import { awaitBalancer } from "../phases/traffic/awaitBalancer";
import { TIMED_OUT_NOTE } from "../phases/verify";
import { recordAbandoned } from "./drainRecord";

// Lets `quorate abort` give up on a host that fails again in the same phase, so that the cluster does not stay locked.

/** The timeout for repeating a phase that has already used its whole timeout once. */
const SECOND_WAIT = Duration.seconds(30);

/** An aborted rolling run records a stuck host as drained, so that other runs skip it and `quorate undrain` verifies it. */
export const STUCK_HOSTS: StuckHosts = {
    withShortTimeouts,
    async abandon(scope, phase) {
        const { host, runId, action, ports } = scope;
        if (!(await isOutOfService(scope)))
            return "it is left as it is; `quorate status` shows what remains to be fixed";
        const reason = `the ${action.noun} failed in phase ${phase}`;
        try {
            await recordAbandoned(withShortTimeouts(scope), reason);
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            // If the API responds now, it has rejected the record. That must not keep the cluster locked.
            await ports.drains.read();
            return `it stays out of service, and could not be recorded as drained (${error.lastObservation}); \`quorate status\` shows what to revert by hand`;
        }
        const undrain = `quorate undrain ${host.name}`;
        const isAcceptable = scope.notes.read(TIMED_OUT_NOTE) !== undefined;
        const accept = isAcceptable ? `, or accept the fault with \`${undrain} --accept-faults ${runId}\`` : "";
        return `it stays out of service as a drained host: fix it and run \`${undrain}\`${accept}; before you shut it down, run \`quorate drain ${host.name}\``;
    },
};

function withShortTimeouts(scope: HostScope): HostScope {
    // Keep the full timeouts while the API is down, because the lock cannot be released before it is back.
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

/**
 * Whether the host is out of service: a node while the run's cordon is in place, and any other host while it fails its
 * verification.
 */
async function isOutOfService(scope: HostScope): Promise<boolean> {
    // A cluster-wide step has no host.
    const host = scope.host as HostScope["host"] | undefined;
    if (host === undefined) return false;
    if (isNode(host)) return scope.hasFinished(cordon.name) && !scope.hasFinished(uncordon.name);
    const failures = Promise.all([awaitMember, awaitBalancer].map(async (phase) => phase.trial?.(scope)));
    return failures.then(
        (found) => found.some((each) => Object.keys(each ?? {}).length > 0),
        () => true,
    );
}

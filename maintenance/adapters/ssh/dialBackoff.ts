import { Duration } from "../../../model/duration";
import { type Clock, systemClock } from "../../base/clock";

/** Makes one attempt to connect. While backing off, it throws the last refusal instead, and sends nothing. */
export type DialAttempt = <C>(connect: () => Promise<C>) => Promise<C>;

/** `ufw limit` refuses the sixth connection in this time, also while sshd is down. */
const WINDOW = Duration.seconds(30);
/**
 * The pause in seconds after a refused connection, indexed by the number of connections in the window. It keeps that
 * number below ufw's limit of six.
 */
const PAUSE_SECONDS = [0, 1, 2, 4, 12];
/**
 * Longer pauses for a host that has refused every attempt for a long time. Other processes may have reached ufw's
 * limit, which looks like a closed port. ufw counts each refused connection twice, so only a long pause ends the block.
 */
const LONG_PAUSES = [
    // Long enough that another process's attempts also fit below the limit.
    { after: Duration.seconds(120), pause: Duration.seconds(31) },
    { after: Duration.seconds(18), pause: Duration.seconds(11) },
];
/** Without attempts for this long, a firewall has forgotten them. */
const RESET_AFTER = Duration.seconds(60);
/**
 * An attempt that fails after this time without a refusal shows an unreachable host. A shorter one may only have run
 * out of time.
 */
const UNREACHABLE_AFTER = Duration.milliseconds(900);
/** The failures of connections that have reached the host: from its kernel, its firewall or its sshd. */
const REFUSED =
    /ECONNRE(FUSED|SET)|Connection (refused|closed|reset|lost)|during the handshake|login .* refused|host key/;

/**
 * Rate-limits all connection attempts to one host. The backoff is reset once the host has been unreachable, because it
 * is then rebooting.
 */
export function dialBackoff(clock: Pick<Clock, "monotonic"> = systemClock): DialAttempt {
    let connections: readonly number[] = [];
    let refusals: { readonly first: number; readonly last: number; readonly error: Error } | undefined;
    return async (connect) => {
        const start = clock.monotonic();
        connections = connections.filter((time) => start - time <= WINDOW.milliseconds);
        if (refusals && start - refusals.last > RESET_AFTER.milliseconds) refusals = undefined;
        if (refusals && start - refusals.last < pauseAfter(connections.length, refusals.last - refusals.first))
            throw refusals.error;
        try {
            const connection = await connect();
            connections = [...connections, clock.monotonic()];
            refusals = undefined;
            return connection;
        } catch (error) {
            const now = clock.monotonic();
            if (error instanceof Error && REFUSED.test(error.message)) {
                connections = [...connections, now];
                refusals = { first: refusals?.first ?? now, last: now, error };
            } else if (now - start >= UNREACHABLE_AFTER.milliseconds) {
                connections = [];
                refusals = undefined;
            }
            throw error;
        }
    };
}

/** Both times are in milliseconds. */
function pauseAfter(connections: number, refusedFor: number): number {
    const long = LONG_PAUSES.find(({ after }) => refusedFor >= after.milliseconds)?.pause.milliseconds ?? 0;
    return Math.max(long, 1000 * (PAUSE_SECONDS[connections] ?? Infinity));
}

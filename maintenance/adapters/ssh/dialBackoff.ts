import { Duration } from "../../../model/duration";
import { type Clock, systemClock } from "../../base/clock";

/** Makes one attempt to connect. While backing off, it throws the last refusal instead, and sends nothing. */
export type DialAttempt = <C>(connect: () => Promise<C>) => Promise<C>;

/**
 * The pause between attempts, by how long a host has refused them all. `ufw limit` refuses the sixth connection in 30 s just as a
 * closed port does, and counts each one that it refuses twice, so only longer pauses end that.
 */
const PAUSES = [
    // Leaves room for another process's attempts.
    { after: Duration.seconds(120), pause: Duration.seconds(31) },
    // An ordinary sshd starts sooner after the network, and is dialed without delay.
    { after: Duration.seconds(20), pause: Duration.seconds(11) },
];
/** Without attempts for this long, a firewall has forgotten them. */
const FORGOTTEN = Duration.seconds(60);
/** An attempt that fails sooner may only have run out of time. */
const SILENCE = Duration.milliseconds(900);
const REFUSED = /ECONNREFUSED|Connection refused/;

/** Paces all attempts to connect to one host. A host that has been silent has rebooted, and is dialed quickly again. */
export function dialBackoff(clock: Pick<Clock, "monotonic"> = systemClock): DialAttempt {
    let refusals: { readonly first: number; readonly last: number; readonly error: Error } | undefined;
    return async (connect) => {
        const start = clock.monotonic();
        if (refusals && start - refusals.last > FORGOTTEN.milliseconds) refusals = undefined;
        if (refusals && start - refusals.last < pauseAfter(refusals.last - refusals.first)) throw refusals.error;
        try {
            const connection = await connect();
            refusals = undefined;
            return connection;
        } catch (error) {
            const now = clock.monotonic();
            if (error instanceof Error && REFUSED.test(error.message))
                refusals = { first: refusals?.first ?? now, last: now, error };
            else if (now - start >= SILENCE.milliseconds) refusals = undefined;
            throw error;
        }
    };
}

/** Both in milliseconds. */
function pauseAfter(refusedFor: number): number {
    return PAUSES.find(({ after }) => refusedFor >= after.milliseconds)?.pause.milliseconds ?? 0;
}

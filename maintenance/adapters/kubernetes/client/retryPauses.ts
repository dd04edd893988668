import { Duration } from "../../../../model/duration";
import { type ApiError, SERVER_ERROR } from "../../../ports/apiErrors";

/** Whether a caller waits as long as a server's `Retry-After` asks, or only briefly, to observe that server. */
export type Patience = "as asked" | "brief";

/** How often `Retry-After` is honoured, as in client-go, and the longest that API Priority and Fairness asks for. */
const ASKED = { retries: 10, longestSeconds: 32 };
/** Without `Retry-After`. This outlasts an etcd election. */
const BRIEF = { retries: 4, pause: Duration.seconds(1) };

/** Decides whether, and after how long, one request is sent again to a server that has responded with an error. */
export class RetryPauses {
    private asked = 0;
    private brief = 0;

    /** @param isRepeatable whether the request may be applied twice, which a server error does not rule out */
    constructor(
        private readonly patience: Patience,
        private readonly isRepeatable: boolean,
    ) {}

    /**
     * Undefined if the request is not sent to this server again.
     * @param canFailOver whether another server is tried otherwise, which is faster than any `Retry-After`
     */
    next(error: ApiError, retryAfter: string | undefined, canFailOver: boolean): Duration | undefined {
        const isElection = this.isRepeatable && error.isOfElection;
        if (canFailOver && !isElection) return undefined;
        const isFailure = this.isRepeatable && error.code >= SERVER_ERROR && !error.isDenial;
        if (this.patience === "as asked" && /^\d+$/.test(retryAfter ?? "") && (error.isBusy || isFailure)) {
            const seconds = Math.min(Number(retryAfter), ASKED.longestSeconds);
            return this.asked++ < ASKED.retries ? Duration.seconds(seconds) : undefined;
        }
        return (error.isBusy || isElection) && this.brief++ < BRIEF.retries ? BRIEF.pause : undefined;
    }
}

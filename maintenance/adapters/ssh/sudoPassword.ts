import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { type Limit, staggered } from "../../base/staggered";
import { RemoteError } from "./remote";

/** The result of one password attempt. `unknown` means that the session ended for another reason. */
export type Verdict = "accepted" | "rejected" | "not asked" | "unknown";

/** sudo has rejected the password, on this host or on another. */
export class SudoPasswordError extends RemoteError {
    constructor(
        host: string,
        readonly rejectedOn: string,
    ) {
        const where = host === rejectedOn ? "" : ` on ${rejectedOn}`;
        super(host, `sudo${where} rejected the password, or this user; it is not tried again`);
        this.name = "SudoPasswordError";
    }
}

/** Below pam_faillock's default of 3, and enough to continue when a single host rejects a valid password. */
const MAX_REJECTIONS = 2;
/** Longer than PAM delays a rejection. A host that hangs holds up the others for this long. */
const TRIAL_HOLD = Duration.seconds(5);

/**
 * The hosts' sudo password. Failed attempts lock accounts, often in a directory that all hosts share, and the password may change at any
 * time. So attempts are made one at a time, and count against one limit. When one is accepted, the commands that were waiting start
 * together on the hosts that have accepted the password before: strictly one at a time, they would exceed their timeouts.
 */
export class SudoPassword {
    // Not a property, so that no log of an object can show it.
    readonly #password: string;
    private readonly verdicts = new Map<string, Verdict>();
    private readonly queues = new Map<string, Limit>();
    private readonly trials: Limit = staggered(1, TRIAL_HOLD);
    private readonly rejectedOn: string[] = [];
    private acceptances = 0;

    constructor(password: string) {
        this.#password = password;
    }

    /** Makes an attempt, unless the password is known to be wrong. @throws SudoPasswordError if it is */
    async authenticate(host: string, attempt: (password: string) => Promise<Verdict>): Promise<void> {
        const before = this.acceptances;
        const needsTrial = (): boolean =>
            this.verdicts.get(host) !== "not asked" && !(this.verdicts.has(host) && this.acceptances > before);
        const tryOnce = async (): Promise<true> => {
            this.refuseIfWrong(host);
            this.record(host, await attempt(this.#password));
            return true;
        };
        // Each host has at most one password attempt in the shared queue, so that a host that hangs cannot fill it.
        const queue = this.queues.getOrInsertComputed(host, () => pLimit(1));
        const isDone = await queue(async () => needsTrial() && this.trials(async () => needsTrial() && tryOnce()));
        if (!isDone) await tryOnce();
    }

    private record(host: string, verdict: Verdict): void {
        if (verdict !== "unknown") this.verdicts.set(host, verdict);
        if (verdict === "accepted") this.acceptances++;
        if (verdict !== "rejected") return;
        this.rejectedOn.push(host);
        throw new SudoPasswordError(host, host);
    }

    private refuseIfWrong(host: string): void {
        if (this.rejectedOn.includes(host)) throw new SudoPasswordError(host, host);
        const limit = this.acceptances === 0 ? 1 : MAX_REJECTIONS;
        const last = this.rejectedOn[limit - 1];
        if (last !== undefined && this.verdicts.get(host) !== "not asked") throw new SudoPasswordError(host, last);
    }
}

import pLimit from "p-limit";
import type { Limit } from "../../base/staggered";
import { RemoteError } from "./remote";

/** What sudo made of one attempt. `unknown`: the session ended for another reason. */
export type Verdict = "accepted" | "rejected" | "not asked" | "unknown";

/** sudo has rejected the password, on this host or on the first one that asked for it. */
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

/**
 * The hosts' sudo password. Failed attempts lock accounts, often in a directory that all hosts share. So it is tried on one host at a
 * time until one accepts it, and in one session at a time on a host that has not accepted it yet.
 */
export class SudoPassword {
    // Not a property, so that no log of an object can show it.
    readonly #password: string;
    private readonly verdicts = new Map<string, Verdict>();
    private readonly queues = new Map<string, Limit>();
    private readonly firstHost: Limit = pLimit(1);
    private isConfirmed = false;

    constructor(password: string) {
        this.#password = password;
    }

    /** Makes an attempt, unless the password is known to be wrong. @throws SudoPasswordError if it is */
    async authenticate(host: string, attempt: (password: string) => Promise<Verdict>): Promise<void> {
        const tryOnce = async () => {
            this.refuseIfWrong(host);
            const verdict = await attempt(this.#password);
            this.isConfirmed ||= verdict === "accepted";
            if (verdict !== "unknown" && this.verdicts.get(host) !== "rejected") this.verdicts.set(host, verdict);
            if (verdict === "rejected") throw new SudoPasswordError(host, host);
            return true;
        };
        const unless = (isKnown: () => boolean) => async () => !isKnown() && tryOnce();
        const isTried = () => this.verdicts.has(host);
        const queue: Limit = this.queues.get(host) ?? pLimit(1);
        this.queues.set(host, queue);
        if (!isTried() && (await this.firstHost(unless(() => this.isConfirmed || isTried())))) return;
        if (!(await queue(unless(isTried)))) await tryOnce();
    }

    private refuseIfWrong(host: string): void {
        for (const [other, verdict] of this.verdicts) {
            if (verdict === "rejected" && (other === host || !this.isConfirmed))
                throw new SudoPasswordError(host, other);
        }
    }
}

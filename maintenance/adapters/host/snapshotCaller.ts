import { Duration } from "../../../model/duration";
import { type ClusterInventory, hasMember, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import type { Report } from "../../ports/report";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { distributionOf, remediesFor } from "../../ports/distributions/distribution";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, UnreachableError, type ExecResult, type Remote } from "../ssh/remote";

export interface SnapshotCallerOptions {
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
    /** The timeout of short commands. */
    readonly timeout: Duration;
}

/** Slightly longer than the script's own timeout for a transfer. */
export const LONG = Duration.parse("4h");
/** The chunk size of a file transfer. Each chunk is sent as text over SSH, and held in memory. */
export const PART_BYTES = 16 * 2 ** 20;
const POLL_MILLISECONDS = 1000;
/** Slightly longer than the script waits for one unresponsive store. */
const STORE_TIMEOUT = Duration.seconds(150);
/** bash's exit status for a command that is not found. */
const NOT_FOUND = 127;
/** The errors of `deliver` in stores.sh. */
const DELIVERY_FAILED = / (did not accept the|accepted the snapshot, but|returned a file that differs)/;

/** Calls the snapshot script on the control planes. */
export class SnapshotCaller {
    constructor(
        private readonly remote: Remote,
        private readonly options: SnapshotCallerOptions,
    ) {}

    /** Without stores, each control plane has only its own snapshots. */
    get hasStores(): boolean {
        return (this.options.inventory.snapshotPolicy?.stores ?? []).length > 0;
    }

    /** Runs a subcommand, and returns its output. @throws RemoteError with the script's error */
    async query(host: string, words: readonly string[], timeout = this.options.timeout): Promise<string> {
        return execOk(this.remote, this.host(host), this.call(host, words), {
            timeout,
            // The output of `inspected` may end with the snapshot's encryption keys.
            isOutputSecret: words[0] === "inspected",
            what: `snapshot ${words[0]}`,
        });
    }

    /** Runs a long subcommand, and reports its progress. */
    async watch(host: string, words: readonly string[], report: Report): Promise<string> {
        const work = this.query(host, words, LONG);
        let ended = false;
        const end = () => void (ended = true);
        const settled = work.then(end, end);
        for (;;) {
            await Promise.race([settled, this.options.clock.pause(POLL_MILLISECONDS)]);
            if (ended) return work;
            const progress = await this.query(host, ["progress"]).catch(() => "");
            if (progress.trim() !== "") report(progress.trim());
        }
    }

    /** Runs a subcommand with text on its standard input. */
    async send(host: string, words: readonly string[], stdin: string): Promise<void> {
        await execOk(this.remote, this.host(host), this.call(host, words), {
            timeout: LONG,
            what: `snapshot ${words[0]}`,
            stdin,
        });
    }

    /** Runs a subcommand whose output is binary. */
    async bytes(host: string, words: readonly string[]): Promise<Buffer> {
        const command = `set -o pipefail; ${this.call(host, words)} | base64 -w0`;
        const options = { timeout: LONG, what: `snapshot ${words[0]}` };
        return Buffer.from(await execOk(this.remote, this.host(host), command, options), "base64");
    }

    /**
     * Runs a subcommand that queries every store, and returns its result even if it fails: one failed or slow store
     * must not discard the responses of the others.
     */
    async answer(host: string, words: readonly string[]): Promise<ExecResult> {
        const stores = this.options.inventory.snapshotPolicy?.stores ?? [];
        const timeout = this.options.timeout.plus(STORE_TIMEOUT.times(stores.length));
        const result = await this.remote.exec(this.host(host), this.call(host, words), {
            timeout,
        });
        if (result.code !== NOT_FOUND) return result;
        const next = remediesFor(this.options.inventory).installSnapshots;
        throw new RemoteError(host, `snapshots are not set up on this host; ${next}`, result.code);
    }

    /**
     * Takes a snapshot on the first control plane that can, whatever keeps the others from it, such as a full disk or a
     * stopped member. A store that fails ends the attempts, because the other stores may have the snapshot by then.
     * @param warn called for each control plane that has failed, if another is left
     */
    takeOnAny(take: (host: string) => Promise<string>, warn: Report): Promise<string> {
        let failure: string | undefined;
        const attempt = (host: string): Promise<string> => {
            if (failure !== undefined) warn(`${failure}; ${host} takes the snapshot instead`);
            return take(host);
        };
        return this.any(attempt, (error) => {
            failure = errorLine(error);
            return !(this.hasStores && DELIVERY_FAILED.test(error.stderrTail));
        });
    }

    /**
     * Runs a request on the first control plane that is reachable. Control planes with a member are tried first, because
     * they have etcd's tools.
     * @param triesNext whether another control plane may succeed after this error
     */
    async any<T>(
        request: (host: string) => Promise<T>,
        triesNext = (error: RemoteError): boolean => error instanceof UnreachableError,
    ): Promise<T> {
        const failures: string[] = [];
        const { inventory } = this.options;
        const rank = ({ name }: InventoryHost): number => (hasMember(inventory, name) ? 0 : 1);
        for (const { name } of inventoryHosts(inventory, "control-plane").toSorted((a, b) => rank(a) - rank(b))) {
            try {
                return await request(name);
            } catch (error) {
                if (!(error instanceof RemoteError && triesNext(error))) throw error;
                failures.push(errorLine(error));
            }
        }
        throw new Error(`no control plane is available: ${failures.join("; ")}`);
    }

    private call(host: string, words: readonly string[]): string {
        const { inventory } = this.options;
        return distributionOf(inventory).snapshots.call(words, inventory, this.host(host));
    }

    private host(name: string): InventoryHost {
        return inventoryHost(this.options.inventory, name);
    }
}

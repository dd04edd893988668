import { Duration } from "../../../model/duration";
import { type ClusterInventory, hasMember, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import type { Report } from "../../cluster/report";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { distributionOf, remediesFor } from "../../distributions/distribution";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, UnreachableError, type ExecResult, type Remote } from "../ssh/remote";

export interface SnapshotCallerOptions {
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
    /** Longest wait for a short answer. */
    readonly timeout: Duration;
}

/** As long as the program itself gives a transfer, and some more. */
export const LONG = Duration.parse("4h");
/** How much of a file is carried at once: SSH carries it as text, which stands in memory. */
export const PART_BYTES = 16 * 2 ** 20;
const LOOK_MILLISECONDS = 1000;
/** As long as the program waits for one store that does not answer, and some more. */
const STORE_ANSWER = Duration.seconds(150);
/** What bash says of a program that is not there. */
const NOT_FOUND = 127;
/** From ownMember.sh, before anything is stored. A drain stops a member that is a systemd unit. */
const MEMBER_DOWN = "its etcd member does not respond";

/** How the program on control planes that takes snapshots is asked. */
export class SnapshotCaller {
    constructor(
        private readonly remote: Remote,
        private readonly options: SnapshotCallerOptions,
    ) {}

    /** Without stores, each control plane has only its own snapshots. */
    get hasStores(): boolean {
        return (this.options.inventory.snapshotPolicy?.stores ?? []).length > 0;
    }

    /** @throws RemoteError with what the program says is wrong */
    async ask(host: string, words: readonly string[], timeout = this.options.timeout): Promise<string> {
        return execOk(this.remote, this.host(host), this.call(host, words), {
            timeout,
            // It may end with the snapshot's encryption file.
            isOutputSecret: words[0] === "inspected",
            what: `snapshot ${words[0]}`,
        });
    }

    /** The same for a long one, and tells how far it is. */
    async watch(host: string, words: readonly string[], report: Report): Promise<string> {
        const work = this.ask(host, words, LONG);
        let ended = false;
        const end = () => void (ended = true);
        const over = work.then(end, end);
        for (;;) {
            await Promise.race([over, this.options.clock.pause(LOOK_MILLISECONDS)]);
            if (ended) return work;
            const said = await this.ask(host, ["progress"]).catch(() => "");
            if (said.trim() !== "") report(said.trim());
        }
    }

    /** Gives the program something to read. */
    async tell(host: string, words: readonly string[], stdin: string): Promise<void> {
        await execOk(this.remote, this.host(host), this.call(host, words), {
            timeout: LONG,
            what: `snapshot ${words[0]}`,
            stdin,
        });
    }

    /** What the program says of a part of a file, in bytes. */
    async bytes(host: string, words: readonly string[]): Promise<Buffer> {
        const command = `set -o pipefail; ${this.call(host, words)} | base64 -w0`;
        const options = { timeout: LONG, what: `snapshot ${words[0]}` };
        return Buffer.from(await execOk(this.remote, this.host(host), command, options), "base64");
    }

    /** What all stores say, as it is: one that fails, or is slow, does not make the others' answers worthless. */
    async answer(host: string, words: readonly string[]): Promise<ExecResult> {
        const stores = this.options.inventory.snapshotPolicy?.stores ?? [];
        const timeout = this.options.timeout.plus(STORE_ANSWER.times(stores.length));
        const result = await this.remote.exec(this.host(host), this.call(host, words), {
            timeout,
        });
        if (result.code !== NOT_FOUND) return result;
        const next = remediesFor(this.options.inventory).installSnapshots;
        throw new RemoteError(host, `snapshots are not set up on this host; ${next}`, result.code);
    }

    /** Asks the first control plane that can be reached, and whose etcd member responds if that is needed. Those with a member come first: they have etcd's tools. */
    async any<T>(question: (host: string) => Promise<T>): Promise<T> {
        const failures: string[] = [];
        const { inventory } = this.options;
        const rank = ({ name }: InventoryHost): number => (hasMember(inventory, name) ? 0 : 1);
        for (const { name } of inventoryHosts(inventory, "control-plane").toSorted((a, b) => rank(a) - rank(b))) {
            try {
                return await question(name);
            } catch (error) {
                const isMemberDown = error instanceof RemoteError && error.stderrTail.includes(MEMBER_DOWN);
                if (!(error instanceof UnreachableError || isMemberDown)) throw error;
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

import type { Report } from "../../cluster/report";
import type { RestoreChanges, RestoreReadings, RestoreTraces } from "../../cluster/restore";
import { errorLine } from "../../base/errorLine";
import { together } from "../../base/onAllHosts";

/** Hosts whose etcd members change their data at the same time. */
export interface Exchange {
    readonly hosts: readonly string[];
    /** Control planes without a member, where etcd has hosts of its own: their API servers end before it, and begin after it. */
    readonly servers: readonly string[];
    /** Of the restore. */
    readonly id: string;
    readonly changes: Pick<RestoreChanges, "stop" | "exchangeData" | "giveDataBack" | "startEtcd" | "start"> &
        Pick<RestoreReadings, "traces">;
    /** What is done to the data before an API server reads it. May be done again. */
    readonly beforeApi?: (() => Promise<void>) | undefined;
    /** Told of what is done, and of a host that is waited for. */
    readonly report: Report;
}

/** The cluster goes on with its own data. */
export class PutBackError extends Error {
    constructor(why: string) {
        super(`nothing was restored, and the cluster has its own data again: ${why}`);
        this.name = "PutBackError";
    }
}

/**
 * Lets all members go on with the data that was made for them. Nobody begins before everybody has stopped, and nobody starts before
 * everybody has other data: a member that has its own could serve the old cluster beside the new one. Until then a failure takes
 * everything back. May be done again after an interruption anywhere: where most have other data by then, the restored cluster may have
 * served, so they go on, and nothing is taken back any more.
 * @throws PutBackError when everything is as it was
 * @throws Error with what to do when it is neither
 */
export async function exchange({ hosts, servers, id, changes, beforeApi, report }: Exchange): Promise<void> {
    const tell = (host: string) => (line: string) => report(`${host}: ${line}`);
    const behind = await withoutNewData(hosts, id, changes);
    const mayHaveServed = behind.length < hosts.length / 2;
    const changing = mayHaveServed ? behind : hosts;
    try {
        if (changing.length > 0) {
            report(`API servers and etcd end ${mayHaveServed ? `on ${behind.join(", ")}` : "everywhere"}`);
            await together(servers, (host) => changes.stop(host, tell(host)));
        }
        await together(changing, (host) => changes.stop(host, tell(host)));
        if (changing.length > 0) report("etcd gets the data that was made for it");
        await together(changing, (host) => changes.exchangeData(host, id));
        await beforeApi?.();
    } catch (error) {
        const why = errorLine(error);
        if (mayHaveServed)
            throw new Error(`${why}; the others have the snapshot's data already: run the same command again`);
        report(`${why}; putting back what was there`);
        await giveBack({ hosts, servers, id, changes, report }).catch((left: unknown) => {
            throw new Error(`${why}; what was there could not be put back: ${errorLine(left)}`);
        });
        throw new PutBackError(why);
    }
    report("etcd and API servers begin again");
    await changes.startEtcd(hosts, report);
    await together(hosts, (host) => changes.start(host, tell(host)));
    await together(servers, (host) => changes.start(host, tell(host)));
}

/** Whether a member has the data that was made for it, so that the cluster may have served with it. */
export function hasNewData({ made, kept }: Pick<RestoreTraces, "made" | "kept">, id: string): boolean {
    return kept.includes(id) && !made.includes(id);
}

/** Those whose exchange is not over. */
async function withoutNewData(
    hosts: readonly string[],
    id: string,
    { traces }: Exchange["changes"],
): Promise<readonly string[]> {
    const found = await Promise.all(hosts.map(async (host) => ({ host, isDone: hasNewData(await traces(host), id) })));
    return found.filter(({ isDone }) => !isDone).map(({ host }) => host);
}

/** Lets all members go on with their own data. May be done again after an interruption anywhere. @throws Error with every failure */
export async function giveBack({ hosts, servers, id, changes, report }: Exchange): Promise<void> {
    const tell = (host: string) => (line: string) => report(`${host}: ${line}`);
    await together(servers, (host) => changes.stop(host, tell(host)));
    await together(hosts, (host) => changes.stop(host, tell(host)));
    await together(hosts, (host) => changes.giveDataBack(host, id));
    await together(hosts, (host) => changes.start(host, tell(host)));
    await together(servers, (host) => changes.start(host, tell(host)));
}

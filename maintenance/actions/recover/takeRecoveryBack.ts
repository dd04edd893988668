import type { BalancerChanges } from "../../cluster/balancers";
import type { Recovery } from "../../cluster/recovery";
import type { Report } from "../../cluster/report";
import type { RestoreChanges, RestoreClaim } from "../../cluster/restore";
import { together } from "../../base/onAllHosts";

/** A recovery that broke off before the new cluster began, when the old one has quorum again. */
export interface TakingBack {
    readonly claim: RestoreClaim;
    /** Those with a member that it may have stopped. */
    readonly hosts: readonly string[];
    /** Control planes without one. */
    readonly apiServers: readonly string[];
    readonly servers: Pick<RestoreChanges, "giveDataBack" | "start" | "release">;
    readonly recovery: Pick<Recovery, "askOnly">;
    /** All hosts with a member, whether they answer or not. */
    readonly members: readonly string[];
    readonly balancers: Pick<BalancerChanges, "setApi">;
    readonly report: Report;
}

/** Lets all members go on with the old cluster, and leaves nothing of the recovery. May be done again after an interruption anywhere. */
export async function takeRecoveryBack({
    claim,
    hosts,
    apiServers,
    servers,
    recovery,
    members,
    balancers,
    report,
}: TakingBack): Promise<void> {
    const start = (host: string) => servers.start(host, (line) => report(`${host}: ${line}`));
    await together(hosts, async (host) => {
        await servers.giveDataBack(host, claim.id);
        await start(host);
        // It may have been given up.
        await balancers.setApi(host, "ready");
    });
    await together(apiServers, async (host) => {
        await recovery.askOnly(host, members);
        await start(host);
    });
    // Once all have what they had: until then it can be found.
    await together([...hosts, ...apiServers], (host) => servers.release(host, claim));
}

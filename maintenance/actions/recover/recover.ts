import type { BalancerChanges } from "../../cluster/balancers";
import type { Recovery } from "../../cluster/recovery";
import type { Report } from "../../cluster/report";
import type { RestoreChanges, RestoreReadings } from "../../cluster/restore";
import { errorLine } from "../../base/errorLine";
import { exchange, hasNewData } from "../restore/exchange";
import { together } from "../../base/onAllHosts";
import type { RecoveryPlan } from "./planRecovery";

export interface Recovering extends RecoveryPlan {
    /** Names the recovery, the same when it goes on after an interruption. */
    readonly id: string;
    /** Control planes that answer and have no member, where etcd has hosts of its own. */
    readonly apiServers: readonly string[];
    readonly recovery: Recovery;
    readonly servers: Pick<RestoreChanges, "stop" | "startEtcd" | "start" | "exchangeData" | "giveDataBack"> &
        Pick<RestoreReadings, "traces">;
    readonly balancers: Pick<BalancerChanges, "setApi">;
    /** Has a member begin anew from the new cluster, and returns when its API server is ready. */
    readonly replace: (host: string) => Promise<void>;
    readonly report: Report;
}

/**
 * Makes a cluster of one of all that a member has, and lets the other members whose hosts live begin anew from it. The API of the old
 * cluster has ended everywhere before the new one begins. Should hosts that are gone come back, balancers send nothing to them, and API
 * servers on other hosts do not ask them. May be done again after an interruption anywhere.
 */
export async function recover(recovering: Recovering): Promise<void> {
    const { survivor, others, apiServers, id, recovery, servers, replace, report } = recovering;
    // At once: whoever is gone may come back at any time.
    await together(apiServers, (host) => recovery.askOnly(host, [survivor, ...others]));
    if (!hasNewData(await servers.traces(survivor), id)) await prepare(recovering);
    await exchange({ hosts: [survivor], servers: apiServers, id, changes: servers, report });
    await recovery.forgetOthers(survivor, [survivor, ...apiServers]);
    for (const host of others) await replace(host);
}

/** Ends the old cluster, and makes the data of the new one. */
async function prepare(recovering: Recovering): Promise<void> {
    const { survivor, others, apiServers, gone, id, recovery, servers, balancers, report } = recovering;
    const tell = (host: string) => (line: string) => report(`${host}: ${line}`);
    await recovery.keepProgram(survivor, id);
    report("API servers and etcd end on all hosts that answer");
    await together(apiServers, (host) => servers.stop(host, tell(host)));
    await together([survivor, ...others], (host) => servers.stop(host, tell(host)));
    for (const host of gone) {
        await balancers.setApi(host, "drain").catch((error: unknown) => {
            report(`${errorLine(error)}; see to it that ${host} never comes back with its disk`);
        });
    }
    report(`all that the etcd member of ${survivor} has becomes data of a new cluster`);
    await recovery.makeData(survivor, id, tell(survivor));
}

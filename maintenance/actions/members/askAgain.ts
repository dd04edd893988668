import type { Recovery } from "../../cluster/recovery";
import type { Report } from "../../cluster/report";
import type { RestoreChanges } from "../../cluster/restore";
import { errorLine } from "../../base/errorLine";

interface AskingAgain {
    /** Whose member is one of the cluster again. */
    readonly host: string;
    readonly controlPlanes: readonly string[];
    readonly recovery: Pick<Recovery, "askedBy" | "askOnly">;
    readonly servers: Pick<RestoreChanges, "stop" | "start">;
    readonly report: Report;
}

/**
 * Has API servers ask a member again which a recovery had them leave out, where etcd has hosts of its own. One begins anew after the other; may
 * be done again after an interruption. Where all ask it nothing is touched.
 */
export async function askAgain({ host, controlPlanes, recovery, servers, report }: AskingAgain): Promise<void> {
    const looks = controlPlanes.map(async (name) => ({ name, asked: await recovery.askedBy(name) }));
    const found = (await Promise.allSettled(looks)).flatMap((look) => {
        if (look.status === "fulfilled") return [look.value];
        report(`it is not known whether an API server asks it: ${errorLine(look.reason)}`);
        return [];
    });
    if (found.every(({ asked }) => asked.includes(host))) return;
    for (const { name, asked } of found) {
        if (!asked.includes(host)) {
            report(`the API server of ${name} begins anew, to ask it again`);
            await servers.stop(name, report);
            await recovery.askOnly(name, [...asked, host]);
        }
        // Also one that is away since an attempt that broke off: the next must not end beside it.
        await servers.start(name, report);
    }
}

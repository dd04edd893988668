import type { RestoreTraces } from "../../cluster/restore";
import { missingKeyError } from "../../command/ageKeyFile";
import { withProgress } from "../../report/progressLine";
import { RefusedError } from "../../base/refusedError";
import type { Restoring } from "./restoring";

/**
 * Makes a snapshot of what etcd had before the last restore, by the member that had most, and returns its name. The data itself cannot go
 * back into use: whoever watches has seen later revisions since, and would hear of nothing any more.
 * @throws ConfigError without a key for that snapshot
 * @throws RefusedError when there was no restore
 */
export async function snapshotOfFormer(
    { ports, hosts, identities, io }: Restoring,
    traces: readonly RestoreTraces[],
): Promise<string> {
    if (identities === undefined) throw missingKeyError();
    const refuse = (why: string) => new RefusedError("undoing the last restore", [why], "nothing was changed");
    const id = traces
        .flatMap(({ kept }) => kept)
        .toSorted()
        .at(-1);
    if (id === undefined) throw refuse("no control plane keeps data of before one");
    const keeping = hosts.filter((_, index) => traces[index]?.kept.includes(id));
    const revisions = await Promise.all(keeping.map((host) => ports.formerRevision(host, id)));
    const most = Math.max(...revisions);
    const host = keeping[revisions.indexOf(most)];
    if (host === undefined || most === 0) throw refuse(`no member had any data before restore ${id}`);
    return withProgress(io, (tell) => ports.snapshotOfFormer(host, id, tell));
}

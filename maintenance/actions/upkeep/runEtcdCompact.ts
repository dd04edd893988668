import { mebibytes } from "../../../model/mebibytes";
import type { EtcdView } from "../../cluster/etcd";
import { dataFormat } from "../../command/commonOptions";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import type { Io } from "../../base/io";
import { dataText } from "../../report/dataText";
import { RefusedError } from "../../base/refusedError";
import type { CompactOptions } from "./etcdUpkeepCommands";
import { changeEtcd } from "./keepingEtcd";

const COMMAND = "quorate etcd compact";

/** Forgets old revisions, and prints up to which. @throws ConfigError, LockHeldError, RefusedError */
export function runEtcdCompact(options: CompactOptions, io: Io): Promise<number> {
    return withHosts(options, io, (cluster) => compactEtcd(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function compactEtcd(cluster: HostsOfCluster, options: CompactOptions, io: Io): Promise<number> {
    const done = await changeEtcd(cluster, { command: COMMAND }, options, io, async ({ etcd, upkeep }) => {
        const host = answeringHost(await etcd.view());
        const revision = await upkeep.revisionBefore(host, options.keep.milliseconds);
        if (revision !== undefined) await upkeep.compact(host, revision);
        const { bytes, bytesInUse } = await upkeep.database(host);
        return { revision: revision ?? null, host, bytes, bytesInUse };
    });
    const { revision, host, bytes, bytesInUse } = done;
    const what =
        revision === null
            ? `everything older than ${options.keep} is forgotten already`
            : `etcd has forgotten what was replaced before revision ${revision}`;
    const free = `${mebibytes(bytes - bytesInUse)} of ${mebibytes(bytes)} are free in the database of ${host}`;
    const format = dataFormat(options);
    const text = `${what}; ${free}; \`quorate etcd defrag\` gives such room back to the disk\n`;
    io.stdout.write(format === undefined ? text : dataText(done, format));
    return EXIT.ok;
}

function answeringHost({ members }: EtcdView): string {
    const found = members.find(({ host, started, unhealthy }) => host !== "" && started && unhealthy === "");
    if (found !== undefined) return found.host;
    const why = members.map(({ host, unhealthy }) => `${host}: ${unhealthy}`);
    throw new RefusedError(COMMAND, why, "nothing was changed; see `quorate status`");
}

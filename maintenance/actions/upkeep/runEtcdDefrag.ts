import { inventoryMembers } from "../../../model/inventory";
import { mebibytes } from "../../../model/mebibytes";
import type { MemberDatabase } from "../../cluster/etcdUpkeep";
import { dataFormat } from "../../command/commonOptions";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import type { Io } from "../../base/io";
import { dataText } from "../../report/dataText";
import { defragmentInTurn, leaderLast, type Defragmented } from "./defragment";
import type { DefragOptions } from "./etcdUpkeepCommands";
import type { Keeping } from "./keeping";
import { changeEtcd, openKeeping } from "./keepingEtcd";
import { isWorthIt } from "./worth";

/** A member, and whether its turn comes. */
interface Planned extends MemberDatabase {
    readonly host: string;
    readonly defragment: boolean;
}

/** Defragments members and prints what each has won. @throws ConfigError, LockHeldError, RefusedError, InterruptedError */
export function runEtcdDefrag(options: DefragOptions, io: Io): Promise<number> {
    return withHosts(options, io, (cluster) => defragEtcd(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function defragEtcd(cluster: HostsOfCluster, options: DefragOptions, io: Io): Promise<number> {
    const format = dataFormat(options);
    const print = (data: object, lines: readonly string[]) =>
        io.stdout.write(format === undefined ? `${lines.join("\n")}\n` : dataText(data, format));
    if (options.dryRun) {
        const members = await plan(openKeeping(cluster, io), options);
        print({ members }, members.map(planned));
        return EXIT.ok;
    }
    const members = await changeEtcd(
        cluster,
        { command: "quorate etcd defrag" },
        options,
        io,
        async (keeping, check) => {
            const wanted = (await plan(keeping, options)).filter((member) => member.defragment);
            const hosts = wanted.map(({ host }) => host);
            return defragmentInTurn(hosts, keeping, check);
        },
    );
    print(
        { members },
        members.length === 0 ? ["no database has much free room; --force defragments all"] : members.map(won),
    );
    return EXIT.ok;
}

/** In the order in which it would be done. */
async function plan(keeping: Keeping, { force }: DefragOptions): Promise<readonly Planned[]> {
    const hosts = inventoryMembers(keeping.inventory).map(({ name }) => name);
    return Promise.all(
        (await leaderLast(hosts, keeping)).map(async (host) => {
            const database = await keeping.upkeep.database(host);
            return { host, ...database, defragment: force || isWorthIt(database) };
        }),
    );
}

function planned({ host, bytes, bytesInUse, defragment }: Planned): string {
    const free = `${mebibytes(bytes - bytesInUse)} of ${mebibytes(bytes)} are free`;
    return `${defragment ? "would defragment" : "would leave alone"} ${host}: ${free}`;
}

/** For people: what a defragmentation has brought. */
export function won({ host, before, after }: Defragmented): string {
    return `${host}: ${mebibytes(before)} became ${mebibytes(after)}, ${mebibytes(before - after)} won`;
}

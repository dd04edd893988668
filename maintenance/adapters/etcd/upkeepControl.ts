import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { FILL_DEADLINE, showFillScript } from "../../../steps/etcd/etcdScripts";
import { DEFRAGMENT_DEADLINE, defragmentScript } from "../../../steps/members/defragmentScript";
import type { EtcdUpkeep, MemberDatabase } from "../../cluster/etcdUpkeep";
import { runDetached } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, tail, type ExecResult, type Remote } from "../ssh/remote";
import { parseFill, parseFirstValue, parseHash } from "./etcdUpkeepOutput";
import { etcdctlScript } from "../../../steps/etcd/etcdctlCommand";
import { openEtcd } from "./etcdctl";
import { leaseTime } from "./leaseTime";

/** For what reads or writes a whole database: etcd advises against more than 8 GiB, which a slow disk reads in this time. */
const LONG = Duration.parse("10m");
const SHORT = Duration.seconds(10);
/** For the connection, beside etcdctl's own time. */
const MARGIN = Duration.seconds(10);

/** Answers to a revision that a member does not have: not yet, or not any more. */
const FUTURE = /required revision is a future revision/;
const COMPACTED = /required revision has been compacted/;

/** Its leader renews it every other second, so it tells how old a revision is. */
const LEASE = "/registry/leases/kube-system/kube-controller-manager";

/** etcd's members, each asked on its own host, over SSH. */
export function openEtcdUpkeep(remote: Remote, inventory: ClusterInventory): EtcdUpkeep {
    const exec = (host: string, command: string, time = SHORT) => {
        const on = inventoryHost(inventory, host);
        return remote.exec(on, etcdctlScript(on, command, undefined, time.wholeSeconds), {
            timeout: time.plus(MARGIN),
        });
    };
    const ask = async (host: string, command: string) => succeeded(host, command, await exec(host, command));
    /** The lease as it was at a revision, 0 for now; undefined when it is not there, or forgotten. */
    const leaseAt = async (host: string, revision: number): Promise<Renewal | undefined> => {
        const command = `get ${LEASE} -w json --rev=${revision}`;
        const result = await exec(host, command);
        if (COMPACTED.test(result.stderr)) return undefined;
        const stored = parseFirstValue(succeeded(host, command, result));
        const time = stored && leaseTime(stored.value);
        return stored && time !== undefined ? { revision: stored.revision, time } : undefined;
    };
    const etcd = openEtcd(remote);
    const database = async (host: string): Promise<MemberDatabase> => {
        const status = await etcd.status(inventoryHost(inventory, host), { withQuota: true });
        return {
            revision: status.revision,
            bytes: status.databaseBytes,
            bytesInUse: status.databaseBytesInUse,
            quotaBytes: status.databaseQuotaBytes,
        };
    };

    return {
        database,
        async hash(host, revision) {
            const command = `endpoint hashkv --rev=${revision} -w json`;
            const result = await exec(host, command, LONG);
            if (FUTURE.test(result.stderr) || COMPACTED.test(result.stderr)) return undefined;
            return parseHash(succeeded(host, command, result), revision);
        },
        async revisionBefore(host, age) {
            const newest = await leaseAt(host, 0);
            if (newest === undefined)
                throw new RemoteError(
                    host,
                    `etcd has no Lease at ${LEASE}, which is needed to determine the age of a revision`,
                );
            return lastRenewal(newest, newest.time - age, (revision) => leaseAt(host, revision));
        },
        async fill(host) {
            const on = inventoryHost(inventory, host);
            const what = "measuring etcd's usage by resource";
            return parseFill(await execOk(remote, on, showFillScript(on), { timeout: FILL_DEADLINE, what }));
        },
        async compact(host, revision) {
            const result = await exec(host, `compact ${revision} --physical`, LONG);
            if (!COMPACTED.test(result.stderr)) succeeded(host, "compact", result);
        },
        async defragment(host) {
            const step = {
                unit: "quorate-etcd-defrag",
                script: defragmentScript(inventory, inventoryHost(inventory, host)),
                what: "defragmenting etcd's database",
                deadline: DEFRAGMENT_DEADLINE.plus(MARGIN),
            };
            await runDetached(remote, inventoryHost(inventory, host), step);
        },
        async disarm(host) {
            await ask(host, "alarm disarm");
        },
        async proveWrite(host) {
            // A lease is a write that the quota counts, and ends by itself.
            await ask(host, "lease grant 1");
        },
    };
}

/** When a lease was renewed, in milliseconds since 1970, and the revision that this has made. */
interface Renewal {
    readonly revision: number;
    readonly time: number;
}

/** The revision of the last renewal up to a time, by halving; undefined when none is remembered. */
async function lastRenewal(
    newest: Renewal,
    limit: number,
    at: (revision: number) => Promise<Renewal | undefined>,
): Promise<number | undefined> {
    let found: number | undefined;
    for (let [old, young] = [0, newest.revision]; young - old > 1;) {
        const middle = Math.floor((old + young) / 2);
        const then = await at(middle);
        if (then !== undefined && then.time > limit) young = then.revision;
        else [old, found] = [middle, then?.revision];
    }
    return found;
}

/** @throws RemoteError with what etcdctl says */
function succeeded(host: string, command: string, { code, stdout, stderr }: ExecResult): string {
    if (code === 0) return stdout;
    throw new RemoteError(host, `etcdctl ${command} failed with exit status ${code}`, code, tail(stderr, 1));
}

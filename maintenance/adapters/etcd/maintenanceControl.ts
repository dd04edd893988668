import { z } from "zod";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { API_FLAG } from "../../../steps/apiServer/apiServerScripts";
import { FILL_DEADLINE, showFillScript } from "../../../steps/etcd/etcdScripts";
import { etcdctlScript } from "../../../steps/etcd/etcdctlCommand";
import { DEFRAGMENT_DEADLINE, defragmentScript } from "../../../steps/members/defragmentScript";
import { shellQuote } from "../../../steps/shellQuote";
import { distributionOf } from "../../ports/distributions/distribution";
import type { EtcdMaintenance, KindSize } from "../../ports/etcdMaintenance";
import { runDetached } from "../ssh/detachedStep";
import { fromAnyControlPlane, inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, tail, type ExecResult, type Remote } from "../ssh/remote";
import { read } from "./etcdOutput";
import { openEtcd } from "./etcdctl";
import { getSchema, leaseTime } from "./storedObject";

/**
 * For operations that read or write a whole database. A slow disk reads 8 GiB, etcd's advised maximum, in this time.
 */
const LONG = Duration.parse("10m");
const SHORT = Duration.seconds(10);
/** For the SSH connection, in addition to etcdctl's own timeout. */
const MARGIN = Duration.seconds(10);

/** etcd's errors for a revision that a member does not have yet, or has compacted. */
const FUTURE = /required revision is a future revision/;
const COMPACTED = /required revision has been compacted/;

/** The controller manager renews this Lease every 2 s, so its history maps revisions to times. */
const LEASE = "leases/kube-system/kube-controller-manager";

const hashListSchema = z.tuple([z.object({ HashKV: z.object({ hash: z.number(), compact_revision: z.number() }) })]);

/** etcd maintenance over SSH. Each member is queried on its own host. */
export function openEtcdMaintenance(remote: Remote, inventory: ClusterInventory): EtcdMaintenance {
    const exec = (host: string, command: string, time = SHORT) => {
        const on = inventoryHost(inventory, host);
        return remote.exec(on, etcdctlScript(on, command, undefined, time.wholeSeconds), {
            timeout: time.plus(MARGIN),
        });
    };
    const perform = async (host: string, command: string) => void succeeded(host, command, await exec(host, command));
    /** The Lease at a revision, or the current one for 0; undefined if it is missing or compacted. */
    const leaseAt = async (host: string, key: string, revision: number): Promise<Renewal | undefined> => {
        const command = `get ${shellQuote(key)} -w json --rev=${revision}`;
        const result = await exec(host, command);
        if (COMPACTED.test(result.stderr)) return undefined;
        const [stored] = read(getSchema, succeeded(host, command, result), "get").kvs;
        if (stored === undefined) return undefined;
        const time = leaseTime(Buffer.from(stored.value, "base64"));
        return time === undefined ? undefined : { revision: stored.mod_revision, time };
    };
    const etcd = openEtcd(remote);

    return {
        async database(host) {
            const status = await etcd.status(inventoryHost(inventory, host), { withQuota: true });
            return {
                revision: status.revision,
                bytes: status.databaseBytes,
                bytesInUse: status.databaseBytesInUse,
                quotaBytes: status.databaseQuotaBytes,
            };
        },
        async hash(host, revision) {
            const command = `endpoint hashkv --rev=${revision} -w json`;
            const result = await exec(host, command, LONG);
            if (FUTURE.test(result.stderr) || COMPACTED.test(result.stderr)) return undefined;
            const [{ HashKV: response }] = read(hashListSchema, succeeded(host, command, result), "endpoint hashkv");
            // etcd 3.5 omits the revision from its response.
            return { hash: response.hash, revision, compactedTo: response.compact_revision };
        },
        async revisionBefore(host, age) {
            const key = `${await etcdPrefix(remote, inventory)}/${LEASE}`;
            const newest = await leaseAt(host, key, 0);
            if (newest === undefined)
                throw new RemoteError(host, `etcd has no Lease at ${key}, which tells the age of a revision`);
            return lastRenewal(newest, newest.time - age, (revision) => leaseAt(host, key, revision));
        },
        async fill(host) {
            const on = inventoryHost(inventory, host);
            const what = "measuring etcd's usage by resource";
            const script = showFillScript(on, await etcdPrefix(remote, inventory));
            return parseFill(await execOk(remote, on, script, { timeout: FILL_DEADLINE, what }));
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
        disarm: (host) => perform(host, "alarm disarm"),
        // Granting a lease is a write that counts against the quota, and the lease expires by itself.
        verifyWrite: (host) => perform(host, "lease grant 1"),
    };
}

/** The API servers' `--etcd-prefix`, from the first control plane that has a manifest. A stack cannot set it. */
async function etcdPrefix(remote: Remote, inventory: ClusterInventory): Promise<string> {
    if (distributionOf(inventory).hasStack) return "/registry";
    const script = `${API_FLAG}[ -n "$(api_flag etcd-servers)" ] && etcd_prefix`;
    const options = { what: "reading the API server's manifest" };
    return (await fromAnyControlPlane(inventory, (host) => execOk(remote, host, script, options))).trim();
}

/** A renewal of the Lease: its revision, and its time in milliseconds since 1970. */
interface Renewal {
    readonly revision: number;
    readonly time: number;
}

/** Finds the revision of the last renewal at or before `limit` by binary search; undefined if all are compacted. */
async function lastRenewal(
    newest: Renewal,
    limit: number,
    at: (revision: number) => Promise<Renewal | undefined>,
): Promise<number | undefined> {
    let found: number | undefined;
    for (let [older, newer] = [0, newest.revision]; newer - older > 1;) {
        const middle = Math.floor((older + newer) / 2);
        const then = await at(middle);
        if (then !== undefined && then.time > limit) newer = then.revision;
        else [older, found] = [middle, then?.revision];
    }
    return found;
}

/** @throws RemoteError with etcdctl's error */
function succeeded(host: string, command: string, { code, stdout, stderr }: ExecResult): string {
    if (code === 0) return stdout;
    throw new RemoteError(host, `etcdctl ${command} failed with exit status ${code}`, code, tail(stderr, 1));
}

/** Reads lines `fill COUNT BYTES KIND`. */
function parseFill(text: string): readonly KindSize[] {
    return [...text.matchAll(/^fill (\d+) (\d+) (\S+)$/gm)].map(([, count, bytes, kind = ""]) => ({
        kind,
        count: Number(count),
        bytes: Number(bytes),
    }));
}

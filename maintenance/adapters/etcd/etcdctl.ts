import { Duration } from "../../../model/duration";
import type { EtcdMember, EtcdStatus, EtcdHealth, EtcdAlarm } from "../../cluster/etcd";
import {
    parseAlarms,
    parseEndpointHealth,
    parseEndpointStatus,
    parseHealthByEndpoint,
    parseMemberList,
} from "./etcdOutput";
import {
    COMMAND_SECONDS,
    etcdctl,
    etcdctlScript,
    findEtcdctl,
    etcdMetricsCommand,
} from "../../../steps/etcd/etcdctlCommand";
import { shellQuote } from "../../../steps/shellQuote";
import { systemClock, type Clock } from "../../base/clock";
import { execOk, RemoteError, tail, type Remote, type RemoteHost } from "../ssh/remote";
import { whileWritersPause } from "./pausedWriters";

/** etcd as seen from its own hosts. A question goes to the member on the host that is named, unless another is. */
export interface Etcd {
    /** `consistent` asks through consensus and fails without quorum; otherwise it is what this member knows. */
    members(on: RemoteHost, options: { readonly consistent: boolean }): Promise<EtcdMember[]>;
    /** `withQuota` costs a second command with etcd 3.5, which has its quota only in its metrics. */
    status(on: RemoteHost, options?: { readonly withQuota: boolean }): Promise<EtcdStatus>;
    /** A linearizable read through the member on this host. */
    health(on: RemoteHost): Promise<EtcdHealth>;
    /** The same through the member at each of these, all at once from this host; by address. */
    healthAt(on: RemoteHost, clientUrls: readonly string[]): Promise<ReadonlyMap<string, EtcdHealth>>;
    alarms(on: RemoteHost): Promise<EtcdAlarm[]>;
    /** Clears all alarms: etcdctl cannot clear a single one. */
    disarm(on: RemoteHost): Promise<void>;
    /** Asks the leader to hand over to a voter. */
    moveLeader(on: RemoteHost, options: MoveLeaderOptions): Promise<void>;
    /** Removes through the member on `on`, which must be another one. A member already gone is success (TRAPS 4). */
    removeMember(on: RemoteHost, id: string): Promise<void>;
    /** Has the cluster expect a member without a vote. */
    addLearner(on: RemoteHost, member: { readonly name: string; readonly peerUrl: string }): Promise<void>;
    /** Gives a learner its vote. @throws RemoteError while it is behind */
    promote(on: RemoteHost, id: string): Promise<void>;
}

export interface MoveLeaderOptions {
    /** Those of the leader. With those of others etcdctl gives up at the first that is silent. */
    readonly clientUrls: readonly string[];
    /** Id of the voter. */
    readonly to: string;
    /** Hosts whose API servers write to etcd. */
    readonly writers: readonly RemoteHost[];
}

const LIST = "member list -w json";

/** etcdctl bounds itself; this bounds a host that hangs. */
const EXEC_TIMEOUT = Duration.seconds(COMMAND_SECONDS + 3);

/** etcdctl on the hosts, over SSH, with the client certificate of each host's layout. */
export function openEtcd(remote: Remote, clock: Clock = systemClock): Etcd {
    const ask = (on: RemoteHost, command: string) =>
        execOk(remote, on, etcdctlScript(on, command), { timeout: EXEC_TIMEOUT, what: `etcdctl ${command}` });
    return {
        async members(on, { consistent }) {
            return parseMemberList((consistent ? undefined : await listLocally(remote, on)) ?? (await ask(on, LIST)));
        },
        async status(on, options) {
            const status = parseEndpointStatus(await ask(on, "endpoint status -w json"));
            if (!options?.withQuota || status.databaseQuotaBytes !== 0) return status;
            return { ...status, databaseQuotaBytes: await readQuota(remote, on).catch(() => 0) };
        },
        alarms: async (on) => parseAlarms(await ask(on, "alarm list -w json")),
        disarm: async (on) => {
            await ask(on, "alarm disarm");
        },
        health: async (on) => parseEndpointHealth(await askHealth(remote, on)),
        healthAt: async (on, clientUrls) => parseHealthByEndpoint(await askHealth(remote, on, clientUrls)),
        moveLeader: async (on, { clientUrls, to, writers }) => {
            const command = etcdctl(on, `move-leader ${shellQuote(to)}`, clientUrls);
            await whileWritersPause(remote, clock, {
                on,
                setup: findEtcdctl(on),
                command,
                timeout: EXEC_TIMEOUT,
                writers,
            });
        },
        removeMember: (on, id) => removeMember(remote, on, id),
        addLearner: async (on, { name, peerUrl }) => {
            await ask(on, `member add ${shellQuote(name)} --learner --peer-urls=${shellQuote(peerUrl)}`);
        },
        promote: async (on, id) => {
            await ask(on, `member promote ${shellQuote(id)}`);
        },
    };
}

async function readQuota(remote: Remote, on: RemoteHost): Promise<number> {
    const command = `${etcdMetricsCommand(on)} | grep '^etcd_server_quota_backend_bytes '`;
    const bytes = Number((await execOk(remote, on, command, { timeout: EXEC_TIMEOUT })).split(" ")[1]);
    // A negative quota turns it off.
    return bytes < 0 ? Infinity : bytes || 0;
}

/** Undefined with etcdctl 3.5, which can list members only through consensus. */
async function listLocally(remote: Remote, on: RemoteHost): Promise<string | undefined> {
    const script = etcdctlScript(on, `${LIST} --consistency=s`);
    const { code, stdout, stderr } = await remote.exec(on, script, { timeout: EXEC_TIMEOUT });
    if (code === 0) return stdout;
    if (stderr.includes("unknown flag")) return undefined;
    throw new RemoteError(on.name, `etcdctl member list failed with exit status ${code}`, code, tail(stderr));
}

/** An unhealthy member makes etcdctl exit with 1 and still print its answer. */
async function askHealth(remote: Remote, on: RemoteHost, clientUrls?: readonly string[]): Promise<string> {
    const result = await remote.exec(on, etcdctlScript(on, "endpoint health -w json", clientUrls), {
        timeout: EXEC_TIMEOUT,
    });
    if (result.stdout.startsWith("[")) return result.stdout;
    throw new RemoteError(on.name, "etcdctl endpoint health has no answer", result.code, tail(result.stderr));
}

async function removeMember(remote: Remote, on: RemoteHost, id: string): Promise<void> {
    const result = await remote.exec(on, etcdctlScript(on, `member remove ${shellQuote(id)}`), {
        timeout: EXEC_TIMEOUT,
    });
    if (result.code === 0 || /member not found/i.test(result.stderr)) return;
    throw new RemoteError(on.name, `etcdctl member remove ${id} failed`, result.code, tail(result.stderr));
}

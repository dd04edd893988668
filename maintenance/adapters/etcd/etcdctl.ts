import { Duration } from "../../../model/duration";
import type { EtcdMember, EtcdStatus, EtcdHealth, EtcdAlarm } from "../../ports/etcd";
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

/** etcdctl, run on etcd's own hosts. Unless stated otherwise, a request goes to the member on the host `on`. */
export interface Etcd {
    /**
     * With `consistent`, the read is linearizable and fails without quorum. Otherwise it returns this member's local
     * view.
     */
    members(on: RemoteHost, options: { readonly consistent: boolean }): Promise<EtcdMember[]>;
    /** `withQuota` costs a second command with etcd 3.5, which has its quota only in its metrics. */
    status(on: RemoteHost, options?: { readonly withQuota: boolean }): Promise<EtcdStatus>;
    /** A linearizable read through the member on this host. */
    health(on: RemoteHost): Promise<EtcdHealth>;
    /** A linearizable read through each of these URLs, in parallel from this host. The results are keyed by URL. */
    healthAt(on: RemoteHost, clientUrls: readonly string[]): Promise<ReadonlyMap<string, EtcdHealth>>;
    alarms(on: RemoteHost): Promise<EtcdAlarm[]>;
    /** Clears all alarms: etcdctl cannot clear a single one. */
    disarm(on: RemoteHost): Promise<void>;
    /** Transfers leadership to a voting member. */
    moveLeader(on: RemoteHost, options: MoveLeaderOptions): Promise<void>;
    /**
     * Removes a member through the one on `on`, which must be another member. Succeeds if it is already gone (TRAPS 4).
     */
    removeMember(on: RemoteHost, id: string): Promise<void>;
    /** Adds a non-voting member. */
    addLearner(on: RemoteHost, member: { readonly name: string; readonly peerUrl: string }): Promise<void>;
    /** Promotes a learner to a voting member. @throws RemoteError if it has not caught up */
    promote(on: RemoteHost, id: string): Promise<void>;
}

export interface MoveLeaderOptions {
    /** Only the leader's client URLs. Given those of other members, etcdctl gives up at the first unreachable one. */
    readonly clientUrls: readonly string[];
    /** The ID of the new leader. */
    readonly to: string;
    /** Hosts whose API servers write to etcd. */
    readonly writers: readonly RemoteHost[];
}

const LIST = "member list -w json";

/** etcdctl has its own timeout; this one covers a host that hangs. */
const EXEC_TIMEOUT = Duration.seconds(COMMAND_SECONDS + 3);

/** etcdctl on the hosts, over SSH, with the client certificate of each host's layout. */
export function openEtcd(remote: Remote, clock: Clock = systemClock): Etcd {
    const run = (on: RemoteHost, command: string) =>
        execOk(remote, on, etcdctlScript(on, command), { timeout: EXEC_TIMEOUT, what: `etcdctl ${command}` });
    const perform = async (on: RemoteHost, command: string) => void (await run(on, command));
    return {
        async members(on, { consistent }) {
            return parseMemberList((consistent ? undefined : await listLocally(remote, on)) ?? (await run(on, LIST)));
        },
        async status(on, options) {
            const status = parseEndpointStatus(await run(on, "endpoint status -w json"));
            if (!options?.withQuota || status.databaseQuotaBytes !== 0) return status;
            return { ...status, databaseQuotaBytes: await readQuota(remote, on).catch(() => 0) };
        },
        alarms: async (on) => parseAlarms(await run(on, "alarm list -w json")),
        disarm: (on) => perform(on, "alarm disarm"),
        health: async (on) => parseEndpointHealth(await queryHealth(remote, on)),
        healthAt: async (on, clientUrls) => parseHealthByEndpoint(await queryHealth(remote, on, clientUrls)),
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
        addLearner: (on, { name, peerUrl }) =>
            perform(on, `member add ${shellQuote(name)} --learner --peer-urls=${shellQuote(peerUrl)}`),
        promote: (on, id) => perform(on, `member promote ${shellQuote(id)}`),
    };
}

async function readQuota(remote: Remote, on: RemoteHost): Promise<number> {
    const command = `${etcdMetricsCommand(on)} | grep '^etcd_server_quota_backend_bytes '`;
    const bytes = Number((await execOk(remote, on, command, { timeout: EXEC_TIMEOUT })).split(" ")[1]);
    // A negative quota turns it off.
    return bytes < 0 ? Infinity : bytes || 0;
}

/** Undefined with etcdctl 3.5, whose member list always needs quorum. */
async function listLocally(remote: Remote, on: RemoteHost): Promise<string | undefined> {
    const script = etcdctlScript(on, `${LIST} --consistency=s`);
    const { code, stdout, stderr } = await remote.exec(on, script, { timeout: EXEC_TIMEOUT });
    if (code === 0) return stdout;
    if (stderr.includes("unknown flag")) return undefined;
    throw new RemoteError(on.name, `etcdctl member list failed with exit status ${code}`, code, tail(stderr));
}

/** For an unhealthy member, etcdctl exits with 1 and still prints its result. */
async function queryHealth(remote: Remote, on: RemoteHost, clientUrls?: readonly string[]): Promise<string> {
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

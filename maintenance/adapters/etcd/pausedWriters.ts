import { Duration } from "../../../model/duration";
import { continueCommand, FIND_API_SERVERS, pauseCommand } from "../../../steps/apiServer/pauseCommands";
import type { Remote, RemoteHost } from "../ssh/remote";

/** For one short command on a host that has just answered. */
const TIMEOUT = Duration.seconds(5);

interface Writer {
    readonly host: RemoteHost;
    /** Process ids of its API server. */
    readonly pids: string;
}

/**
 * Makes a change of etcd's leader while no API server sends it anything. A leader that hands over drops what it is sent until
 * another one leads (raft's ErrProposalDropped), so writes of that moment fail at once, or after 7 s where another member has
 * passed them on: 116 of 12,715 in twelve changes under 280 writes a second, and none of 13,421 with their senders paused.
 * Requests wait meanwhile. Hosts that do not answer, and those without an API server, are left out.
 */
export async function whileWritersPause<T>(
    remote: Remote,
    hosts: readonly RemoteHost[],
    change: () => Promise<T>,
): Promise<T> {
    // Whoever is slow to answer must not hold up those that are paused already.
    const found = await Promise.all(hosts.map((host) => writerOn(remote, host)));
    const writers = found.filter((writer) => writer !== undefined);
    const signalAll = (command: (pids: string) => string) =>
        Promise.allSettled(writers.map(({ host, pids }) => remote.exec(host, command(pids), { timeout: TIMEOUT })));
    try {
        await signalAll(pauseCommand);
        return await change();
    } finally {
        await signalAll(continueCommand);
    }
}

async function writerOn(remote: Remote, host: RemoteHost): Promise<Writer | undefined> {
    try {
        const { stdout } = await remote.exec(host, FIND_API_SERVERS, { timeout: TIMEOUT });
        const pids = stdout.trim().split(/\s+/).join(" ");
        return /^[\d ]+$/.test(pids) ? { host, pids } : undefined;
    } catch {
        return undefined;
    }
}

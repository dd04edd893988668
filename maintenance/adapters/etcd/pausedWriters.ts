import { Duration } from "../../../model/duration";
import {
    betweenCommand,
    continueCommand,
    FIND_WITH_UPTIME,
    PAUSE_MILLISECONDS,
    pauseCommand,
    TOO_LATE,
} from "../../../steps/apiServer/pauseCommands";
import type { Clock } from "../../base/clock";
import { execOk, RemoteError, type Remote, type RemoteHost } from "../ssh/remote";

/** For one short command on a host that has just answered. */
const TIMEOUT = Duration.seconds(5);
const ATTEMPTS = 5;
/** Milliseconds at the start of a scheduled pause, for systemd to start it, and at the end of any, for etcd to elect the new leader. */
const MARGIN = { start: 200, end: 100 };

interface Found {
    readonly host: RemoteHost;
    /** Process ids of its API server; empty without one. */
    readonly pids: string;
    /** Added to a time of our clock, it gives the host's uptime then, less the delay of its response. */
    readonly offset: number;
}

/** A leadership transfer. */
export interface Transfer {
    /** Where its command runs. */
    readonly on: RemoteHost;
    /** Shell that precedes the command. */
    readonly setup: string;
    readonly command: string;
    /** How long the command may take once it has started. */
    readonly timeout: Duration;
    readonly writers: readonly RemoteHost[];
}

/**
 * Makes a change of etcd's leader while no API server sends it anything. A leader that hands over drops what it is sent until
 * another one leads (raft's ErrProposalDropped), so writes of that moment fail at once, or after 7 s where another member has
 * passed them on: 116 of 12,715 in twelve changes under 280 writes a second, and none of 13,421 with their senders paused.
 * Requests wait meanwhile. Hosts that do not answer, and those without an API server, are left out.
 *
 * The host does not start the transfer once the pause is over. Retries schedule both ahead, so that slow SSH does not use up the pause.
 */
export async function whileWritersPause(remote: Remote, clock: Clock, transfer: Transfer): Promise<void> {
    const { on, setup, command, timeout } = transfer;
    const run = (script: string, lead = 0) =>
        execOk(remote, on, setup + script, {
            timeout: timeout.plus(Duration.milliseconds(lead)),
            what: "etcdctl move-leader",
        });
    // A slow host must not delay the API servers that are already paused.
    const hosts = [on, ...transfer.writers.filter(({ name }) => name !== on.name)];
    const found = await Promise.all(hosts.map((host) => find(remote, clock, host)));
    const writers = found.filter((each): each is Found => each !== undefined && each.pids !== "");
    const [runner] = found;
    if (writers.length === 0) {
        await run(command);
        return;
    }
    if (runner === undefined) throw new RemoteError(on.name, "it is unreachable, so leadership was not transferred");
    const signalAll = (signal: (writer: Found) => string) =>
        Promise.allSettled(writers.map((writer) => remote.exec(writer.host, signal(writer), { timeout: TIMEOUT })));
    for (let attempt = 0, lead = 0; attempt < ATTEMPTS; attempt++) {
        const started = clock.monotonic();
        const at = started + lead;
        const from = at + runner.offset + (lead === 0 ? 0 : MARGIN.start);
        try {
            await signalAll(({ pids, offset }) => pauseCommand(pids, at + offset));
            await run(betweenCommand(command, from, at + runner.offset + PAUSE_MILLISECONDS - MARGIN.end), lead);
            return;
        } catch (error) {
            if (!(error instanceof RemoteError) || error.exit !== TOO_LATE) throw error;
            // At least until the units of this pause have resumed their processes, which would end the next pause.
            lead = clock.monotonic() - started + PAUSE_MILLISECONDS;
        } finally {
            await signalAll(({ pids }) => continueCommand(pids));
        }
    }
    throw new RemoteError(
        on.name,
        `etcdctl move-leader outlasted ${ATTEMPTS} pauses of the API servers; check its load`,
    );
}

async function find(remote: Remote, clock: Clock, host: RemoteHost): Promise<Found | undefined> {
    const result = await remote.exec(host, FIND_WITH_UPTIME, { timeout: TIMEOUT }).catch(() => undefined);
    const [, pids = "", uptime] = /^([\d\s]*)uptime (\d+)$/m.exec(result?.stdout ?? "") ?? [];
    if (uptime === undefined) return undefined;
    return { host, pids: pids.trim().split(/\s+/).join(" "), offset: Number(uptime) - clock.monotonic() };
}

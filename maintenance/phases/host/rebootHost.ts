import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import type { HostScope } from "../hostScope";
import { HostKeyError, RemoteError } from "../../adapters/ssh/remote";
import { RECONNECT_SECONDS } from "../../../steps/kubelet/disconnectScripts";
import { ageOf, readClock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { isOwnMachine, ownMachineAdvice } from "../../base/machineName";
import type { Phase } from "../../base/phase";
import { until, untilOrLast } from "../../base/until";
import { RebootInhibitedError } from "../../ports/hosts";
import { stopsApi } from "../../ports/outages";
import { awaitNonePending } from "../waits";
import { requireQuorumWithout } from "../lastChecks";
import { leaveServices, orReconnect } from "../pods/leaveServices";
import { apiBehindBalancers, leavesIngressRotation } from "../traffic/behindBalancers";
import { runsMember, ensureNotLeader } from "../etcd/moveLeaderAway";

/** The journal note with the boot ID before the reboot. Once it exists, the reboot may have been requested. */
export const BOOT_ID_NOTE = "boot-id";
const INTERVAL = Duration.milliseconds(250);
/** The timeout of each query while the host boots. A query that hangs is sent again. */
const POLL_TIMEOUT = Duration.seconds(2);
/**
 * The pause between SSH attempts while the node has not reported a new boot ID. They continue because its kubelet may
 * never start.
 */
const DIAL_PAUSE = Duration.seconds(15);
/** How long a failed query for the boot ID is retried. */
const BOOT_ID_TIMEOUT = Duration.seconds(10);
/** Long enough to give up on an API server that hangs, and get a response from another. */
const VERIFY_NODE_TIMEOUT = Duration.seconds(25);
/** How long to wait for shutdown inhibitors. Short, because the result of the last gate gets older meanwhile. */
const INHIBITOR_TIMEOUT = Duration.seconds(60);
/** How long a worker's kubelet is sure to stay disconnected from the API, leaving time for the shutdown to start. */
const DISCONNECTED_FOR = Duration.seconds(RECONNECT_SECONDS - 15);
/**
 * Retry limits for taking pods out of their Services. They are reached only if the gate or the host is slow every time.
 */
const WITHDRAWAL_LIMITS = { attempts: 15, failures: 3 } as const;

/** A host's boot ID, or the error if it did not respond. */
type BootIdResult = { readonly bootId: string } | { readonly unreachable: string };

/** Reboots the host. Only a new boot ID verifies the reboot; an open SSH port does not (TRAPS 42). */
export const rebootHost: Phase<HostScope> = {
    name: "reboot",
    purpose: "change",
    title: ({ host, notes }) =>
        `${notes.read(BOOT_ID_NOTE) === undefined ? "reboot" : "finish the reboot of"} ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.boot,
    pending: hasNotRebootedYet,

    run: async (scope) => awaitNewBoot(scope, await requestRebootOnce(scope)),
};

/** Requests the reboot, unless an earlier process has. Returns the boot ID from before it. */
export async function requestRebootOnce(scope: HostScope): Promise<string> {
    const noted = scope.notes.read(BOOT_ID_NOTE);
    const before = noted ?? (await noteBootId(scope));
    const isDue = (await scope.confirmOut()) && (noted === undefined || (await hasNotRebootedYet(scope)));
    const isRequested = isDue && (await orReconnect(scope, () => requestWhenUninhibited(scope, noted !== undefined)));
    if (!isRequested && noted === undefined) {
        const why = "this run was suspended, and the host has not confirmed its boot ID since";
        throw new Error(`no reboot of ${scope.host.name} was requested: ${why}; run \`quorate resume\``);
    }
    return before;
}

/** @returns whether the reboot was requested @throws DeadlineError naming the inhibitors */
async function requestWhenUninhibited(scope: HostScope, isResumed: boolean): Promise<boolean> {
    const result = await until<boolean | RebootInhibitedError>({
        what: `the inhibitor locks on ${scope.host.name} to be released (see systemd-inhibit --list)`,
        deadline: INHIBITOR_TIMEOUT,
        clock: scope.ports.clock,
        observe: () =>
            requestReboot(scope, isResumed).catch((error: unknown) => {
                if (error instanceof RebootInhibitedError) return error;
                throw error;
            }),
        satisfied: (found) => typeof found === "boolean",
        describe: errorLine,
        report: (line) => scope.progress.report(line),
    });
    return result === true;
}

/**
 * Requests the reboot. An unacknowledged request may have used a dead connection, so it is repeated once if the host is
 * still up.
 * @param isResumed an earlier request may be about to take effect
 * @returns whether it was requested
 */
async function requestReboot(scope: HostScope, isResumed: boolean): Promise<boolean> {
    const { host, ports, notes } = scope;
    const hasRebooted = async (): Promise<boolean> =>
        (await ports.hosts.bootId(host.name)) !== notes.read(BOOT_ID_NOTE);
    // The gate runs after the pods have left their Services. If it was slow, or this process was suspended, the host
    // has reconnected kubelet meanwhile, so both are repeated.
    for (
        let attempts = 0, failures = 0;
        attempts < WITHDRAWAL_LIMITS.attempts && failures < WITHDRAWAL_LIMITS.failures;
        attempts++
    ) {
        const start = readClock(ports.clock);
        const outcome = await leaveServices(scope, isResumed ? { hasRebooted } : {});
        if (outcome === "rebooted") return false;
        if (outcome === "failed") failures++;
        await withdrawAgain(scope);
        if (runsMember(scope)) await requireQuorumWithout(scope);
        if (!(await scope.confirmOut())) return false;
        if (ageOf(start, ports.clock) < DISCONNECTED_FOR.milliseconds) break;
    }
    const isAcknowledged = await ports.hosts.reboot(host.name);
    if (!isAcknowledged && (await hasNotRebootedYet(scope)) && (await scope.confirmOut())) {
        await ports.hosts.reboot(host.name).catch((error: unknown) => {
            // Ignore an SSH error, because the host may be shutting down by now.
            if (!(error instanceof RemoteError)) throw error;
        });
    }
    return true;
}

/**
 * Whether the host still has its boot ID from before the reboot, and so may need the request; false if it is
 * unreachable.
 */
async function hasNotRebootedYet(scope: HostScope): Promise<boolean> {
    const before = scope.notes.read(BOOT_ID_NOTE);
    if (before === undefined) return true;
    const seen = await readBootIdWithRetries(scope).catch((error: unknown): BootIdResult => ({
        unreachable: errorLine(error),
    }));
    return "bootId" in seen && seen.bootId === before;
}

async function noteBootId(scope: HostScope): Promise<string> {
    const seen = await readBootIdWithRetries(scope);
    if ("unreachable" in seen) {
        const why = `${scope.host.name} did not report its boot ID within ${BOOT_ID_TIMEOUT} (${seen.unreachable})`;
        throw new Error(`${why}, so no reboot was requested; fix this, then run \`quorate resume\``);
    }
    // Never reboot the machine that runs quorate. Plans skip it, but a resumed plan may come from an older version or
    // another machine.
    if (isOwnMachine(seen.bootId))
        throw new Error(
            `${scope.host.name} was not rebooted: ${ownMachineAdvice(scope.host.name)}, after \`quorate abort\` here`,
        );
    if (isNode(scope.host)) await verifyNode(scope, seen.bootId);
    await scope.notes.write(BOOT_ID_NOTE, seen.bootId);
    return seen.bootId;
}

/**
 * Waits until the node reports the same boot ID as the machine that SSH reaches. With a wrong SSH destination, quorate
 * would reboot a machine that was not drained.
 * @throws DeadlineError
 */
function verifyNode(scope: HostScope, bootId: string): Promise<void> {
    const { host, ports } = scope;
    return awaitNonePending(scope, {
        what: `node ${host.name} to report the boot ID of the machine that SSH reaches, so no reboot was requested`,
        deadline: VERIFY_NODE_TIMEOUT,
        async missing() {
            const reported = (await ports.nodes.node(host.name))?.bootId;
            if (reported === bootId) return [];
            return [
                `the machine has ${bootId}, and the node ${reported || "none"}; check its SSH destination and its kubelet`,
            ];
        },
    });
}

/**
 * Takes the host out of rotation and moves etcd's leadership again. A load balancer that was reloaded has lost the
 * server's state (TRAPS 20), and leadership may have returned while the API server stopped (TRAPS 3).
 */
export async function withdrawAgain(scope: HostScope): Promise<void> {
    const { host, ports } = scope;
    if (leavesIngressRotation(scope)) await ports.balancers.setIngress(host.name, "maint");
    if (apiBehindBalancers(scope)) await ports.balancers.setApi(host.name, "drain");
    if (runsMember(scope)) await ensureNotLeader(scope);
}

/** Waits until the host responds with another boot ID. */
export async function awaitNewBoot(scope: HostScope, before: string): Promise<void> {
    const { ports, settings, progress } = scope;
    let last: BootIdResult = { bootId: before };
    let lastAt = 0;
    // Firewalls rate-limit SSH connections, so connect rarely until the node reports a new boot ID.
    const observe = async (): Promise<BootIdResult> => {
        const hasJustFailed = "unreachable" in last && ports.clock.monotonic() - lastAt < DIAL_PAUSE.milliseconds;
        if (hasJustFailed && (await nodeBootId(scope)) === before) return last;
        last = await readBootId(scope, POLL_TIMEOUT);
        lastAt = ports.clock.monotonic();
        return last;
    };
    const hasRebooted = (seen: BootIdResult): boolean => "bootId" in seen && seen.bootId !== before;
    const result = await untilOrLast({
        deadline: settings.deadlines.boot,
        interval: INTERVAL,
        clock: ports.clock,
        observe,
        satisfied: hasRebooted,
        describe: (seen) => ("bootId" in seen ? "it responds, but has not rebooted yet" : seen.unreachable),
        report: (line) => progress.report(line),
    });
    if (!hasRebooted(result)) throw new Error(timeoutMessage(scope, result, before));
}

/** What the host's kubelet has last reported; undefined without a node, or without the API. */
async function nodeBootId({ host, ports, outages }: HostScope): Promise<string | undefined> {
    if (!isNode(host) || outages?.some(stopsApi)) return undefined;
    return (await ports.nodes.node(host.name).catch(() => undefined))?.bootId;
}

/** Retries until the host responds or BOOT_ID_TIMEOUT has passed. @throws HostKeyError */
async function readBootIdWithRetries(scope: HostScope): Promise<BootIdResult> {
    const { clock } = scope.ports;
    const end = clock.monotonic() + BOOT_ID_TIMEOUT.milliseconds;
    for (;;) {
        const seen = await readBootId(scope);
        if ("bootId" in seen || clock.monotonic() + INTERVAL.milliseconds > end) return seen;
        await clock.pause(INTERVAL.milliseconds);
    }
}

/** @throws HostKeyError if another machine responds, which waiting cannot fix */
async function readBootId({ host, ports }: HostScope, timeout?: Duration): Promise<BootIdResult> {
    try {
        return { bootId: await ports.hosts.bootId(host.name, timeout) };
    } catch (error) {
        if (error instanceof HostKeyError) throw error;
        return { unreachable: errorLine(error) };
    }
}

function timeoutMessage(scope: HostScope, last: BootIdResult, before: string): string {
    const [host, deadline] = [scope.host.name, scope.settings.deadlines.boot];
    // A run never power-cycles a host itself, because it may only be slow to boot. It suggests `quorate repair`, which
    // needs the API.
    const canRepair = scope.host.power !== undefined && !scope.outages?.some(stopsApi);
    const start = canRepair ? `start it, or power-cycle it with \`quorate repair ${host}\`` : "start it";
    if ("bootId" in last) {
        return (
            `${host} still has boot ID ${before}, ${deadline} after the reboot was requested; expected a new ` +
            "one; check `journalctl -b` and `systemctl list-jobs` on the host, reboot it manually, then run " +
            "`quorate resume`"
        );
    }
    return (
        `${host} did not come back: no response with a new boot ID within ${deadline} of the reboot ` +
        `(${last.unreachable}); check its console, ${start}, then run \`quorate resume\``
    );
}

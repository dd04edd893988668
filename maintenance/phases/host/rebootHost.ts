import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import { type HostScope, STILL_TRUE } from "../hostScope";
import { HostKeyError, RemoteError } from "../../adapters/ssh/remote";
import { ageOf, readClock } from "../../base/clockReading";
import { errorLine } from "../../base/errorLine";
import { isOwnMachine, ownMachineAdvice } from "../../base/machineName";
import type { Phase } from "../../base/phase";
import { DeadlineError, until } from "../../base/until";
import { RebootInhibitedError } from "../../cluster/hosts";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { leaveServices, orReconnect } from "../pods/leaveServices";
import { apiBehindBalancers, leavesIngressRotation } from "../traffic/behindBalancers";
import { runsMember, seeLeaderElsewhere } from "../etcd/moveLeaderAway";

/** The boot id before the reboot, in the notes. From then on the reboot may have been ordered. */
export const BOOT_ID_NOTE = "boot-id";
const INTERVAL = Duration.milliseconds(250);
/** While a host boots, a query that hangs is sent again. */
const POLL_TIMEOUT = Duration.seconds(2);
/** One question may go wrong. */
const ANSWER = Duration.seconds(10);
/** For an API server to respond, while one that hangs is given up on. */
const VERIFICATION = Duration.seconds(25);
/** Short, because the last health gate ages meanwhile. */
const INHIBITORS = Duration.seconds(60);

/** What a host said of itself; an error when it did not answer. */
type Seen = { readonly bootId: string } | { readonly silent: string };

/** Reboots the host. The proof is a new boot id, not an answer on its SSH port (TRAPS 42, F53). */
export const rebootHost: Phase<HostScope> = {
    name: "reboot",
    purpose: "change",
    title: ({ host, notes }) =>
        `${notes.read(BOOT_ID_NOTE) === undefined ? "reboot" : "finish the reboot of"} ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.boot,
    pending: isStillToReboot,

    async run(scope) {
        const noted = scope.notes.read(BOOT_ID_NOTE);
        const before = noted ?? (await noteBootId(scope));
        const isDue = (await scope.confirmOut()) && (noted === undefined || (await isStillToReboot(scope)));
        const isTold = isDue && (await orReconnect(scope, () => orderWhenUninhibited(scope, noted !== undefined)));
        if (!isTold && noted === undefined) throw new Error(untold(scope.host.name));
        await awaitNewBoot(scope, before);
    },
};

/** @returns whether an order was sent @throws DeadlineError naming the inhibitors */
async function orderWhenUninhibited(scope: HostScope, isResumed: boolean): Promise<boolean> {
    const result = await until<boolean | RebootInhibitedError>({
        what: `the inhibitor locks on ${scope.host.name} to be released (see systemd-inhibit --list)`,
        deadline: INHIBITORS,
        clock: scope.ports.clock,
        observe: () =>
            order(scope, isResumed).catch((error: unknown) => {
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
 * An order without an answer may have met a connection that was dead already: a host that is still there gets it once more.
 * @param isResumed an earlier order may be about to take effect
 * @returns whether one was sent
 */
async function order(scope: HostScope, isResumed: boolean): Promise<boolean> {
    const { host, ports, notes } = scope;
    let isNewBoot = false;
    const hasRebooted = async (): Promise<boolean> =>
        (isNewBoot = (await ports.hosts.bootId(host.name)) !== notes.read(BOOT_ID_NOTE));
    await leaveServices(scope, isResumed ? { hasRebooted } : {});
    if (isNewBoot) return false;
    const left = readClock(ports.clock);
    await stayAway(scope);
    if (!(await scope.confirmOut())) return false;
    // After a suspension, the host has reconnected kubelet.
    if (ageOf(left, ports.clock) > STILL_TRUE.milliseconds) await leaveServices(scope);
    const isAnswered = await ports.hosts.reboot(host.name);
    if (!isAnswered && (await isStillToReboot(scope)) && (await scope.confirmOut())) {
        await ports.hosts.reboot(host.name).catch((error: unknown) => {
            // It may be going down by now.
            if (!(error instanceof RemoteError)) throw error;
        });
    }
    return true;
}

/** Whether the host is still in the boot of before its reboot, so that it may have to be told; false when nobody can say. */
async function isStillToReboot(scope: HostScope): Promise<boolean> {
    const before = scope.notes.read(BOOT_ID_NOTE);
    if (before === undefined) return true;
    const seen = await answer(scope).catch((error: unknown): Seen => ({ silent: errorLine(error) }));
    return "bootId" in seen && seen.bootId === before;
}

async function noteBootId(scope: HostScope): Promise<string> {
    const seen = await answer(scope);
    if ("silent" in seen) throw new Error(unasked(scope.host.name, seen.silent));
    // Plans leave it out, but a resumed plan may come from an older version or another machine.
    if (isOwnMachine(seen.bootId))
        throw new Error(
            `${scope.host.name} was not rebooted: ${ownMachineAdvice(scope.host.name)}, after \`quorate abort\` here`,
        );
    if (isNode(scope.host)) await verifyNode(scope, seen.bootId);
    await scope.notes.write(BOOT_ID_NOTE, seen.bootId);
    return seen.bootId;
}

/** A wrong SSH destination would reboot a machine that was not drained. @throws DeadlineError */
function verifyNode(scope: HostScope, bootId: string): Promise<void> {
    const { host, ports } = scope;
    return awaitNothingLeft(scope, {
        what: `node ${host.name} to report the boot ID of the machine that SSH reaches, so no reboot was requested`,
        deadline: VERIFICATION,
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
 * A balancer that was reloaded since has forgotten that it must not send anything to the host (TRAPS 20), and etcd's leadership
 * may have come back while the API server stopped (TRAPS 3).
 */
export async function stayAway(scope: HostScope): Promise<void> {
    const { host, ports } = scope;
    if (leavesIngressRotation(scope)) await ports.balancers.setIngress(host.name, "maint");
    if (apiBehindBalancers(scope)) await ports.balancers.setApi(host.name, "drain");
    if (runsMember(scope)) await seeLeaderElsewhere(scope);
}

async function awaitNewBoot(scope: HostScope, before: string): Promise<void> {
    const { host, ports, settings, progress } = scope;
    let last: Seen = { bootId: before };
    try {
        await until({
            what: `${host.name} to respond with a new boot ID`,
            deadline: settings.deadlines.boot,
            interval: INTERVAL,
            clock: ports.clock,
            observe: async () => (last = await look(scope, POLL_TIMEOUT)),
            satisfied: (seen) => "bootId" in seen && seen.bootId !== before,
            describe: (seen) => ("bootId" in seen ? "it responds, but has not rebooted yet" : seen.silent),
            report: (line) => progress.report(line),
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        throw new Error(explain(host.name, last, before, settings.deadlines.boot));
    }
}

/** Asks until it answers or a short time is over. @throws HostKeyError as `look` */
async function answer(scope: HostScope): Promise<Seen> {
    const { clock } = scope.ports;
    const end = clock.monotonic() + ANSWER.milliseconds;
    for (;;) {
        const seen = await look(scope);
        if ("bootId" in seen || clock.monotonic() + INTERVAL.milliseconds > end) return seen;
        await clock.pause(INTERVAL.milliseconds);
    }
}

/** @throws HostKeyError when another host answers, which no waiting mends */
async function look({ host, ports }: HostScope, timeout?: Duration): Promise<Seen> {
    try {
        return { bootId: await ports.hosts.bootId(host.name, timeout) };
    } catch (error) {
        if (error instanceof HostKeyError) throw error;
        return { silent: errorLine(error) };
    }
}

function unasked(host: string, why: string): string {
    return (
        `${host} did not report its boot ID within ${ANSWER} (${why}), so no reboot was requested; fix this, ` +
        "then run `quorate resume`"
    );
}

function untold(host: string): string {
    return (
        `no reboot of ${host} was requested: this run was suspended, and the host has not confirmed its boot ID ` +
        "since; run `quorate resume`"
    );
}

function explain(host: string, last: Seen, before: string, deadline: Duration): string {
    if ("bootId" in last) {
        return (
            `${host} still has boot ID ${before}, ${deadline} after the reboot was requested; expected a new ` +
            "one; check `journalctl -b` and `systemctl list-jobs` on the host, reboot it manually, then run " +
            "`quorate resume`"
        );
    }
    return (
        `${host} did not come back: no response with a new boot ID within ${deadline} of the reboot ` +
        `(${last.silent}); check its console, start it, then run \`quorate resume\``
    );
}

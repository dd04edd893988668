import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import type { Clock } from "../../base/clock";
import type { Fence } from "../../ports/drains";
import { isVerified, PowerError } from "../../ports/power";
import type { HostScope } from "../../phases/hostScope";
import { retryUntilAccepted } from "../../phases/waits";
import { readFence, recordFence } from "../../rolling/drainRecord";

/** A wait times out up to one poll before its deadline. */
const LAST_POLL = Duration.seconds(1);

/**
 * Removes a fenced host's taint, and only then powers it on.
 * @returns a description of its power state; undefined for a host that is drained but not fenced
 */
export async function liftFence(scope: HostScope): Promise<string | undefined> {
    const { host, ports, progress, settings } = scope;
    const fence = await readFence(scope);
    if (fence === undefined) return undefined;
    await recordFence(scope, { ...fence, stage: "starting", startedAt: ports.clock.now().toISOString() });
    const wait = { what: "the out-of-service taint to be removed", deadline: settings.deadlines.ready };
    if (isNode(host)) await retryUntilAccepted(scope, wait, () => ports.nodes.setOutOfService(host.name, false));
    const obstacle = await turnOn(scope, fence);
    if (obstacle === "") return "its power is on";
    progress.warn(`turn it on by hand now, unless it is running: ${obstacle}`);
    return obstacle;
}

/** Whether a fenced host was turned on less than the boot timeout ago, or at an unknown time. */
export function mayBeBooting(fence: Fence | undefined, clock: Clock, bootTimeout: Duration): boolean {
    if (fence?.stage !== "starting") return false;
    if (fence.startedAt === undefined) return true;
    return clock.now().getTime() - Date.parse(fence.startedAt) + LAST_POLL.milliseconds < bootTimeout.milliseconds;
}

/** @throws if a fenced host still runs the boot whose pods were released, because it was suspended or partitioned */
export async function requireNewBoot(scope: HostScope): Promise<void> {
    const { host, ports } = scope;
    const before = (await readFence(scope))?.bootId;
    if (before === undefined || before !== (await ports.hosts.bootId(host.name))) return;
    const found = `${host.name} has not booted since its pods were released, so they may still run next to their replacements`;
    throw new Error(`${found}; run \`systemctl reboot\` on it now, and check the data of those pods`);
}

/** Powers the host on. Returns why that was not possible; empty on success. */
async function turnOn({ host, ports: { power } }: HostScope, { method, settingsHash }: Fence): Promise<string> {
    if (host.power === undefined) return "it has no power settings";
    try {
        // Wrong settings could power on another fenced host, whose node still has the out-of-service taint.
        const hash = await power.settingsHash(host.name);
        const hasTurnedOff = method === "agent" && (settingsHash ?? hash) === hash;
        if (!hasTurnedOff && !(await isVerified(power, await power.read(), host.name)))
            return "its power settings are not verified";
        await power.on(host.name);
        return "";
    } catch (error) {
        if (error instanceof PowerError) return error.message;
        throw error;
    }
}

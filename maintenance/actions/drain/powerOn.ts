import { isNode } from "../../../model/hosts";
import type { Fence } from "../../cluster/drains";
import { isVerified, PowerError } from "../../cluster/power";
import type { HostScope } from "../../phases/hostScope";
import { retryUntilAccepted } from "../../phases/retryUntilAccepted";
import { recordFence } from "../../rolling/drainRecord";

/**
 * Removes a fenced host's taint, and only then powers it on.
 * @returns a description of its power state; undefined for a host that is drained but not fenced
 */
export async function liftFence(scope: HostScope): Promise<string | undefined> {
    const { host, ports, progress, settings } = scope;
    const retry = (what: string, attempt: () => Promise<void>) =>
        retryUntilAccepted(scope, { what, deadline: settings.deadlines.ready }, attempt);
    let fence = undefined as Fence | undefined;
    await retry("the record of drained hosts", async () => {
        fence = (await ports.drains.read())[host.name]?.fence;
    });
    if (fence === undefined) return undefined;
    await recordFence(scope, { ...fence, stage: "starting" });
    if (isNode(host))
        await retry("the out-of-service taint to be removed", () => ports.nodes.setOutOfService(host.name, false));
    const obstacle = await turnOn(scope, fence);
    if (obstacle === "") return "its power is on";
    progress.warn(`turn it on by hand now, unless it is running: ${obstacle}`);
    return obstacle;
}

/** Powers the host on. Returns why that was not possible; empty on success. */
async function turnOn({ host, ports: { power } }: HostScope, { method }: Fence): Promise<string> {
    if (host.power === undefined) return "it has no power settings";
    try {
        // Wrong settings could power on another fenced host, whose node still has the out-of-service taint.
        if (method !== "agent" && !(await isVerified(power, await power.read(), host.name)))
            return "its power settings are not verified";
        await power.on(host.name);
        return "";
    } catch (error) {
        if (error instanceof PowerError) return error.message;
        throw error;
    }
}

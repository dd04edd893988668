import assert from "node:assert/strict";
import type { Context } from "mocha";
import { orSkip } from "./clusterLab";
import { HostsLab } from "./hostsLab";

/**
 * Starts a lab with one host. Call this in a `before`, and stop the lab after the tests. Skips them if no lab can run.
 */
export async function startedHost(context: Context, host: string, traits = ""): Promise<HostsLab> {
    await orSkip(context);
    const hosts = new HostsLab();
    await hosts.start();
    try {
        const { status, stderr } = await hosts.lab("power", host, "on", "--traits", traits);
        assert.equal(status, 0, stderr);
    } catch (error) {
        await hosts.stop();
        throw error;
    }
    return hosts;
}

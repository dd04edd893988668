import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { UnreachableError } from "../../adapters/ssh/remote";
import { withLockCheck } from "../../base/lockGuard";
import { unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { isAccepted, type LossFinding } from "../../drain/checks/losses";
import { hasAgent, lackingAfter, PARALLEL } from "./shared";
import type { ShutdownScope } from "./shutdownContext";

// Each host shuts itself down. `off` is never sent: it would cut a host's power before its disks are unmounted, and
// wrong settings may control another machine.

const OFF_TIMEOUT = Duration.parse("5m");
/** How long an inhibitor or a package installation may delay a host, unless there is a deadline. */
const INHIBITOR_TIMEOUT = Duration.seconds(60);
/** How long a fence agent may keep failing. */
const AGENT_TIMEOUT = Duration.seconds(30);

/** Shuts down the workers. */
export const powerOffWorkers: Phase<ShutdownScope> = {
    name: "power-off-workers",
    purpose: "change",
    title: () => "shut down the workers, and wait until they are off",
    shouldRun: ({ settings }) => settings.hosts.workers.length > 0,
    run: (scope) => powerOff(scope, "workers"),
};

/** Shuts down the other hosts at the same time, because one of them may be the SSH bastion. */
export const powerOffServers: Phase<ShutdownScope> = {
    name: "power-off-servers",
    purpose: "change",
    title: () => "shut down the other hosts, and wait until they are off",
    // These hosts store the lock, so it is verified only before the phase.
    run: (scope) =>
        withLockCheck(
            () => Promise.resolve(),
            async () => {
                const { settings } = scope;
                await powerOff(scope, "servers");
                for (const host of settings.hosts.own)
                    await shutDown(scope, host, true).catch((error: unknown) => {
                        settings.state.problems.push(`${host} may still be on: ${unlessLockLost(error)}`);
                    });
            },
        ),
};

/** Without kubelet, the host's pods keep their emptyDirs. A control plane's has stopped with its API server. */
async function shutDown({ inventory, ports, settings }: ShutdownScope, host: string, isForced: boolean): Promise<void> {
    const isOpen = (loss: LossFinding): boolean => loss.host === host && !isAccepted(loss, inventory);
    const isWorker = inventory.hosts.some(({ name, role }) => name === host && role === "worker");
    const stopsKubelet = isWorker && (settings.state.order?.losses.some(isOpen) ?? true);
    await ports.machines.powerOff(host, isForced, stopsKubelet);
}

async function powerOff(scope: ShutdownScope, group: "workers" | "servers"): Promise<void> {
    const { inventory, ports, settings } = scope;
    const { machines, clock } = ports;
    const { limit, record, state } = settings;
    const forcedAt = clock.monotonic() + (limit.total === undefined ? INHIBITOR_TIMEOUT.milliseconds : 0);
    const requested = new Set<string>();
    const doubts = new Map<string, string>();
    const failingSince = new Map<string, number>();
    const agents = pLimit(PARALLEL);
    const request = async (host: string): Promise<void> => {
        await shutDown(scope, host, clock.monotonic() >= forcedAt).catch((error: unknown) => {
            if (!(error instanceof UnreachableError)) throw error;
            // Its power may have failed, or only its network.
            if (!requested.has(host)) doubts.set(host, "it became unreachable before it was shut down");
        });
        requested.add(host);
    };
    const lacking = await lackingAfter(scope, limit.cap(group, OFF_TIMEOUT), settings.hosts[group], async (host) => {
        if (!requested.has(host)) await request(host);
        if (await machines.bootId(host).catch((error: unknown) => void unlessLockLost(error))) {
            if (clock.monotonic() >= forcedAt) await request(host).catch(unlessLockLost);
            return "it still responds";
        }
        if (!hasAgent(inventory, host, record)) return undefined;
        const status = await limit.within(group, () => agents(() => machines.status(host))).catch(unlessLockLost);
        if (status === "on") return "its fence agent reports that it is on";
        if (status === "off") {
            state.confirmed.add(host);
            doubts.delete(host);
            return undefined;
        }
        const why = `it has stopped responding, but its fence agent fails: ${status}`;
        const since = failingSince.getOrInsert(host, clock.monotonic());
        doubts.set(host, why);
        return clock.monotonic() - since < AGENT_TIMEOUT.milliseconds ? why : undefined;
    });
    state.problems.push(
        ...[...new Map([...doubts, ...lacking])].map(([host, why]) => `${host} may still be on: ${why}`),
    );
}

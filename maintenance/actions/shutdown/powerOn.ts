import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { hasApiServer } from "../../../model/inventory";
import { unlessLockLost } from "../../base/lockErrors";
import type { Phase } from "../../base/phase";
import { servingHosts } from "../../cluster/recoveryPorts";
import { remediesFor } from "../../distributions/distribution";
import { summary } from "../../phases/awaitNonePending";
import { noQuorumAdvice } from "../../phases/etcd/preflight";
import { hasAgent, lackingAfter, PARALLEL, startCommand } from "./shared";
import type { StartScope } from "./startContext";

/** A fence agent is called again after this time: its BMC may have been booting, or its host still shutting down. */
const AGENT_INTERVAL = Duration.seconds(20);

/** Returns the function that turns a host on unless it is up. It returns what the host lacks, like a check. */
function booting({
    inventory,
    ports: { machines, clock },
    settings,
    progress,
}: StartScope): (host: string) => Promise<string> {
    const agents = pLimit(PARALLEL);
    const dueAt = new Map<string, number>();
    const warned = new Set<string>();
    return async (host) => {
        const why = await machines.resume(host).then(() => "", unlessLockLost);
        if (why === "" || !hasAgent(inventory, host, settings.record) || clock.monotonic() < (dueAt.get(host) ?? 0))
            return why;
        await agents(() => machines.on(host)).catch((error: unknown) => {
            const failure = unlessLockLost(error);
            if (!warned.has(host)) progress.warn(`turn ${host} on by hand: ${failure}`);
            warned.add(host);
        });
        dueAt.set(host, clock.monotonic() + AGENT_INTERVAL.milliseconds);
        return why;
    };
}

/** Ends with the first API server that is ready. The second job waits for the other hosts. */
export const startServers: Phase<StartScope> = {
    name: "power-on-servers",
    purpose: "change",
    title: () => "turn on the load balancers, etcd hosts and control planes, and wait for etcd's quorum",
    async run(scope) {
        const { inventory, ports, settings, batch } = scope;
        const boot = booting(scope);
        let isServing = false;
        const lacking = await lackingAfter(
            scope,
            settings.bootTimeout.plus(settings.readyTimeout),
            batch,
            async (host) => {
                const why = await boot(host);
                if (isServing) return "";
                if (why !== "" || !hasApiServer(inventory, host)) return why;
                const unready = await ports.machines.unreadyApiServer(host);
                isServing ||= unready === "";
                return unready;
            },
        );
        settings.state.problems.push(...[...lacking].map(([host, why]) => `${host}: ${why}`));
    },
};

/** Fails with what the servers lack. */
export const requireApi: Phase<StartScope> = {
    name: "api-ready",
    purpose: "proof",
    title: () => "check that an API server is ready",
    async run({ inventory, ports, settings, batch }) {
        const started = { ...inventory, hosts: inventory.hosts.filter(({ name }) => batch.includes(name)) };
        if ((await servingHosts(started, ports.machines)).length > 0) return;
        const next = `${noQuorumAdvice(remediesFor(inventory))}; then run ${startCommand(settings.excluded)} again`;
        throw new Error(
            `no API server is ready (${summary(settings.state.problems)}); see \`quorate status\`; ${next}`,
        );
    },
};

/** A host that stays off does not stop the start. */
export const startHosts: Phase<StartScope> = {
    name: "power-on",
    purpose: "change",
    title: () => "turn on the other hosts, and wait until they respond",
    async run(scope) {
        const { bootTimeout, state } = scope.settings;
        for (const [host, why] of await lackingAfter(scope, bootTimeout, scope.batch, booting(scope))) {
            state.down.push(host);
            state.problems.push(`${host} has not come up within ${bootTimeout} (${why})`);
        }
    },
};

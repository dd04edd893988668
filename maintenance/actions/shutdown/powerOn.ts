import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { hasApiServer, hasMember, inventoryHosts } from "../../../model/inventory";
import { RefusedError, unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { servingHosts } from "../../ports/recoveryPorts";
import { remediesFor } from "../../ports/distributions/distribution";
import { firstLock, heldBy, isUnfinished } from "../../engine/lock/hostLock";
import { queryEach } from "../../base/concurrently";
import { summary } from "../../phases/waits";
import { noQuorumAdvice } from "../../phases/etcd/preflight";
import { hasAgent, lackingAfter, missingAfter, NAME_FENCED, PARALLEL, startCommand } from "./shared";
import type { StartScope } from "./startContext";

/** A fence agent is called again after this time: its BMC may have been booting, or its host still shutting down. */
const AGENT_INTERVAL = Duration.seconds(20);

/** Returns the function that turns a host on unless it is up. It returns what the host lacks, like a check. */
function booting({
    inventory,
    ports: { machines, clock },
    settings,
    progress,
}: StartScope): (host: string) => Promise<string | undefined> {
    const agents = pLimit(PARALLEL);
    const dueAt = new Map<string, number>();
    const warned = new Set<string>();
    return async (host) => {
        const why = await machines.resume(host).then(() => undefined, unlessLockLost);
        if (!why || !hasAgent(inventory, host, settings.record) || clock.monotonic() < (dueAt.get(host) ?? 0))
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

/**
 * Another machine may have started the cluster since this one shut it down, and only the hosts' locks show that. So one
 * host boots first. Its etcd member has no quorum alone, so nothing runs on it in case it has been fenced meanwhile.
 */
export const checkRecord: Phase<StartScope> = {
    name: "check-record",
    purpose: "change",
    title: () => "turn on one host, and check that the cluster has not run since the shutdown",
    shouldRun: ({ settings }) => settings.expectedLocks !== undefined,
    async run(scope) {
        const { inventory, ports, settings, batch } = scope;
        const { expectedLocks: expected = {}, record, bootTimeout } = settings;
        const hosts = batch.filter((host) => host in expected);
        const readLocks = async () =>
            [...(await ports.recovery.survey()).storedState].filter(([host]) => host in expected);
        const withAgent = hosts.filter((host) => hasAgent(inventory, host, record));
        const { answers: power } = await queryEach(withAgent, (host) => ports.machines.status(host));
        const inState = (state: string) => hosts.filter((host) => power[host] === state);
        const tried: string[] = [];
        let found = await readLocks();
        for (const host of new Set([...inState("on"), ...inState("off"), ...hosts])) {
            if (found.length > 0) break;
            tried.push(host);
            await lackingAfter(scope, bootTimeout, [host], booting(scope));
            found = await readLocks();
        }
        if (found.length === 0) {
            const next = `if another host is their SSH bastion, turn that on first; to skip this check, ${NAME_FENCED}`;
            throw new RefusedError("start", [`none of ${hosts.join(", ")} has come up`], next);
        }
        if (found.every(([host, { claim }]) => claim?.id === expected[host])) return;
        const seen = ["the cluster has run since this machine shut it down, so hosts may have been fenced"];
        for (const host of tried.filter((each) => power[each] === "off"))
            seen.push(
                await ports.machines.powerOff(host, true).then(() => `${host} is shut down again`, unlessLockLost),
            );
        if (record) ports.record.write({ ...record, outOfService: undefined });
        throw new RefusedError("start", seen, NAME_FENCED);
    },
};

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
                if (isServing) return undefined;
                if (why !== undefined || !hasApiServer(inventory, host)) return why;
                const unready = await ports.machines.unreadyApiServer(host);
                isServing ||= unready === undefined;
                return unready;
            },
        );
        settings.state.problems.push(...[...lacking].map(([host, why]) => `${host}: ${why}`));
    },
};

/** Fails with what the servers lack. An API server that was ready can stall while the other control planes start. */
export const requireApi: Phase<StartScope> = {
    name: "api-ready",
    purpose: "proof",
    title: () => "check that an API server is ready",
    async run(scope) {
        const { inventory, ports, settings, batch } = scope;
        const { problems } = settings.state;
        const started = { ...inventory, hosts: inventory.hosts.filter(({ name }) => batch.includes(name)) };
        // With problems, the previous phase has already waited until its deadline.
        const missing = await missingAfter(scope, settings.readyTimeout.times(problems.length > 0 ? 0 : 1), async () =>
            (await servingHosts(started, ports.machines)).length > 0 ? [] : ["the API was up, and is down again"],
        );
        if (missing.length === 0) return;
        const lock = firstLock(await ports.recovery.survey());
        if (lock && isUnfinished(lock)) throw heldBy(lock);
        const next = `${noQuorumAdvice(remediesFor(inventory))}; then run ${startCommand(settings.excluded)} again`;
        throw new Error(
            `no API server is ready (${summary(problems.length > 0 ? problems : missing)}); see \`quorate status\`; ${next}`,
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

/** Follows the other hosts, because the API may depend on such a server until they are up. */
export const shutDownFenced: Phase<StartScope> = {
    name: "power-off",
    purpose: "change",
    title: ({ settings }) =>
        `shut down ${settings.mistaken?.join(", ")} again, which another machine has fenced or drained`,
    shouldRun: ({ settings }) => Boolean(settings.mistaken?.length),
    async run(scope) {
        const { ports, settings } = scope;
        const { inventory } = settings.running();
        const starting = await missingAfter(scope, settings.readyTimeout, async () => {
            const serving = await servingHosts(inventory, ports.machines);
            return inventoryHosts(inventory, "control-plane").flatMap(({ name }) =>
                serving.includes(name) ? [] : `${name} is not ready`,
            );
        });
        const doubts = [...starting, ...settings.state.down.filter((host) => hasMember(scope.inventory, host))];
        // Without it, etcd could lose its quorum.
        if (doubts.length > 0)
            return void settings.state.problems.push(
                `${settings.mistaken?.join(", ")} stays on, although it is out of service`,
            );
        const failed = await lackingAfter(scope, settings.bootTimeout, settings.mistaken ?? [], (host) =>
            ports.machines.powerOff(host, true).then(() => undefined),
        );
        settings.state.problems.push(
            ...[...failed].map(([host, why]) => `${host} is on, although it is out of service: ${why}`),
        );
    },
};

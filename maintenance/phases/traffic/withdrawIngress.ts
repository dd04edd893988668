import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { errorLine } from "../../base/errors";
import { AGE_LIMIT_ADVICE } from "../../adapters/loadBalancers/connectionAge";
import { END_CONNECTIONS_DEADLINE } from "../../adapters/loadBalancers/haproxy/haproxy";
import { awaitNonePending, ifTimedOut } from "../waits";
import { awaitLocalIngress } from "./awaitLocalIngress";
import { leavesIngressRotation } from "./behindBalancers";
import { type EntryPoint, withdrawOrDefer } from "./entryPoint";
import { verifyIngress } from "./restoreTraffic";

/** The host's servers in the load balancers' ingress backends. */
export const ingressRotation: EntryPoint = {
    note: "ingress-deferred",

    async dependents({ host, ports }) {
        const unshared = (await ports.balancers.observe()).flatMap(({ servers }) => {
            const enabled = servers.filter((each) => each.purpose === "ingress" && each.administrative === "ready");
            const others = enabled.filter((each) => each.host !== host.name && each.up);
            return enabled
                .filter((each) => each.host === host.name && !others.some(({ backend }) => backend === each.backend))
                .map(({ backend }) => backend);
        });
        if (unshared.length === 0) return [];
        return (await ports.services.movableIngress())
            .filter(({ backend }) => unshared.includes(backend))
            .map(({ backend, pods }) => ({
                name: `backend ${backend}`,
                pods: pods.filter(({ ready }) => ready).map(({ uid }) => uid),
            }));
    },

    async withdraw(scope) {
        const { host, ports, settings } = scope;
        await ports.balancers.setIngress(host.name, "maint");
        await awaitNonePending(scope, {
            what: `the sessions of ${host.name} to close`,
            deadline: settings.deadlines.sessions,
            missing: () => sessions(scope),
        }).catch(ifTimedOut(() => closeBetweenRequests(scope)));
    },
};

/**
 * Takes the host out of the ingress backends on every load balancer, and waits for its connections to close. After the
 * deadline, idle connections are closed, and the others end with the reboot (TRAPS 21). A host that has all pods of the
 * ingress controller stays in rotation until the drain has moved one.
 *
 * The rollback verifies the ingress before it returns the host to rotation: its pods may have been stopped with the API
 * server, and load balancers count a server that leaves `maint` as up (TRAPS 63).
 */
export const withdrawIngress: Phase<HostScope> = {
    name: "withdraw-ingress",
    purpose: "traffic",
    title: ({ host }) => `take ${host.name} out of ingress rotation`,
    shouldRun: leavesIngressRotation,
    deadline: ({ settings }) => settings.deadlines.sessions.plus(END_CONNECTIONS_DEADLINE),

    run: (scope) => withdrawOrDefer(scope, ingressRotation),

    async undo(scope) {
        const { host, ports, progress } = scope;
        await awaitLocalIngress(scope);
        await verifyIngress
            .run(scope)
            .catch(ifTimedOut(({ message }) => progress.warn(`${message}; returning it to ingress rotation anyway`)));
        await ports.balancers.setIngress(host.name, "ready");
    },
};

/** Only after the wait: a busy connection has no safe moment, so its ingress controller must close it. */
async function closeBetweenRequests(scope: HostScope): Promise<void> {
    const { host, ports, progress, action } = scope;
    progress.report("closing idle ingress connections");
    const warn = (error: unknown): void => progress.warn(`idle connections stay open: ${errorLine(error)}`);
    await ports.balancers.endIngressConnections(host.name).catch(warn);
    const left = await sessions(scope).catch((error: unknown) => [errorLine(error)]);
    if (left.length === 0) return;
    const open = `${host.name} still has ${left.join(", ")}`;
    progress.warn(`${open}; the ${action.noun} will close them; ${AGE_LIMIT_ADVICE}`);
}

async function sessions({ host, ports }: HostScope): Promise<string[]> {
    const servers = await ports.balancers.ingressServers(host.name);
    const busy = servers.filter((server) => server.sessions > 0);
    return busy.map((server) => `${server.sessions} sessions in ${server.backend} on ${server.balancer}`);
}

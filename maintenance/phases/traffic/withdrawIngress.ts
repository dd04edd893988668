import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { awaitLocalIngress } from "./awaitLocalIngress";
import { leavesIngressRotation } from "./behindBalancers";
import { type EntryPoint, withdrawOrDefer } from "./entryPoint";
import { proveIngress } from "./proveIngress";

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
        const { host, ports, settings, progress, action } = scope;
        await ports.balancers.setIngress(host.name, "maint");
        try {
            await awaitNothingLeft(scope, {
                what: `the sessions of ${host.name} to close`,
                deadline: settings.deadlines.sessions,
                missing: () => sessions(scope),
            });
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            progress.warn(`${error.message}; the ${action.noun} will close them`);
        }
    },
};

/**
 * Takes the host out of the balancers' ingress backends, on every balancer, and waits for the requests it still answers. What
 * lives longer than the deadline ends with the reboot (TRAPS 21). Without a reboot users come back when the ingress answers:
 * its pods may have been ended together with the API server, and balancers count a server that leaves maint as up (TRAPS 63).
 * A host that has all pods of the ingress controller stays in rotation until the drain has moved one.
 */
export const withdrawIngress: Phase<HostScope> = {
    name: "withdraw-ingress",
    purpose: "traffic",
    title: ({ host }) => `take ${host.name} out of ingress rotation`,
    shouldRun: leavesIngressRotation,
    deadline: ({ settings }) => settings.deadlines.sessions,

    run: (scope) => withdrawOrDefer(scope, ingressRotation),

    async undo(scope) {
        const { host, ports, progress } = scope;
        await awaitLocalIngress(scope);
        try {
            await proveIngress.run(scope);
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            progress.warn(`${error.message}; returning it to ingress rotation anyway`);
        }
        await ports.balancers.setIngress(host.name, "ready");
    },
};

async function sessions({ host, ports }: HostScope): Promise<string[]> {
    const servers = await ports.balancers.ingressServers(host.name);
    const busy = servers.filter((server) => server.sessions > 0);
    return busy.map((server) => `${server.sessions} sessions in ${server.backend} on ${server.balancer}`);
}

import type { HostContext, HostScope } from "../hostScope";
import type { Failures, Phase } from "../../base/phase";
import { failuresOf, verify } from "../verify";
import { withdrawDrained } from "./withdrawDrained";

/** Whether the host runs a load balancer of the cluster, whatever its role. */
export function runsBalancer({ host, inventory }: HostContext): boolean {
    return inventory.loadBalancers.some((balancer) => balancer.host === host.name);
}

/** Waits until the load balancer could serve all traffic again, if it received the VIP now. */
export const awaitBalancer: Phase<HostScope> = {
    name: "balancer-back",
    purpose: "proof",
    title: ({ host }) => `wait for load balancer ${host.name}`,
    shouldRun: runsBalancer,
    deadline: ({ settings }) => settings.deadlines.ready,
    async run(scope) {
        await verify(scope, `load balancer ${scope.host.name} to serve`, () => unserved(scope));
        await withdrawDrained(scope);
    },
    trial: async (context) => (runsBalancer(context) ? unserved(context) : {}),
};

async function unserved({ host, ports, settings }: HostContext): Promise<Failures> {
    return failuresOf(await ports.balancers.unserved(host.name, settings.baseline?.downServers));
}

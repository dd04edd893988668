import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { withdrawDrained } from "./withdrawDrained";

/** Whether the host runs a load balancer of the cluster, by itself or beside other things. */
export function runsBalancer({ host, inventory }: HostScope): boolean {
    return inventory.loadBalancers.some((balancer) => balancer.host === host.name);
}

/** The load balancer could serve everything again, should it get the virtual address this moment. */
export const balancerBack: Phase<HostScope> = {
    name: "balancer-back",
    purpose: "proof",
    title: ({ host }) => `wait for load balancer ${host.name}`,
    shouldRun: runsBalancer,
    deadline: ({ settings }) => settings.deadlines.ready,
    async run(scope) {
        await awaitNothingLeft(scope, {
            what: `load balancer ${scope.host.name} to serve`,
            deadline: scope.settings.deadlines.ready,
            missing: () => scope.ports.balancers.unserved(scope.host.name, scope.settings.baseline?.downServers),
        });
        await withdrawDrained(scope);
    },
};

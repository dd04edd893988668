import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { isAmong } from "../../cluster/downServers";
import { hasNoReadyPod } from "../../cluster/services";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { awaitLocalIngress } from "./awaitLocalIngress";
import { behindBalancers } from "./behindBalancers";
import { proveIngress } from "./proveIngress";

/**
 * Returns the host to the ingress backends, and waits until every load balancer uses it, if it has an ingress controller. It follows
 * the uncordon, because only then can a Deployment's pod return to the node and be verified.
 */
export const restoreIngress: Phase<HostScope> = {
    name: "restore-ingress",
    purpose: "traffic",
    title: ({ host }) => `return ${host.name} to ingress rotation`,
    shouldRun: behindBalancers,
    deadline: ({ settings }) => settings.deadlines.ready,

    async run(scope) {
        const { host, ports, settings, progress } = scope;
        const movable = await awaitLocalIngress(scope);
        const idle = movable.filter(({ backend }) => hasNoReadyPod(movable, { backend, host: host.name }));
        for (const { backend } of idle) progress.report(`${host.name} has no pod of backend ${backend} to verify`);
        if (idle.length < movable.length) await proveIngress.run(scope);
        await ports.balancers.setIngress(host.name, "ready");
        await awaitNothingLeft(scope, {
            what: `every load balancer to send requests to ${host.name}`,
            deadline: settings.deadlines.ready,
            missing: async () => {
                const servers = await ports.balancers.ingressServers(host.name);
                return servers
                    .filter(
                        (server) =>
                            !(
                                server.up ||
                                hasNoReadyPod(movable, server) ||
                                isAmong(settings.baseline?.downServers, server)
                            ) || server.administrative !== "ready",
                    )
                    .map(({ backend, balancer }) => `${backend}/${host.name} is not up on ${balancer}`);
            },
        });
    },
};

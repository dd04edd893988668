import type { HostContext, HostScope } from "../hostScope";
import type { Failures, Phase } from "../../base/phase";
import { isAmong, notUpText } from "../../ports/downServers";
import { hasNoReadyPod, type MovableIngress } from "../../ports/services";
import { failuresOf, verify } from "../verify";
import { awaitLocalIngress } from "./awaitLocalIngress";
import { behindBalancers } from "./behindBalancers";
import { verifyIngress } from "./verifyIngress";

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
        const { host, ports, progress } = scope;
        const movable = await awaitLocalIngress(scope);
        const idle = movable.filter(({ backend }) => hasNoReadyPod(movable, { backend, host: host.name }));
        for (const { backend } of idle) progress.report(`${host.name} has no pod of backend ${backend} to verify`);
        if (idle.length < movable.length) await verifyIngress.run(scope);
        await ports.balancers.setIngress(host.name, "ready");
        await verify(scope, `every load balancer to send requests to ${host.name}`, () =>
            unusedServers(scope, movable),
        );
    },

    async trial(context) {
        if (!behindBalancers(context)) return {};
        const unused = await unusedServers(context, []);
        return Object.keys(unused).length === 0
            ? {}
            : unusedServers(context, await context.ports.services.movableIngress());
    },
};

async function unusedServers(
    { host, ports, settings }: HostContext,
    movable: readonly MovableIngress[],
): Promise<Failures> {
    const unused = (await ports.balancers.ingressServers(host.name)).filter(
        (server) =>
            server.administrative !== "ready" ||
            !(server.up || hasNoReadyPod(movable, server) || isAmong(settings.baseline?.downServers, server)),
    );
    return failuresOf(unused.map(notUpText));
}

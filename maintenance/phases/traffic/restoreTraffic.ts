import type { Failures, Phase } from "../../base/phase";
import { isAmong, notUpText } from "../../ports/balancers";
import type { CheckResult } from "../../ports/hosts";
import { hasNoReadyPod, type MovableIngress } from "../../ports/services";
import type { HostContext, HostScope } from "../hostScope";
import { awaitCheck, checkFailures, failuresOf, verify } from "../verify";
import { awaitLocalIngress } from "./awaitLocalIngress";
import { apiBehindBalancers, behindBalancers } from "./behindBalancers";

const CHECK = "ingress";

/** Verifies this host's ingress with many consecutive real requests, before it gets users' traffic again (TRAPS 63). */
export const verifyIngress: Phase<HostScope> = {
    name: "ingress-proof",
    purpose: "proof",
    title: ({ host }) => `verify ingress through ${host.name}`,
    shouldRun: behindBalancers,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitCheck(scope, CHECK, `successful responses through the ingress of ${scope.host.name}`, () =>
            ingressCheck(scope),
        ),
    trial: async (context) => (behindBalancers(context) ? checkFailures(CHECK, () => ingressCheck(context)) : {}),
};

function ingressCheck({ host, ports, settings }: HostContext): Promise<CheckResult> {
    return ports.hosts.ingressCheck(host.name, settings.baseline?.downServers);
}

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

/**
 * Returns the host to API rotation. An earlier phase has verified that the load balancers see its API server as ready.
 */
export const restoreApi: Phase<HostScope> = {
    name: "restore-api",
    purpose: "traffic",
    title: ({ host }) => `return ${host.name} to API rotation`,
    shouldRun: apiBehindBalancers,
    run: ({ host, ports }) => ports.balancers.setApi(host.name, "ready"),
};

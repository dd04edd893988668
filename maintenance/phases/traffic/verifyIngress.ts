import type { HostContext, HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import type { CheckResult } from "../../ports/hosts";
import { awaitCheck, checkFailures } from "../verify";
import { behindBalancers } from "./behindBalancers";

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

import type { HostContext, HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import type { Proof } from "../../cluster/hosts";
import { awaitProof, proofFailures } from "../verify";
import { behindBalancers } from "./behindBalancers";

const CHECK = "ingress";

/** Verifies this host's ingress with many consecutive real requests, before it gets users' traffic again (TRAPS 63). */
export const proveIngress: Phase<HostScope> = {
    name: "ingress-proof",
    purpose: "proof",
    title: ({ host }) => `verify ingress through ${host.name}`,
    shouldRun: behindBalancers,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitProof(scope, CHECK, `successful responses through the ingress of ${scope.host.name}`, () =>
            ingressProof(scope),
        ),
    trial: async (context) => (behindBalancers(context) ? proofFailures(CHECK, () => ingressProof(context)) : {}),
};

function ingressProof({ host, ports, settings }: HostContext): Promise<Proof> {
    return ports.hosts.ingressProof(host.name, settings.baseline?.downServers);
}

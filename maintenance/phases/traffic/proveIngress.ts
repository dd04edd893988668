import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitProof } from "../awaitProof";
import { behindBalancers } from "./behindBalancers";

/** Real requests through this very host's ingress are answered, many in a row, before users' are sent there (TRAPS 63). */
export const proveIngress: Phase<HostScope> = {
    name: "ingress-proof",
    purpose: "proof",
    title: ({ host }) => `verify ingress through ${host.name}`,
    shouldRun: behindBalancers,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitProof(scope, `successful responses through the ingress of ${scope.host.name}`, () =>
            scope.ports.hosts.ingressProof(scope.host.name, scope.settings.baseline?.downServers),
        ),
};

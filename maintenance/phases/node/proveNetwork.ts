import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitProof } from "../awaitProof";

/** Pods of other nodes and the cluster's DNS answer the host, several times in a row (TRAPS 63, 64). */
export const proveNetwork: Phase<HostScope> = {
    name: "network-proof",
    purpose: "proof",
    title: ({ host }) => `verify pod network connectivity from ${host.name} to other nodes`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitProof(scope, `the pod network of ${scope.host.name}`, () =>
            scope.ports.hosts.podNetworkProof(scope.host.name),
        ),
};

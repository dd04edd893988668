import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";
import { leaveServices } from "../pods/leaveServices";

/** A running kubelet could register the deleted node again. The pods that are left stop with the reset. */
export const stopKubelet: Phase<HostScope> = {
    name: "stop-kubelet",
    purpose: "change",
    title: ({ host }) => `stop the kubelet of ${host.name}`,
    async run(scope) {
        await scope.ports.hosts.stopKubelet(scope.host.name);
        await leaveServices(scope, { isKubeletStopped: true });
    },
};

export const deleteNode: Phase<HostScope> = {
    name: "delete-node",
    purpose: "change",
    title: ({ host }) => `delete node ${host.name}`,
    run: ({ host, ports }) => ports.nodes.remove(host.name),
};

/** Removes everything that quorate has installed on the host. */
export const reset: Phase<HostScope> = {
    name: "reset",
    purpose: "change",
    title: ({ host }) => `reset ${host.name}`,
    run: ({ host, ports }) => ports.hosts.reset(host.name),
};

import type { Phase } from "../../base/phase";
import { ensureNotLeader } from "../etcd/moveLeaderAway";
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

/**
 * Removes the host's etcd member. It first transfers leadership again, because an election since the drain may have
 * returned it.
 */
export const removeMember: Phase<HostScope> = {
    name: "remove-member",
    purpose: "control-plane",
    title: ({ host }) => `remove the etcd member of ${host.name}`,

    async run(scope) {
        await ensureNotLeader(scope);
        await scope.confirmOut();
        await scope.ports.etcd.removeMember(scope.host.name);
    },
};

/**
 * Removes a load balancer from the others' VRRP peers. This waits until it is reset: without their advertisements, it
 * would have claimed the VIP.
 */
export const forgetBalancer: Phase<HostScope> = {
    name: "forget-balancer",
    purpose: "traffic",
    title: ({ host }) => `remove ${host.name} from the other load balancers' peers`,
    run: ({ host, ports }) => ports.virtualAddress.forget(host.name),
};

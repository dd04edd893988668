import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitNonePending } from "../awaitNonePending";

/**
 * Waits until the node is Ready with the host's current boot ID. Ready alone may be stale from before the reboot (TRAPS
 * 42).
 */
export const nodeReady: Phase<HostScope> = {
    name: "node-ready",
    purpose: "proof",
    title: ({ host }) => `wait for node ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.ready,

    async run(scope) {
        const { host, ports, settings } = scope;
        let bootId: string | undefined;
        await awaitNonePending(scope, {
            what: `node ${host.name} to be ready`,
            deadline: settings.deadlines.ready,
            missing: async () => {
                bootId ??= await ports.hosts.bootId(host.name);
                const node = await ports.nodes.node(host.name);
                if (node === undefined) return [`there is no node ${host.name}`];
                if (node.bootId !== bootId) return [`kubelet of ${host.name} has not reported since the boot`];
                return node.ready ? [] : [`${host.name} is not ready: ${node.notReadyReason}`];
            },
        });
    },
};

import { sendsText, sendsUnknownText, hostTexts, sentValues } from "../graph/commands";
import { connectionTimeout, nodeGracePeriod } from "../graph/controlPlane";
import { finding } from "./finding";
import { stackRule } from "./rule";

/** Compares the controller manager's grace period with the time that kubelets need to reconnect (TRAPS 22). */
export const nodePatience = stackRule({
    name: "node-patience",
    wants: "The node monitor grace period is longer than a kubelet keeps a dead connection to the API server.",
    why:
        "Otherwise healthy nodes are marked as failed when a load balancer or an API server disappears, and all " +
        "their pods are removed from their Services.",
    source: { title: "kubernetes #121793", url: "https://github.com/kubernetes/kubernetes/issues/121793" },
    advice: "Raise --node-monitor-grace-period, or shorten HTTP2_READ_IDLE_TIMEOUT_SECONDS and HTTP2_PING_TIMEOUT_SECONDS in the environment of every kubelet.",
    level: "advisory",
    severity: "medium",
    concerns: sendsText,
    reads: sentValues,
    check: (resources) => {
        const held = connectionTimeout(resources.flatMap(hostTexts), resources.some(sendsUnknownText));
        if (held === undefined) return [];
        return resources.flatMap((resource) => {
            const short = hostTexts(resource)
                .map(nodeGracePeriod)
                .find((grace) => grace !== undefined && !grace.isLongerThan(held));
            if (short === undefined) return [];
            const message =
                `node-monitor-grace-period is ${short}; kubelets keep a dead connection for ` +
                `${held}. Write more than ${held}, or shorten that timeout`;
            return finding(resource, message);
        });
    },
});

import { sendsText, sendsUnknownText, hostOf, sentValues } from "../graph/commands";
import { apiBackends } from "../graph/haproxy";
import { finding } from "./finding";
import { stackRule } from "./rule";

/**
 * Reports nothing if the stack has no load balancer, because it may be external, or if another host gets an unknown
 * text, which may configure the second. Node-local load balancers do not count.
 */
export const twoLoadBalancers = stackRule({
    name: "two-load-balancers",
    wants: "The API servers are behind at least two load balancers.",
    why: "A single load balancer is a single point of failure: while it is down, every worker becomes NotReady.",
    source: {
        title: "kubeadm: load balancing considerations",
        url: "https://github.com/kubernetes/kubeadm/blob/main/docs/ha-considerations.md",
    },
    advice: "Add a second host with the same HAProxy configuration, and keepalived to move the virtual IP between them.",
    level: "mandatory",
    severity: "high",
    settings: { minimum: { default: 2, minimum: 1, means: "load balancers" } },
    concerns: sendsText,
    reads: sentValues,
    check: (resources, { minimum }) => {
        const sources = apiBackends(resources)
            .filter(({ local }) => !local)
            .map(({ source }) => source.resource);
        const hosts = new Set(sources.map(hostOf));
        const [first] = sources;
        const possible = new Set([...hosts, ...resources.filter(sendsUnknownText).map(hostOf)]);
        if (first === undefined || possible.size >= minimum) return [];
        const message =
            `puts the API servers behind HAProxy on ${hosts.size} host${hosts.size === 1 ? "" : "s"}; ` +
            `expected ${minimum} or more. Add a second host with the same configuration`;
        return [finding(first, message)];
    },
});

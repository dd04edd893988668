import { openLoadBalancers, type LoadBalancers } from "../haproxy/loadBalancer";
import type { Remote } from "../../adapters/ssh/remote";
import { poundServers } from "./poundServers";

/** Load-balancer hosts of every kind: the servers of HAProxy, and those of a Pound beside it. */
export function openAllBalancers(remote: Remote): LoadBalancers {
    const haproxy = openLoadBalancers(remote);
    return {
        ...haproxy,
        async servers(balancer) {
            const { host, pound } = balancer;
            const own = pound === undefined ? [] : poundServers(remote, host, pound);
            return (await Promise.all([haproxy.servers(balancer), own])).flat();
        },
    };
}

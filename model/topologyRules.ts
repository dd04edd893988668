import type { ClusterConfig } from "./clusterFields";
import { type ConfigProblem, problem, problemIf } from "./configError";
import { balancerHosts, etcdHosts, hostsWithRole } from "./hosts";

/**
 * etcd needs an odd number of voting members. An even number adds a member that can fail, but tolerates no more
 * failures (etcd FAQ).
 */
export function oddVoters(config: ClusterConfig): ConfigProblem[] {
    const invalid = (message: string) => [problem("hosts", message)];
    const controlPlanes = hostsWithRole(config, "control-plane").length;
    if (controlPlanes === 0) return invalid("no host has role control-plane; write 3 of them");
    const voters = etcdHosts(config).length;
    const them = config.etcd.topology === "external" ? "hosts with role etcd" : "control planes";
    if (voters === 0) return invalid("no host has role etcd, and etcd.topology is external; write 3 of them");
    if (voters < 3 && config.etcd.topology === "external")
        return invalid(`${voters} ${them} cannot tolerate a failure; write 3, 5 or 7`);
    if (voters > 7) return invalid(`${voters} ${them}; etcd gets slower beyond 7, write 3, 5 or 7`);
    if (voters % 2 === 1) return [];
    return invalid(
        `${voters} ${them} make an even etcd cluster, which tolerates no more failures than ` +
            `${voters - 1}; write ${voters - 1} or ${voters + 1}`,
    );
}

/** Reports hosts whose role is unused in the configured topology. */
export function rolesInUse({ hosts, etcd, endpoint }: ClusterConfig): ConfigProblem[] {
    return hosts.flatMap(({ name, role }, index) => {
        const unused = (why: string) => [problem(`hosts[${index}].role`, `${name} has role ${role}, but ${why}`)];
        if (role === "etcd" && etcd.topology === "stacked")
            return unused("etcd runs on the control planes; set etcd.topology: external");
        if (role !== "load-balancer" || endpoint.kind !== "haproxy" || endpoint.placement === "own-hosts") return [];
        return unused("the load balancers run on the control planes; set endpoint.placement: own-hosts");
    });
}

export function twoLoadBalancers(config: ClusterConfig): ConfigProblem[] {
    const { endpoint } = config;
    const balancers = balancerHosts(config).length;
    if (endpoint.kind === "external") {
        if (endpoint.placement === "control-planes")
            return [
                problem("endpoint.placement", "control-planes, but endpoint.kind is external; write haproxy there"),
            ];
        if (balancers === 0) return [];
        return [problem("endpoint.kind", `external, but ${balancers} hosts have role load-balancer; write haproxy`)];
    }
    if (balancers >= 2) return [];
    if (balancers === 1 && endpoint.allowSingleLoadBalancer) return [];
    const found =
        balancers === 0
            ? "no host has role load-balancer; add two"
            : "one load balancer is a single point of failure; add a second one";
    return [problem("hosts", `${found}, or set endpoint.allowSingleLoadBalancer: true if this is intended`)];
}

/** Pound needs dedicated hosts: its sockets and certificates assume that nothing else runs there. */
export function placementOfPound({ endpoint: { kind, placement } }: ClusterConfig): ConfigProblem[] {
    return problemIf(
        kind === "pound" && placement !== "own-hosts",
        "endpoint.placement",
        `${placement}, but Pound runs on hosts with role load-balancer; write own-hosts, or endpoint.kind: haproxy`,
    );
}

/**
 * Pound cannot send the PROXY protocol. It forwards only `http` ports; HAProxy on the same host forwards the `tcp`
 * ports.
 */
export function proxyProtocolOfPound({ endpoint: { kind, ingress } }: ClusterConfig): ConfigProblem[] {
    const message = "Pound cannot send the PROXY protocol; remove it and read X-Forwarded-For, or write protocol: tcp";
    return ingress.flatMap(({ protocol, proxyProtocol }, index) =>
        kind === "pound" && protocol === "http" && proxyProtocol === true
            ? [problem(`endpoint.ingress[${index}].proxyProtocol`, message)]
            : [],
    );
}

export function hookOfOwnBalancer({ endpoint: { kind, balancerHook } }: ClusterConfig): ConfigProblem[] {
    return problemIf(
        kind !== "external" && balancerHook !== undefined,
        "endpoint.balancerHook",
        `${balancerHook}, but quorate manages these load balancers itself; remove it, or set ` +
            "endpoint.kind: external",
    );
}

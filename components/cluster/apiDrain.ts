import type * as pulumi from "@pulumi/pulumi";
import { balancerHosts, type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { configurationHash } from "../../steps/controlPlane/controlPlaneScripts";
import { apiBackend } from "../../steps/loadBalancer/haproxyConfig";
import { quorateCommand, reachable } from "../command/quorateCommand";
import type { UpGuardArgs } from "./upGuard";

/**
 * Runs before a control plane's `member` step, and drains its API server if that step will restart it. It is a separate
 * resource because a control plane cannot log in to the load balancers. It is omitted unless the cluster has managed
 * load balancers and a second API server.
 */
export function apiDrain(
    host: HostConfig,
    { config, cluster, access, turn }: UpGuardArgs,
    options: pulumi.CustomResourceOptions,
): pulumi.Resource[] {
    if (balancerHosts(config).length === 0 || hostsWithRole(config, "control-plane").length === 1) return [];
    const request = (): object => ({
        purpose: "drain-api",
        host: reachable(host, access),
        loadBalancers: balancerHosts(config).map((balancer) => reachable(balancer, access)),
        backend: apiBackend(config).name,
        port: config.endpoint.port,
        configuration: configurationHash(config, host),
        // Never read. A new value reruns the drain when a failed `pulumi up` is repeated.
        turn,
    });
    return [quorateCommand(`${host.name}-api-drain`, { on: "create", request, hosts: [], cluster, access }, options)];
}

import type * as pulumi from "@pulumi/pulumi";
import { type HostConfig, nodeHosts } from "../../model/clusterConfig";
import { nodesInService } from "../../model/hosts";
import {
    renderEndLocalBalancer,
    renderFormerProxyServer,
    renderKubeletServer,
    renderLocalBalancer,
    renderProxyServer,
} from "../../steps/localBalancer/localBalancerScripts";
import { hostCommand } from "../command/hostCommand";
import { oneAtATime } from "./oneAtATime";
import type { HaClusterArgs } from "./settings/clusterArgs";

/** Pulumi resources by node name. */
type Steps = ReadonlyMap<string, pulumi.Resource>;

/** The resources that tear down the whole cluster, and that remove each host (by host name). */
export interface Departures {
    readonly whole: pulumi.Resource;
    readonly hosts: Steps;
}

export interface LocalBalancersArgs extends HaClusterArgs {
    /** Every step on a host of the running cluster depends on this resource. */
    readonly admitted: pulumi.Resource;
    readonly departures: Departures;
}

/**
 * The node-local load balancers, if `endpoint.localBalancer` is set. Each one starts before any client is pointed at
 * it, and is removed only after no client uses it.
 */
export class LocalBalancers {
    private readonly nodes: readonly HostConfig[];
    private readonly removals: readonly pulumi.Resource[];

    constructor(
        private readonly name: string,
        private readonly args: LocalBalancersArgs,
        private readonly options: pulumi.CustomResourceOptions,
    ) {
        this.nodes = args.config.endpoint.localBalancer ? nodesInService(args.config) : [];
        this.removals = this.nodes.length === 0 ? [] : [this.prepareRemovals()];
    }

    /**
     * Installs the load balancer on new nodes before they join, because kube-proxy connects to it at startup. Returns
     * the step that each node's join must wait for.
     * @param runtimes each node's container runtime step
     */
    ofNewHosts(runtimes: Steps): Steps {
        const newNodes = this.nodes.filter(({ name }) => this.args.joining.has(name));
        const balancers = newNodes.map((host): [string, pulumi.Resource] => {
            const runtime = runtimes.get(host.name);
            return [host.name, this.balancer(host, runtime === undefined ? [] : [runtime])];
        });
        return new Map([...runtimes, ...balancers]);
    }

    /**
     * Installs or updates the load balancer on existing nodes, one at a time, after new control planes have joined.
     * @param members the last step of each control plane
     */
    ofOthers(members: readonly pulumi.Resource[]): readonly pulumi.Resource[] {
        return oneAtATime(this.running(), (host, previous) =>
            this.balancer(host, previous.length === 0 ? [this.args.admitted, ...members] : previous),
        );
    }

    /**
     * Points kube-proxy and the kubelets at the node-local load balancers. Running kubelets restart one at a time.
     * Returns all of these steps.
     * @param serving the last step of each control plane, and the result of `ofOthers`
     * @param joined done after every node has joined; a single resource, because each kubelet's step lists it in the
     * state
     */
    dialled(serving: readonly pulumi.Resource[], joined: pulumi.Resource): readonly pulumi.Resource[] {
        const { config, access, first, joining } = this.args;
        if (this.nodes.length === 0) return [];
        const proxies = hostCommand(
            `${this.name}-proxy-server`,
            { host: first, access, script: () => renderProxyServer(config) },
            { ...this.options, dependsOn: [...serving] },
        );
        const configureKubelet = (host: HostConfig, before: readonly pulumi.Resource[]) =>
            hostCommand(
                `${host.name}-kubelet-server`,
                { host, access, script: () => renderKubeletServer(config) },
                { ...this.options, dependsOn: [joined, proxies, ...before] },
            );
        const newNodes = this.nodes.filter((host) => joining.has(host.name)).map((host) => configureKubelet(host, []));
        return [proxies, ...newNodes, ...oneAtATime(this.running(), configureKubelet)];
    }

    /**
     * Creates the resources that uninstall the node-local load balancers when Pulumi deletes them: kube-proxy is
     * pointed back at the endpoint, then the nodes remove their load balancers one at a time. Creating them runs
     * nothing. They are created before any load balancer, so the next `pulumi up` has them even if this one fails.
     * Pulumi deletes in reverse order, so the resource that must be deleted last is created first. Hosts that are being
     * removed are skipped.
     */
    private prepareRemovals(): pulumi.Resource {
        const { config, access, first, departures } = this.args;
        // Includes workers that are out of service: dropping a worker's resource would run its delete step.
        const removals = oneAtATime(nodeHosts(config), (host, later) => {
            const deletedWith = departures.hosts.get(host.name) ?? departures.whole;
            return hostCommand(
                `${host.name}-local-balancer-end`,
                { host, access, script: () => renderEndLocalBalancer(config), on: "delete" },
                { ...this.options, dependsOn: later, deletedWith },
            );
        });
        return hostCommand(
            `${this.name}-proxy-server-end`,
            { host: first, access, script: () => renderFormerProxyServer(config), on: "delete" },
            { ...this.options, dependsOn: removals, deletedWith: departures.whole },
        );
    }

    private running(): readonly HostConfig[] {
        return this.nodes.filter(({ name }) => !this.args.joining.has(name));
    }

    private balancer(host: HostConfig, before: readonly pulumi.Resource[]): pulumi.Resource {
        const { config, access } = this.args;
        return hostCommand(
            `${host.name}-local-balancer`,
            { host, access, script: () => renderLocalBalancer(host, config) },
            { ...this.options, dependsOn: [...this.removals, ...before] },
        );
    }
}

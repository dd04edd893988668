import type * as pulumi from "@pulumi/pulumi";
import { type ClusterConfig, type HostConfig, nodeHosts } from "../../model/clusterConfig";
import { nodesInService } from "../../model/hosts";
import {
    renderEndLocalBalancer,
    renderFormerProxyServer,
    renderKubeletServer,
    renderLocalBalancer,
    renderProxyServer,
} from "../../steps/localBalancer/localBalancerScripts";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

/** By the node's name. */
type Steps = ReadonlyMap<string, pulumi.Resource>;

/** What happens when the whole cluster goes, and when a host does, by its name. */
export interface Departures {
    readonly whole: pulumi.Resource;
    readonly hosts: Steps;
}

export interface LocalBalancersArgs {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    /** The control plane that holds the cluster's identity. */
    readonly first: HostConfig;
    /** Names of the nodes that have still to join. */
    readonly joining: ReadonlySet<string>;
    /** Comes before everything that is done on hosts that serve. */
    readonly admitted: pulumi.Resource;
    readonly departures: Departures;
}

/**
 * A load balancer on every node for that node alone, where the configuration wants any. It serves before anybody is told to dial it,
 * and goes when nobody does.
 */
export class LocalBalancers {
    private readonly nodes: readonly HostConfig[];
    private readonly ends: readonly pulumi.Resource[];

    constructor(
        private readonly name: string,
        private readonly args: LocalBalancersArgs,
        private readonly options: pulumi.CustomResourceOptions,
    ) {
        this.nodes = args.config.endpoint.localBalancer ? nodesInService(args.config) : [];
        this.ends = this.nodes.length === 0 ? [] : [this.prepareEnds()];
    }

    /**
     * Gives nodes that have still to join theirs: kube-proxy dials it from its first moment on. Returns what each node is ready by then.
     * @param runtimes what it is ready by so far
     */
    ofNewcomers(runtimes: Steps): Steps {
        const newcomers = this.nodes.filter(({ name }) => this.args.joining.has(name));
        const own = newcomers.map((host): [string, pulumi.Resource] => {
            const runtime = runtimes.get(host.name);
            return [host.name, this.balancer(host, runtime === undefined ? [] : [runtime])];
        });
        return new Map([...runtimes, ...own]);
    }

    /**
     * Gives all other nodes theirs, one at a time. They hear of new control planes when these are there.
     * @param members every control plane, finished
     */
    ofOthers(members: readonly pulumi.Resource[]): readonly pulumi.Resource[] {
        return this.running().reduce<pulumi.Resource[]>((done, host) => {
            const before = done.length === 0 ? [this.args.admitted, ...members] : done.slice(-1);
            return [...done, this.balancer(host, before)];
        }, []);
    }

    /**
     * Tells kube-proxy and kubelets to dial them; kubelets that run already restart one after the other. Returns what all of that is
     * done by.
     * @param serving every control plane, finished, and what `ofOthers` returns
     * @param joined comes after every node has joined; a single resource, because each kubelet's step lists it in the state
     */
    dialled(serving: readonly pulumi.Resource[], joined: pulumi.Resource): readonly pulumi.Resource[] {
        const { config, access, first, joining } = this.args;
        if (this.nodes.length === 0) return [];
        const proxies = hostCommand(
            `${this.name}-proxy-server`,
            { host: first, access, script: () => renderProxyServer(config) },
            { ...this.options, dependsOn: [...serving] },
        );
        const tell = (host: HostConfig, before: readonly pulumi.Resource[]) =>
            hostCommand(
                `${host.name}-kubelet-server`,
                { host, access, script: () => renderKubeletServer(config) },
                { ...this.options, dependsOn: [joined, proxies, ...before] },
            );
        const newcomers = this.nodes.filter((host) => joining.has(host.name)).map((host) => tell(host, []));
        const inTurn = this.running().reduce<pulumi.Resource[]>(
            (told, host) => [...told, tell(host, told.slice(-1))],
            [],
        );
        return [proxies, ...newcomers, ...inTurn];
    }

    /**
     * What happens when nobody wants them any more: kube-proxy is told of the endpoint, then one node after the other lets go of its own.
     * Nothing happens now. It is there before any of them, so the next `up` knows of it, however this one ends. Whoever is deleted last
     * comes first. Nothing is done on a host that leaves.
     */
    private prepareEnds(): pulumi.Resource {
        const { config, access, first, departures } = this.args;
        // Also for workers that are out of service: without its resource, the step would run.
        const ends = nodeHosts(config).reduce<pulumi.Resource[]>((later, host) => {
            const deletedWith = departures.hosts.get(host.name) ?? departures.whole;
            const end = hostCommand(
                `${host.name}-local-balancer-end`,
                { host, access, script: () => renderEndLocalBalancer(config), on: "delete" },
                { ...this.options, dependsOn: later.slice(-1), deletedWith },
            );
            return [...later, end];
        }, []);
        return hostCommand(
            `${this.name}-proxy-server-end`,
            { host: first, access, script: () => renderFormerProxyServer(config), on: "delete" },
            { ...this.options, dependsOn: ends, deletedWith: departures.whole },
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
            { ...this.options, dependsOn: [...this.ends, ...before] },
        );
    }
}

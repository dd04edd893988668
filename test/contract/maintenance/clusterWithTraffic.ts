import { loadBalancedServices } from "../../../maintenance/adapters/kubernetes/loadBalancedServices";
import { movableIngress } from "../../../maintenance/adapters/kubernetes/movableIngress";
import { EXCLUSION_LABEL } from "../../../model/drainLabel";
import { sampleInventory } from "../../fakes/sampleCluster";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";
import { ClusterInUse, WORKERS } from "./clusterInUse";

export const NODE_PORT = 30080;
/** The delay until an HAProxy health check or a MetalLB speaker detects a change. */
const LAG_MS = 3000;

/** The sample cluster, with its ingress backend at a port of the workers. */
export function inventoryWithNodePort() {
    const inventory = sampleInventory();
    const hosts = inventory.hosts.map((host) => ({ ...host, ingress: host.role === "worker" }));
    const servers = hosts
        .filter(({ ingress }) => ingress)
        .map(({ name, address }) => ({ name, address, port: NODE_PORT }));
    const loadBalancers = inventory.loadBalancers.map((balancer) => ({
        ...balancer,
        backends: balancer.backends.map((each) => (each.purpose === "ingress" ? { ...each, servers } : each)),
    }));
    return { ...inventory, hosts, loadBalancers };
}

/**
 * A simulated cluster with the Service `edge`. Subclasses record in `failures` every event that would fail a client's
 * request.
 */
class ClusterWithService extends ClusterInUse {
    policy = "Local";
    failures = new Set();

    async start() {
        await super.start();
        const [{ api }, { inventory }] = [this.server, this.world];
        this.ports.services = {
            movableIngress: () => movableIngress(api, inventory),
            loadBalanced: () => loadBalancedServices(api),
        };
        return this;
    }

    deploy(nodes, more = {}, owner = "Deployment/edge") {
        return nodes.map((node, index) => this.add(owner, `edge-${index}`, node, more));
    }

    endpoints = () => this.pods.filter((pod) => pod.owner.endsWith("/edge") && this.isReady(pod));
    responds = (name) =>
        this.isUp(name) && this.endpoints().some(({ node }) => this.policy !== "Local" || node === name);

    answer(request) {
        this.sendRequests();
        const response = super.answer(request);
        this.sendRequests();
        return response;
    }

    service(type) {
        return {
            metadata: { namespace: "shop", name: "edge" },
            spec: {
                type,
                externalTrafficPolicy: this.policy,
                selector: { app: "edge" },
                ports: [{ nodePort: NODE_PORT }],
            },
            status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
        };
    }
}

/** HAProxy sends to the Service's NodePort on every worker. */
export class ClusterBehindNodePort extends ClusterWithService {
    world = idleWorld(inventoryWithNodePort());
    hasService = true;
    /** Nodes that the load balancers cannot reach. */
    firewalled = [];
    /** Hosts that were verified with a ready pod while they were out of rotation. */
    verified = new Set();
    checks = {};

    async start() {
        await super.start();
        const { observe, ingressServers, setIngress } = this.ports.balancers;
        const withHealthChecks = (servers) =>
            servers.map((each) => (each.purpose === "ingress" ? { ...each, ...healthOf(each.host) } : each));
        const healthOf = (host) => ({
            up: this.isChecked(host),
            lastCheck: this.responds(host) && !this.firewalled.includes(host) ? "L7OK" : "L4CON",
        });
        Object.assign(this.ports.balancers, {
            observe: async () =>
                (await observe()).map((view) => ({ ...view, servers: withHealthChecks(view.servers) })),
            ingressServers: async (host) => withHealthChecks(await ingressServers(host)),
            setIngress: async (host, state) => {
                if (this.stateOf(host) === "maint") this.checks[host] = { up: true, at: this.world.now };
                await setIngress(host, state);
                this.sendRequests();
            },
        });
        this.ports.hosts.ingressCheck = async (host) => {
            if (this.responds(host) && this.stateOf(host) !== "ready") this.verified.add(host);
            return { passed: true, seen: "" };
        };
        return this;
    }

    stateOf = (host) => this.world.ingress.get(`lb1/${host}`);

    isChecked(host) {
        const [up, last] = [this.responds(host) && !this.firewalled.includes(host), this.checks[host]];
        if (!last || last.up === up || this.world.now >= last.at + LAG_MS)
            this.checks[host] = { up, at: this.world.now };
        return this.stateOf(host) !== "maint" && this.checks[host].up;
    }

    sendRequests() {
        const used = WORKERS.filter((host) => this.isChecked(host) && this.stateOf(host) === "ready");
        if (used.length === 0) this.failures.add("no server is in rotation");
        for (const host of used) if (!this.responds(host)) this.failures.add(`${host} gets requests without a pod`);
    }

    objects(resource) {
        return resource === "services" && this.hasService ? [this.service("NodePort")] : super.objects(resource);
    }
}

/** MetalLB announces the Service from the first eligible worker. */
export class ClusterWithMetallb extends ClusterWithService {
    /** The nodes that the L2Advertisement selects. */
    advertised = WORKERS;
    ignoresLabel = false;
    speakers = WORKERS.map((node) => this.add("DaemonSet/speaker", `speaker-${node}`, node));

    isExcluded = (node) => EXCLUSION_LABEL in this.nodes[node].labels;

    sendRequests() {
        const elected = this.advertised
            .filter((node) => this.speakers.some((pod) => pod.node === node && this.isReady(pod)))
            .find((node) => this.responds(node) && (this.ignoresLabel || !this.isExcluded(node)));
        if (!this.announced || this.announced.node === elected || this.world.now >= this.announced.at + LAG_MS)
            this.announced = { node: elected, at: this.world.now };
        const { node } = this.announced;
        if (elected === undefined) this.failures.add("no node is eligible");
        else if (node !== undefined && !this.responds(node)) this.failures.add(`${node} announces, but cannot serve`);
    }

    objects(resource) {
        const { node } = this.announced;
        const status = {
            metadata: { namespace: "shop", ownerReferences: [{ uid: `speaker-${node}` }] },
            status: { node, serviceNamespace: "shop", serviceName: "edge" },
        };
        const nodeSelectors = this.advertised.map((name) => ({ matchLabels: { "kubernetes.io/hostname": name } }));
        const slice = {
            metadata: { namespace: "shop", name: "edge-1", labels: { "kubernetes.io/service-name": "edge" } },
            endpoints: this.endpoints().map(({ node: nodeName, uid, name }) => ({
                nodeName,
                addresses: ["192.0.2.1"],
                targetRef: { uid, name },
            })),
        };
        const own = {
            services: [this.service("LoadBalancer")],
            endpointslices: [slice],
            servicel2statuses: node === undefined ? [] : [status],
            l2advertisements: [{ metadata: {}, spec: { nodeSelectors } }],
        };
        return own[resource] ?? super.objects(resource);
    }
}

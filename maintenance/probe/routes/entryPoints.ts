import { isIP } from "node:net";
import type { V1Service, V1ServicePort } from "@kubernetes/client-node";
import { type ClusterInventory, inventoryNodes } from "../../../model/inventory";
import type { DeclaredRoute } from "../../adapters/proofs/ingressRoutes";
import { vipOf } from "../../adapters/loadBalancers/design";
import { qualifiedName } from "../../drain/objects/podView";
import type { RouteAddress } from "./routeChoice";

/** A port at which requests enter the cluster. */
export interface EntryPoint extends Pick<RouteAddress, "secure" | "addresses" | "port" | "hostHeader"> {
    /** The Service behind it, as `namespace/name`, if one is known. */
    readonly service?: string | undefined;
    /** Only the nodes with a pod of that Service respond. */
    readonly isLocal?: boolean;
}

/** A port of the load balancers, and the NodePorts to which it leads. */
interface Frontend extends EntryPoint {
    readonly backends: readonly { readonly nodePort: number; readonly hostHeader?: string | undefined }[];
}

/** When a node does not respond, a request is repeated at up to this many. */
const MAX_NODES = 12;
/** The names under which the common ingress controllers install their Services. */
const CONTROLLER = /ingress|traefik|envoy|contour|kong|haproxy|skipper/;
/** On the Service that a controller creates for a Gateway. */
const GATEWAY_LABEL = "gateway.networking.k8s.io/gateway-name";
/** Addresses of the operator's own machine or link, such as a cloud's metadata service, and multicast. */
const FOREIGN = /^(0\.|127\.|169\.254\.|2(2[4-9]|[3-5]\d)\.|::|0+:|fe[89ab].:|ff..:|fd00:ec2:)/i;
const WEB_PORTS = [80, 443];

/**
 * The cluster's own entry points: its load balancers, the addresses of its Services, and its nodes. A route's host name
 * is never resolved, because it may lead anywhere.
 */
export class EntryPoints {
    /** Control planes first, because they are never down together. */
    private readonly nodes: readonly string[];
    private readonly byAddress: ReadonlyMap<string, readonly { readonly service: V1Service }[]>;
    private readonly controllers: readonly V1Service[];
    private readonly frontends: readonly Frontend[];

    constructor(
        private readonly inventory: ClusterInventory,
        services: readonly V1Service[],
    ) {
        this.nodes = inventoryNodes(inventory)
            .toSorted((left, right) => Number(left.role === "worker") - Number(right.role === "worker"))
            .map(({ address }) => address);
        const exposed = services.flatMap((service) => this.addressesOf(service).map((ip) => ({ ip, service })));
        this.byAddress = Map.groupBy(exposed, ({ ip }) => ip);
        // A Service with this word in its name may also be an application, so it is tried as both.
        const gateways = services.filter(({ metadata }) => metadata?.name?.includes("gateway"));
        const controllers = new Set([...services.filter(isController), ...gateways]);
        this.controllers = [...controllers].filter((each) => nodePortsOf(each).length > 0).slice(0, 3);
        this.frontends = this.readFrontends().map((frontend) => {
            const service = services.find((each) =>
                frontend.backends.some(({ nodePort }) => nodePortsOf(each).includes(nodePort)),
            );
            return { ...frontend, service: service && qualifiedName(service) };
        });
    }

    /** Where a route of an Ingress or HTTPRoute may be served, the best first. */
    ofRoute({ addresses, isSecure }: DeclaredRoute): EntryPoint[] {
        const published = addresses.flatMap((ip) => this.byAddress.get(ip) ?? []).map(({ service }) => service);
        const isOnNodes = addresses.some((ip) => this.nodes.includes(ip)) && this.nodes.length <= MAX_NODES;
        const groups = [
            this.frontends,
            ...[...new Set([...published.slice(0, 2), ...this.controllers])].map((each) => this.atAddress(each)),
            isOnNodes ? WEB_PORTS.map((port) => ({ secure: port === 443, addresses: [...this.nodes], port })) : [],
            ...this.controllers.map((each) => this.atNodes(each)),
        ];
        const rank = ({ secure }: EntryPoint): number => Number(secure !== isSecure);
        return groups.flatMap((group: readonly EntryPoint[]) => group.toSorted((a, b) => rank(a) - rank(b)));
    }

    /** Where a Service of type LoadBalancer or NodePort serves HTTP by itself, the best first. */
    ofService(service: V1Service): EntryPoint[] {
        if (isController(service)) return [];
        const own = nodePortsOf(service);
        const frontends = this.frontends.flatMap(({ backends, ...entry }): EntryPoint[] => {
            const its = backends.filter(({ nodePort }) => own.includes(nodePort));
            const name = its.find(({ hostHeader }) => hostHeader !== undefined)?.hostHeader;
            // Without a host name, it is unknown by which rules a frontend chooses among several backends.
            if (its.length === 0 || (name === undefined && its.length < backends.length)) return [];
            return [{ ...entry, service: qualifiedName(service), hostHeader: name === "*" ? undefined : name }];
        });
        return [...frontends, ...this.atAddress(service), ...this.atNodes(service)];
    }

    private atAddress(service: V1Service): EntryPoint[] {
        const name = qualifiedName(service);
        return this.addressesOf(service)
            .slice(0, 1)
            .flatMap((ip) =>
                this.webPorts(service).map(({ secure, port }) => ({ secure, addresses: [ip], port, service: name })),
            );
    }

    private atNodes(service: V1Service): EntryPoint[] {
        // With this policy, only a node that has a pod responds, and pods move during a run.
        const isLocal = service.spec?.externalTrafficPolicy === "Local";
        if (isLocal && this.nodes.length > MAX_NODES) return [];
        const shared = { addresses: this.nodes.slice(0, MAX_NODES), service: qualifiedName(service), isLocal };
        return this.webPorts(service).flatMap(({ secure, nodePort: port }) =>
            port ? { ...shared, secure, port } : [],
        );
    }

    /** A host's own address is left out, because it goes down with that host. */
    private addressesOf({ spec, status }: V1Service): string[] {
        return (spec?.type === "LoadBalancer" ? (status?.loadBalancer?.ingress ?? []) : [])
            .map(({ ip = "" }) => ip)
            .filter((ip) => isIP(ip) !== 0 && !FOREIGN.test(ip) && !this.nodes.includes(ip));
    }

    /** Only ports that are declared to speak HTTP: any other may lead to anything, such as a database. */
    private webPorts({ spec }: V1Service): (V1ServicePort & { readonly secure: boolean })[] {
        const isBalanced = ({ nodePort }: V1ServicePort): boolean =>
            this.backends().some(({ protocol, servers }) => protocol === "http" && servers[0]?.port === nodePort);
        return (spec?.ports ?? [])
            .filter(({ protocol = "TCP" }) => protocol === "TCP")
            .flatMap((port) => {
                const name = port.appProtocol ?? port.name ?? "";
                const secure = /^(https|websecure)($|-)/.test(name) || port.port === 443;
                const isPlain = /^(http|web)($|-)/.test(name) || [80, 8080].includes(port.port) || isBalanced(port);
                return secure || isPlain ? [{ ...port, secure }] : [];
            })
            .slice(0, 2);
    }

    private backends() {
        const [balancer] = this.inventory.loadBalancers;
        return (balancer?.backends ?? []).filter(({ purpose, servers }) => purpose === "ingress" && servers.length > 0);
    }

    private readFrontends(): Frontend[] {
        const { endpoint, loadBalancers } = this.inventory;
        const addresses = [endpoint.address];
        // The configuration of an external load balancer is unknown.
        if (loadBalancers.length === 0 && vipOf(this.inventory) === undefined && !this.nodes.includes(endpoint.address))
            return WEB_PORTS.map((port) => ({ secure: port === 443, addresses, port, backends: [] }));
        return [...Map.groupBy(loadBalancers[0]?.frontends ?? [], ({ port }) => port)].flatMap(([port, frontends]) => {
            const backends = this.backends().filter(({ name }) => frontends.some(({ backend }) => backend === name));
            const [first] = backends.filter(({ unprobed }) => !unprobed || WEB_PORTS.includes(port));
            if (first === undefined) return [];
            const secure = port === 443 || (port !== 80 && first.protocol === "tcp");
            const leadsTo = backends.map(({ servers, hostHeader }) => ({
                nodePort: servers[0]?.port ?? 0,
                hostHeader,
            }));
            return [{ secure, addresses, port, backends: leadsTo }];
        });
    }
}

function isController({ metadata }: V1Service): boolean {
    return CONTROLLER.test(metadata?.name ?? "") || metadata?.labels?.[GATEWAY_LABEL] !== undefined;
}

function nodePortsOf({ spec }: V1Service): number[] {
    return (spec?.ports ?? []).flatMap(({ nodePort }) => nodePort ?? []);
}

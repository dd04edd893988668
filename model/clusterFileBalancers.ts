import { z } from "zod";
import { ConfigError } from "./configError";
import { layoutOf } from "./hostLayout";
import type { ClusterInventory, InventoryHost, InventoryLoadBalancer } from "./inventory";
import { storedHostHeader, storedName, storedPort, storedProgram, storedProxyName, storedUnit } from "./storedValues";

const backend = z.strictObject({
    name: storedProxyName.describe("The backend's name in the load balancer."),
    purpose: z.enum(["api", "ingress"]).describe("`api` or `ingress`."),
    ports: z.array(storedPort).default([]).describe("The ports on which the load balancer accepts its connections."),
    probe: z
        .enum(["http", "https"])
        .optional()
        .describe("`http` or `https`: how an ingress server is verified before it returns to rotation."),
    hostHeader: storedHostHeader
        .optional()
        .describe("If backends share a port, the host name that leads to this one, or `*` for the default backend."),
    servers: z.record(storedName, storedPort).describe("The port of each node's server, by the node's name."),
    addresses: z
        .record(storedName, z.array(z.union([z.ipv4(), z.ipv6()])))
        .optional()
        .describe("By node, the addresses of its servers. By default, the node's `address`."),
});

const haproxy = z.strictObject({
    hosts: z.array(storedName).min(1).describe("Names of the hosts that have this setup."),
    unit: storedUnit.optional().describe("HAProxy's systemd unit; omit it for a container."),
    keepalived: z
        .strictObject({
            unit: storedUnit.optional().describe("keepalived's systemd unit; omit it for a container."),
            advertIntervalMs: z.number().positive().describe("keepalived's `advert_int`, in milliseconds."),
        })
        .optional()
        .describe("Present if keepalived manages the endpoint's address."),
    bindsVirtualIp: z
        .boolean()
        .optional()
        .describe("True if HAProxy accepts no API connections on the host's own address."),
    backends: z.array(backend).describe("The backends whose servers are nodes."),
});

const kubeVip = z.strictObject({
    controlPlane: z.boolean().default(false).describe("kube-vip on the control planes holds the endpoint's address."),
    services: z.boolean().default(false).describe("kube-vip announces the addresses of LoadBalancer Services."),
});

const keepalived = z.strictObject({
    hosts: z.array(storedName).min(1).describe("Hosts with the same setup."),
    unit: storedUnit.optional().describe("keepalived's systemd unit; missing if it runs in a container."),
    advertIntervalMs: z.number().positive().describe("Milliseconds between two VRRP advertisements."),
    proxy: storedProxyName
        .optional()
        .describe("`ipvs`, or the program behind the VIP, such as `nginx`; missing if that is the host's API server."),
    proxyUnit: storedUnit.optional().describe("That program's systemd unit, if it has one."),
});

/**
 * The load balancers in a cluster file. It omits what an operator changes to close an availability gap, such as the admin socket:
 * each run reads that from the hosts.
 */
export const balancersSchema = z
    .strictObject({
        haproxy: z.array(haproxy).default([]).describe("HAProxy, with one entry for each distinct setup."),
        kubeVip: kubeVip.optional().describe("kube-vip in ARP mode. Each run reads its settings from the hosts."),
        balancerHook: storedProgram
            .optional()
            .describe(
                "An executable on the operator's machine that drains servers on an appliance. Excludes `haproxy`.",
            ),
        hookBackends: z
            .array(backend)
            .optional()
            .describe("What the hook controls. By default, the backend `k8s-api` with every control plane."),
        keepalived: z.array(keepalived).optional().describe("keepalived that manages the VIP without HAProxy."),
    })
    .refine(({ haproxy, keepalived = [] }) => keepalived.length === 0 || haproxy.length === 0, {
        error: "has both haproxy and keepalived; with HAProxy, keepalived belongs in its entry",
    })
    .refine(({ haproxy, balancerHook }) => balancerHook === undefined || haproxy.length === 0, {
        error: "has both haproxy and balancerHook; expected one of them",
    })
    .refine(({ balancerHook, hookBackends }) => hookBackends === undefined || balancerHook !== undefined, {
        error: "has hookBackends without balancerHook; expected both",
    });

/** See {@link balancersSchema}. */
export type FileBalancers = z.output<typeof balancersSchema>;
/** HAProxy on some hosts, in a cluster file. */
export type FileHaproxy = z.output<typeof haproxy>;
/** keepalived without HAProxy on some hosts, in a cluster file. */
export type FileKeepalived = z.output<typeof keepalived>;
/** A backend in a cluster file. */
export type FileBackend = z.output<typeof backend>;

/** What the load balancers of a cluster file contribute to its inventory. */
export interface BalancerInventory extends Pick<ClusterInventory, "loadBalancers" | "balancerHook" | "kubeVip"> {
    readonly endpoint: Pick<ClusterInventory["endpoint"], "kind" | "advertIntervalMs">;
    /** Names of the hosts with `ingress: true`. */
    readonly ingressHosts: readonly string[];
}

type Host = Pick<InventoryHost, "name" | "address" | "role" | "layout">;

/** keepalived's default. */
const ADVERT_INTERVAL_MS = 1000;
/** HAProxy's defaults: three failed checks, two seconds apart. */
const NOTICES_WITHIN_MS = 6000;

/**
 * Turns the load balancers of a cluster file into inventory fields.
 * @param hosts all hosts of the file
 * @throws ConfigError for a name that is not among them
 */
export function balancerInventory(balancers: FileBalancers, hosts: readonly Host[]): BalancerInventory {
    const { haproxy, keepalived = [], balancerHook: program, hookBackends = [apiBackend(hosts)] } = balancers;
    const backendsOf = (backends: readonly FileBackend[]) => backends.map((each) => inventoryBackend(each, hosts));
    const loadBalancers = haproxy.flatMap(({ hosts: names, unit, keepalived, bindsVirtualIp, backends }) =>
        names.map((name): InventoryLoadBalancer => ({
            kind: "hand-written",
            host: hostNamed(name, hosts).name,
            ...(unit !== undefined && { haproxyUnit: unit }),
            ...(keepalived?.unit !== undefined && { keepalivedUnit: keepalived.unit }),
            ...(bindsVirtualIp === true && { bindsVirtualIp }),
            frontends: backends.flatMap(({ name, ports }) => ports.map((port) => ({ name, port, backend: name }))),
            backends: backendsOf(backends),
        })),
    );
    const intervals = [...haproxy.map((each) => each.keepalived), ...keepalived].flatMap(
        (each) => each?.advertIntervalMs ?? [],
    );
    const ingress = (program === undefined ? haproxy.flatMap(({ backends }) => backends) : hookBackends).filter(
        ({ purpose }) => purpose === "ingress",
    );
    return {
        loadBalancers: [...loadBalancers, ...keepalived.flatMap((each) => keepalivedBalancers(each, hosts))],
        ...(balancers.kubeVip && { kubeVip: balancers.kubeVip }),
        ...(program !== undefined && { balancerHook: { program, backends: backendsOf(hookBackends) } }),
        endpoint: {
            kind: keepalived.length > 0 ? "keepalived" : intervals.length > 0 ? "haproxy" : "external",
            advertIntervalMs: intervals.length > 0 ? Math.max(...intervals) : ADVERT_INTERVAL_MS,
            ...(balancers.kubeVip?.controlPlane && { kind: "kube-vip" }),
        },
        ingressHosts: [...new Set(ingress.flatMap(({ servers }) => Object.keys(servers)))],
    };
}

function keepalivedBalancers(entry: FileKeepalived, hosts: readonly Host[]): InventoryLoadBalancer[] {
    const { unit: keepalivedUnit, proxy, proxyUnit } = entry;
    const shared = { kind: "keepalived", keepalivedUnit, proxy, proxyUnit } as const;
    return entry.hosts.map((name) => ({ ...shared, host: hostNamed(name, hosts).name, frontends: [], backends: [] }));
}

function apiBackend(hosts: readonly Host[]): FileBackend {
    const controlPlanes = hosts.filter(({ role }) => role === "control-plane");
    const servers = Object.fromEntries(controlPlanes.map((host) => [host.name, layoutOf(host).apiPort]));
    return { name: "k8s-api", purpose: "api", ports: [], servers };
}

function inventoryBackend(
    { name, purpose, probe, hostHeader, servers, addresses }: FileBackend,
    hosts: readonly Host[],
): InventoryLoadBalancer["backends"][number] {
    return {
        name,
        purpose,
        protocol: probe === "http" ? "http" : "tcp",
        ...(purpose === "ingress" && probe === undefined && { unprobed: true }),
        ...(hostHeader !== undefined && { hostHeader }),
        servers: Object.entries(servers).map(([name, port]) => {
            const { address } = hostNamed(name, hosts);
            const own = new Map(Object.entries(addresses ?? {})).get(name);
            // Prefer an IPv4 address other than loopback, because verifications connect to it from other hosts.
            return {
                name,
                address: own?.find((each) => !/^127\.0\.|:/.test(each)) ?? address,
                port,
                ...(own && { addresses: own }),
            };
        }),
        noticesWithinMs: NOTICES_WITHIN_MS,
    };
}

function hostNamed(name: string, hosts: readonly Host[]): Host {
    const found = hosts.find((host) => host.name === name);
    if (found !== undefined) return found;
    const message = `names ${name}, which is not among the hosts; correct it, or run \`quorate discover --save FILE\``;
    throw new ConfigError("cluster file", [{ path: "balancers", message }]);
}

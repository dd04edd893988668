import { z } from "zod";
import { Cidr } from "./address";
import { ROLES } from "./cluster/hosts";
import { storedPower } from "./cluster/power";
import { SECURITY_PRESETS } from "./cluster/security";
import { hostLayoutSchema } from "./hostLayout";
import { isNode } from "./hosts";
import { releaseSchema } from "./release";
import { storedResourceCheck } from "./resourceChecks";
import { parseStored, STORED_FORMATS } from "./storedFormat";
import {
    parses,
    storedAddress,
    storedDomain,
    storedEtcdUrl,
    storedHostHeader,
    storedHostKey,
    storedLabel,
    storedMachine,
    storedIp,
    storedName,
    storedPort,
    storedProgram,
    storedProxyName,
    storedText,
    storedUnit,
    storedUser,
} from "./storedValues";
import { Version } from "./version";

/**
 * Version of the inventory's shape. A reader refuses a newer one; a writer raises it when a field changes its meaning.
 */
export const INVENTORY_SCHEMA_VERSION = STORED_FORMATS.inventory.version;

/** The ConfigMap, and the key in it, where `pulumi up` stores the inventory in the cluster. */
export const INVENTORY_RECORD = { namespace: "kube-system", name: "quorate-inventory", key: "inventory" } as const;

const role = z.enum(ROLES);

const version = storedText("a version", (text) => parses(() => Version.parse(text)));
const cidr = storedText("an IPv4 network", (text) => parses(() => Cidr.parse(text)));
const socketPath = storedText("the path of a socket", (text) => /^(\/[\w.-]+)+$/.test(text));

const host = z.object({
    name: storedName,
    address: storedAddress,
    instanceId: storedText("an instance ID", (text) => /^[!-~]+$/.test(text)).optional(),
    role,
    /** Without its own `address`, SSH connects to the host's. Only another installer's hosts may lack the other keys. */
    ssh: z.object({ user: storedUser, port: storedPort, hostKey: storedHostKey, address: storedMachine }).partial(),
    zone: storedName.optional(),
    pool: storedName.optional(),
    /** True for hosts that run the ingress controller, and so are servers of the load balancers' ingress backends. */
    ingress: z.boolean(),
    /** Only for hosts that another installer has set up; read it with `layoutOf`. */
    layout: hostLayoutSchema.optional(),
    power: storedPower.optional(),
});

const server = z.object({
    name: storedName,
    address: storedAddress,
    port: storedPort,
    /** Every address at which a hand-written HAProxy reaches the node, unless that is only its node address. */
    addresses: z.array(z.union([z.ipv4(), z.ipv6()])).optional(),
});

/** Keys with a default were added later. Older inventories lack them, and must stay readable. */
const backend = z.object({
    name: storedProxyName,
    /**
     * An `api` server leaves rotation when `/readyz` fails. An `ingress` server is set to `maint` during maintenance.
     */
    purpose: z.enum(["api", "ingress"]),
    /**
     * `http`: the load balancers parse requests. `tcp`: they forward bytes unchanged, and the server terminates TLS.
     */
    protocol: z.enum(["http", "tcp"]).default("tcp"),
    /** Whether the servers expect a PROXY header. */
    proxyProtocol: z.boolean().optional(),
    /** Its servers may not speak plain HTTP or HTTPS, so the ingress verification skips them. */
    unprobed: z.boolean().optional(),
    /** If backends share a frontend, the host name that leads to this one, or `*` for the default backend. */
    hostHeader: storedHostHeader.optional(),
    servers: z.array(server),
    /**
     * Milliseconds until a server that fails its health checks is out of rotation. The default matches the default
     * checks.
     */
    noticesWithinMs: z.number().default(4000),
});

const balancerParts = {
    /** Name of the host in `hosts`. */
    host: storedName,
    frontends: z.array(z.object({ name: storedProxyName, port: storedPort, backend: storedProxyName })),
    backends: z.array(backend),
};

const loadBalancer = z.discriminatedUnion("kind", [
    z.object({ ...balancerParts, kind: z.literal("haproxy"), adminSocket: socketPath }),
    /** Pound forwards HTTP ingress; HAProxy on the same host forwards everything else. */
    z.object({ ...balancerParts, kind: z.literal("pound"), adminSocket: socketPath, controlSocket: socketPath }),
    /** HAProxy and keepalived that others have configured. Servers have their nodes' names here, whatever HAProxy calls them. */
    z.object({
        ...balancerParts,
        kind: z.literal("hand-written"),
        /** Each is missing for a program that does not run as a systemd unit. */
        haproxyUnit: storedUnit.optional(),
        keepalivedUnit: storedUnit.optional(),
        /** HAProxy does not accept API connections on the host's own address. */
        bindsVirtualIp: z.boolean().optional(),
    }),
    /** keepalived that others have configured, without HAProxy. It has no backends, because none can be drained. */
    z.object({
        ...balancerParts,
        kind: z.literal("keepalived"),
        keepalivedUnit: storedUnit.optional(),
        /** `ipvs`, or the program behind the VIP; missing if that is the host's API server. */
        proxy: storedProxyName.optional(),
        proxyUnit: storedUnit.optional(),
    }),
]);

const member = z.object({ name: storedName, host: storedName, clientUrl: storedEtcdUrl, peerUrl: storedEtcdUrl });

const schema = z.object({
    schemaVersion: z.literal(INVENTORY_SCHEMA_VERSION).default(INVENTORY_SCHEMA_VERSION),
    clusterName: storedLabel,
    /** The tool that created the cluster and owns its hosts' configuration; missing if that is quorate. */
    installer: z.enum(["kubeadm", "kubespray"]).optional(),
    /** As declared: hosts run other ones until `quorate upgrade` has activated them. */
    versions: z.object({ kubernetes: version, etcd: version, containerd: version }),
    /** The whole declared release; missing until a `pulumi up` has recorded on each host which one it runs. */
    release: releaseSchema.optional(),
    /** The versions of the optional add-ons, enabled or not. They are not part of a release. */
    addonVersions: z.object({ metricsServer: version, kubeNetworkPolicies: version }).optional(),
    /** Missing means `none`. */
    securityPreset: z.enum(SECURITY_PRESETS).optional(),
    /** The issuer of new service account tokens, then the other accepted ones; missing if there is only the default. */
    serviceAccountIssuers: z.array(storedText("an issuer", (text) => /^[!-~]+$/.test(text))).optional(),
    /** Whether every run may cause the outages that the declared hosts make unavoidable. */
    acceptDowntime: z.boolean().optional(),
    /** Whether `quorate drill` may inject faults. */
    allowDrills: z.boolean().optional(),
    /** As declared: what a drain or a host's removal may destroy, each as `namespace/name` with `*`. */
    disposable: z.array(z.string()).optional(),
    /** As declared, without the built-in checks. */
    healthChecks: z.array(storedResourceCheck).optional(),
    endpoint: z.object({
        kind: z.enum(["haproxy", "pound", "keepalived", "external", "kube-vip"]),
        address: storedAddress,
        /** The DNS name for external clients. Hosts always connect to `address`. */
        name: storedDomain.optional(),
        port: storedPort,
        /** Milliseconds between two VRRP advertisements of the load balancer that holds the VIP. */
        advertIntervalMs: z.number().default(500),
        /** The port of the node-local load balancer on 127.0.0.1; missing if the nodes have none. */
        localBalancerPort: storedPort.optional(),
    }),
    hosts: z.array(host),
    /** Names of the workers that are out of service. They stay in `hosts`; see {@link inService}. */
    outOfService: z.array(storedName).optional(),
    /** The bastion in front of every host, if there is one. */
    proxy: z.object({ host: storedMachine, port: storedPort, user: storedUser, hostKey: storedHostKey }).optional(),
    loadBalancers: z.array(loadBalancer),
    /**
     * For an external load balancer: the executable on the operator's machine that takes servers out of rotation, and
     * the backends that it controls.
     */
    balancerHook: z.object({ program: storedProgram, backends: z.array(backend) }).optional(),
    /** Only for another installer's cluster: which addresses kube-vip announces in ARP mode. */
    kubeVip: z.object({ controlPlane: z.boolean(), services: z.boolean() }).optional(),
    etcd: z.object({ topology: z.enum(["stacked", "external"]), members: z.array(member) }),
    network: z.object({
        pods: cidr,
        services: cidr,
        domain: storedDomain,
        mode: z.enum(["host-gw", "vxlan", "none"]),
        /** False if the cluster was created without kube-proxy. */
        kubeProxy: z.boolean().optional(),
        /** The cluster DNS Service in kube-system; missing for `kube-dns` at the Service network's tenth address. */
        dnsService: z.object({ name: storedName, address: storedIp }).optional(),
    }),
    /** Hash of the cluster CA's public key, in kubeadm's notation `sha256:...`; empty after an `up --target` without it. */
    caHash: storedText("a hash as in sha256:...", (text) => /^(sha256:[0-9a-f]+)?$/.test(text)),
    /**
     * The cluster ID, as in the hosts' ownership markers. A cluster from an earlier quorate has none until its hosts
     * have markers.
     */
    foundingId: storedText("a number in hex digits", (text) => /^[0-9a-f]+$/.test(text)).optional(),
    /**
     * A counter that increases whenever the stack fetches its kubeconfig again, because the certificate is about to
     * expire.
     */
    kubeconfigEdition: z.number().int().positive().optional(),
    /** Identifies the steps that the last successful `pulumi up` ran on load balancers and control planes. */
    turn: z.string().optional(),
    /** Identifies the last `pulumi up` that joined a control plane to the existing cluster. */
    joinAttempt: z.string().optional(),
    /**
     * The quorate version of the last successful `pulumi up`; missing for 0.1.0. Steps store the inventory without it.
     */
    appliedBy: version.optional(),
    /**
     * Milliseconds for which a node may be unreachable before it counts as failed; missing if Kubernetes' default
     * applies.
     */
    nodeGracePeriodMs: z.number().positive().optional(),
    /**
     * The age public keys of new snapshots; missing for a stack that 0.5.0 or earlier has applied. An empty list means
     * that the operator has declined snapshots.
     */
    snapshotRecipients: z.array(storedText("an age public key", (text) => /^age1[a-z0-9]+$/.test(text))).optional(),
    /** Only for another installer's cluster: its retention, unless that is the default. */
    snapshotKeep: z.record(z.enum(["last", "hourly", "daily", "weekly", "onDemand"]), z.int().min(0)).optional(),
    /** Null while no snapshots are taken. */
    snapshotPolicy: z
        .object({
            intervalMs: z.number().positive(),
            /** The age at which the newest snapshot is reported as overdue. */
            alarmAgeMs: z.number().positive(),
            /** Names of the stores. If empty, each member's host keeps its own snapshots. */
            stores: z.array(storedName),
            /** The operator has declined a store. */
            allowLocalOnly: z.boolean().optional(),
        })
        .nullable(),
});

const pinnedSchema = schema.superRefine(({ installer, hosts }, context) => {
    if (installer !== undefined) return;
    hosts.forEach(({ ssh }, index) => {
        for (const key of (["user", "port", "hostKey"] as const).filter((each) => ssh[each] === undefined))
            context.addIssue({ code: "custom", path: ["hosts", index, "ssh", key], message: "is missing" });
    });
});

/** `declared`: the host may still have power. `off`: it is confirmed to be off. `starting`: it may have been turned on again. */
export const FENCE_STAGES = ["declared", "off", "starting"] as const;

/** A host that `quorate drain` or `quorate fence` has taken out of service. */
export interface DrainedHost {
    readonly host: string;
    /** As in `ann@bastion`. */
    readonly by: string;
    readonly reason: string;
    /** ISO 8601, UTC. */
    readonly since: string;
    readonly runId: string;
    /** Only for a host that `quorate fence` has declared dead. */
    readonly fence?: (typeof FENCE_STAGES)[number];
    readonly duties: readonly ("control plane" | "etcd member" | "load balancer")[];
}

/** The contract between the stack that creates a cluster and the CLI that maintains it. Holds no secret. */
export type ClusterInventory = z.output<typeof schema> & {
    /** Added by commands, and never stored. These hosts are also in `outOfService`, whatever their role. */
    drained?: readonly DrainedHost[];
    /** Added by {@link inService}, and never stored: the hosts that it has left out. */
    absentHosts?: readonly z.output<typeof host>[];
};
export type InventoryHost = ClusterInventory["hosts"][number];
export type InventoryLoadBalancer = ClusterInventory["loadBalancers"][number];
export type InventoryPound = Extract<InventoryLoadBalancer, { kind: "pound" }>;
export type InventoryHandWritten = Extract<InventoryLoadBalancer, { kind: "hand-written" }>;
export type InventoryKeepalived = Extract<InventoryLoadBalancer, { kind: "keepalived" }>;
export type InventoryBalancerHook = NonNullable<ClusterInventory["balancerHook"]>;
export type InventoryMember = ClusterInventory["etcd"]["members"][number];

/** The inventory of a cluster that quorate created: every host has its login, and every load balancer its admin socket. */
export interface StackInventory extends ClusterInventory {
    hosts: (Omit<InventoryHost, "ssh"> & {
        ssh: { user: string; port: number; hostKey: string; address?: string | undefined };
    })[];
    loadBalancers: Exclude<InventoryLoadBalancer, InventoryHandWritten | InventoryKeepalived>[];
}

/**
 * Reads an inventory that came from a stack output or a file.
 * @throws ConfigError with every problem at once
 */
export function parseInventory(input: unknown, subject = "stack output inventory"): ClusterInventory {
    return parseStored("inventory", pinnedSchema, input, subject);
}

/**
 * The inventory without the hosts that are out of service, which are then only named in `outOfService`. Their etcd members stay,
 * because they count toward quorum. Never stored.
 * @param more names of more such workers
 */
export function inService(inventory: ClusterInventory, more: readonly string[] = []): ClusterInventory {
    const outOfService = [...new Set([...(inventory.outOfService ?? []), ...more])];
    if (outOfService.length === 0) return inventory;
    const isIn = ({ name }: { readonly name: string }): boolean => !outOfService.includes(name);
    const served = <T extends Pick<InventoryBalancerHook, "backends">>(balancer: T): T => ({
        ...balancer,
        backends: balancer.backends.map((each) => ({ ...each, servers: each.servers.filter(isIn) })),
    });
    const { hosts, loadBalancers, balancerHook } = inventory;
    return {
        ...inventory,
        outOfService,
        hosts: hosts.filter(isIn),
        absentHosts: [...(inventory.absentHosts ?? []), ...hosts.filter((each) => !isIn(each))],
        loadBalancers: loadBalancers.filter(({ host: name }) => isIn({ name })).map(served),
        ...(balancerHook && { balancerHook: served(balancerHook) }),
    };
}

/** Hosts that are nodes of the cluster, in the order of the configuration. */
export function inventoryNodes({ hosts }: Pick<ClusterInventory, "hosts">): readonly InventoryHost[] {
    return hosts.filter(isNode);
}

/** Hosts that run a load balancer of the cluster, whatever their role, in the order of the configuration. */
export function inventoryBalancers({
    hosts,
    loadBalancers,
}: Pick<ClusterInventory, "hosts" | "loadBalancers">): readonly InventoryHost[] {
    return hosts.filter(({ name }) => loadBalancers.some(({ host }) => host === name));
}

/** The systemd units of a load balancer; none where there is none. */
export function balancerUnits(balancer: InventoryLoadBalancer | undefined): readonly string[] {
    if (balancer === undefined) return [];
    if (balancer.kind === "hand-written")
        return [balancer.haproxyUnit, balancer.keepalivedUnit].filter((unit) => unit !== undefined);
    if (balancer.kind === "keepalived")
        return [balancer.proxyUnit, balancer.keepalivedUnit].filter((unit) => unit !== undefined);
    return [...(balancer.kind === "pound" ? ["pound"] : []), "haproxy", "keepalived"];
}

/** Hosts that run a member of etcd, whatever their role, in the order of the configuration. */
export function inventoryMembers({ hosts, etcd }: Pick<ClusterInventory, "hosts" | "etcd">): readonly InventoryHost[] {
    return hosts.filter(({ name }) => etcd.members.some(({ host }) => host === name));
}

/** Whether a host runs a member of etcd. This is independent of its role: a worker may have one. */
export function hasMember({ etcd }: Pick<ClusterInventory, "etcd">, name: string): boolean {
    return etcd.members.some(({ host }) => host === name);
}

/** The members, as etcd's `--initial-cluster` names them. @param without hosts to leave out */
export function initialCluster({ etcd }: Pick<ClusterInventory, "etcd">, without: readonly string[] = []): string {
    return etcd.members
        .filter(({ host }) => !without.includes(host))
        .map(({ name, peerUrl }) => `${name}=${peerUrl}`)
        .join(",");
}

/** The name of the cluster DNS Service in kube-system. */
export function dnsServiceName({ network }: Pick<ClusterInventory, "network">): string {
    return network.dnsService?.name ?? "kube-dns";
}

/** Whether a host has an API server. */
export function hasApiServer({ hosts }: Pick<ClusterInventory, "hosts">, name: string): boolean {
    return hosts.some((host) => host.name === name && host.role === "control-plane");
}

/** Hosts of one role, in the order of the configuration. */
export function inventoryHosts(inventory: ClusterInventory, wanted: z.output<typeof role>): readonly InventoryHost[] {
    return inventory.hosts.filter((candidate) => candidate.role === wanted);
}

import { z } from "zod";
import { addressSchema, Cidr } from "./address";
import { DISPOSABLE_DESCRIPTION, disposableEntry } from "./disposable";
import { healthChecksSchema, storedCheck } from "./cluster/healthChecks";
import { ROLES } from "./cluster/hosts";
import { hostPowerSchema, powerOf, powerProblems, powerSchema } from "./cluster/power";
import { keepSchema, recipientSchema } from "./cluster/snapshots";
import { balancerInventory, balancersSchema } from "./clusterFileBalancers";
import { ConfigError } from "./configError";
import { nameSchema, portSchema } from "./fields";
import { hostKeySchema } from "./hostKey";
import { hostLayoutSchema } from "./hostLayout";
import { type ClusterInventory, parseInventory } from "./inventory";
import { parseConfig } from "./parseConfig";
import { refuseNewerFormat, STORED_FORMATS } from "./storedFormat";
import { parses, storedDomain, storedEtcdUrl, storedIp, storedName, storedText, storedUser } from "./storedValues";
import { Version } from "./version";

/** The value of `kind`. */
export const CLUSTER_FILE_KIND = "ClusterFile";

const cidr = storedText("an IPv4 network, as in 10.96.0.0/12", (text) => parses(() => Cidr.parse(text)));
const version = storedText("a version, as in v1.36.3", (text) => parses(() => Version.parse(text)));

const login = {
    user: storedUser.optional().describe("SSH user. By default, that of your SSH configuration."),
    port: portSchema.optional().describe("SSH port. By default, that of your SSH configuration."),
};

/** What `ssh` takes as its destination: an alias, a DNS name or an address. */
export const destinationSchema = storedText("a name, alias or address for SSH", (text) => /^[\w:][\w.:-]*$/.test(text));

const host = z.strictObject({
    name: storedName.describe("Name of the node, or of the host if it is not a node."),
    role: z.enum(ROLES).describe("`control-plane` or `worker` for a node; otherwise `etcd` or `load-balancer`."),
    address: addressSchema.describe("IPv4 address in the cluster's network."),
    ssh: z
        .strictObject({
            address: destinationSchema
                .optional()
                .describe("SSH alias, DNS name or address. By default, `address`, or `name` with `ssh.useNames`."),
            ...login,
            hostKey: hostKeySchema.optional().describe("The host's public key; needed only with `--ssh builtin`."),
        })
        .optional()
        .describe("How SSH reaches this host."),
    etcd: z
        .strictObject({
            member: z
                .boolean()
                .optional()
                .describe(
                    "Whether the host runs a member. By default, the `etcd` hosts do; without any, the control planes.",
                ),
            name: storedName.optional().describe("By default, the host's name."),
            clientUrl: storedEtcdUrl.optional().describe("By default, port 2379 of `address`."),
            peerUrl: storedEtcdUrl.optional().describe("By default, port 2380 of `address`."),
        })
        .optional()
        .describe("The etcd member of this host."),
    layout: hostLayoutSchema.prefault({}).describe("Paths, ports and units that differ from kubeadm's defaults."),
    pool: storedName.optional().describe("Name of a group of workers, for `--pool`."),
    power: hostPowerSchema.optional().describe("How `quorate fence`, `repair` and `start` turn this host off and on."),
    outOfService: z.boolean().optional().describe("Workers only. Commands skip the host."),
});

const hosts = z.array(host).superRefine((all, context) => {
    const refuse = (path: PropertyKey[], message: string) => context.addIssue({ code: "custom", path, message });
    if (!all.some(({ role }) => role === "control-plane")) refuse([], "has no control plane; run `quorate discover`");
    else if (!all.some((each) => each.etcd?.member ?? isMemberByDefault(each, all)))
        refuse([], "has no etcd member; run `quorate discover`");
    all.forEach((each, index) => {
        for (const key of ["name", "address"] as const) {
            const first = all.findIndex((other) => other[key] === each[key]);
            if (first < index) refuse([index, key], `${each[key]} is already hosts[${first}]; each needs its own`);
        }
        if (each.outOfService === true && each.role !== "worker")
            refuse([index, "outOfService"], "is only for workers; remove it");
        else if (each.outOfService === true && each.etcd?.member === true)
            refuse([index, "outOfService"], "is not for a host with an etcd member, which counts toward quorum");
    });
});

/** A cluster that another installer has created. Released keys keep accepting what they accepted. */
export const clusterFileSchema = z.strictObject({
    kind: z.literal(CLUSTER_FILE_KIND).describe("Always `ClusterFile`."),
    formatVersion: z.literal(STORED_FORMATS.clusterFile.version).describe("Version of the file's format."),
    name: nameSchema.describe("Names the run directory and the snapshots, so each cluster needs its own."),
    installer: z
        .enum(["kubeadm", "kubespray"])
        .describe("The tool that created the cluster: `kubeadm` or `kubespray`."),
    context: z.string().min(1).optional().describe("kubeconfig context; the current one is used if it is missing."),
    id: storedText("a UID", (text) => /^[0-9a-f]+(-[0-9a-f]+)*$/.test(text))
        .optional()
        .describe(
            "UID of kube-system. A file without it serves only to repair etcd, and to renew expired certificates.",
        ),
    caHash: storedText("a hash, as in sha256:...", (text) => /^sha256:[0-9a-f]{64}$/.test(text)).describe(
        "Hash of the CA's public key. A kubeconfig with another CA is refused.",
    ),
    versions: z
        .strictObject({
            kubernetes: version.describe("Version of the API servers."),
            etcd: version.describe("Version of etcd."),
        })
        .describe("Versions at the time of discovery. They need no update after an upgrade."),
    endpoint: z
        .strictObject({
            address: addressSchema.describe("IPv4 address."),
            name: storedDomain.optional().describe("DNS name in the API servers' certificates."),
            port: portSchema.default(6443).describe("TCP port."),
        })
        .describe("Where clients reach the API."),
    network: z
        .strictObject({
            pods: cidr.default("0.0.0.0/0").describe("The IPv4 pod network, if kubeadm knows it."),
            services: cidr.default("10.96.0.0/12").describe("The IPv4 Service network."),
            domain: storedDomain.default("cluster.local").describe("The cluster's DNS domain."),
            dnsService: z
                .strictObject({
                    name: storedName.describe("Name of the Service."),
                    address: storedIp.describe("Its cluster IP."),
                })
                .optional()
                .describe("The DNS Service in kube-system. By default, kube-dns at the tenth Service address."),
        })
        .prefault({})
        .describe("The cluster's networks."),
    ssh: z
        .strictObject({
            ...login,
            useNames: z
                .boolean()
                .optional()
                .describe("Whether SSH connects to each host's `name` instead of its `address`."),
        })
        .optional()
        .describe("The SSH login of every host that does not set its own."),
    hosts: hosts.describe("Every node, etcd host and load balancer."),
    balancers: balancersSchema.prefault({}).describe("The load balancers in front of the cluster."),
    snapshots: z
        .strictObject({
            recipients: z
                .array(recipientSchema)
                .describe("age public keys that encrypt each snapshot; `[]` if another tool backs up etcd."),
            keep: keepSchema
                .extend({
                    onDemand: keepSchema.shape.onDemand.describe(
                        "Number of most recent snapshots with a label to keep. The other keys do not count them.",
                    ),
                })
                .optional()
                .describe("What `quorate snapshot prune` keeps on each control plane."),
        })
        .optional()
        .describe("Needed by `quorate snapshot create`."),
    power: powerSchema.optional().describe("The fence agent of the hosts that have `hosts[].power`."),
    healthChecks: healthChecksSchema.optional().describe("Conditions that must hold before a node is drained."),
    disposable: z.array(disposableEntry).optional().describe(DISPOSABLE_DESCRIPTION),
    acceptDowntime: z.boolean().optional().describe("Accepts downtime that no other host can prevent."),
    allowDrills: z.boolean().optional().describe("Lets `quorate drill` inject faults into this cluster's hosts."),
});

/** A cluster file as it is written. */
export type ClusterFileInput = z.input<typeof clusterFileSchema>;
/** A cluster file with its defaults. */
export type ClusterFile = z.output<typeof clusterFileSchema>;
/** An entry of `hosts` as it is written. */
export type HostInput = z.input<typeof host>;

/** @throws ConfigError with every problem at once */
export function parseClusterFile(input: unknown, subject: string): ClusterFile {
    refuseNewerFormat("clusterFile", input, subject);
    const file = parseConfig(clusterFileSchema, input, subject);
    const problems = powerProblems(file);
    if (problems.length > 0) throw new ConfigError(subject, problems);
    return file;
}

/** The default of a host's `etcd.member`. */
export function isMemberByDefault({ role }: Pick<HostInput, "role">, all: readonly Pick<HostInput, "role">[]): boolean {
    return role === (all.some((each) => each.role === "etcd") ? "etcd" : "control-plane");
}

/** The member that a host has unless the file says otherwise. */
export function defaultMember({ name, address }: Pick<HostInput, "name" | "address">) {
    return { name, clientUrl: `https://${address}:2379`, peerUrl: `https://${address}:2380` };
}

/**
 * Converts a cluster file to the inventory that every command uses. Each host gets a `layout`, which marks it as set up
 * by another installer.
 * @throws ConfigError
 */
export function clusterFileInventory(file: ClusterFile, subject: string): ClusterInventory {
    const isExternal = file.hosts.some(({ role }) => role === "etcd");
    const members = file.hosts
        .filter((each) => each.etcd?.member ?? isMemberByDefault(each, file.hosts))
        .map((each) => ({ host: each.name, ...defaultMember(each), ...each.etcd }));
    const outOfService = file.hosts.filter((each) => each.outOfService === true).map(({ name }) => name);
    const { ingressHosts, endpoint, ...balancers } = balancerInventory(file.balancers, file.hosts);
    const { useNames, ...ssh } = file.ssh ?? {};
    const inventory = {
        clusterName: file.name,
        installer: file.installer,
        // A placeholder: such a cluster declares no containerd version, and observedVersions does not compare it.
        versions: { ...file.versions, containerd: "0.0.0" },
        healthChecks: file.healthChecks?.map(storedCheck),
        ...(file.disposable && { disposable: file.disposable }),
        ...(file.acceptDowntime === true && { acceptDowntime: true }),
        ...(file.allowDrills === true && { allowDrills: true }),
        endpoint: { ...file.endpoint, ...endpoint },
        hosts: file.hosts.map((each) => ({
            ...each,
            ssh: { ...ssh, ...(useNames && { address: each.name }), ...each.ssh },
            ingress: ingressHosts.includes(each.name),
            ...(each.power && { power: powerOf(file, each) }),
        })),
        ...balancers,
        ...(outOfService.length > 0 && { outOfService }),
        etcd: { topology: isExternal ? "external" : "stacked", members },
        network: { ...file.network, mode: "none" },
        caHash: file.caHash,
        foundingId: file.id?.replaceAll("-", ""),
        snapshotRecipients: file.snapshots?.recipients,
        ...(file.snapshots?.keep && { snapshotKeep: file.snapshots.keep }),
        snapshotPolicy: null,
    };
    return parseInventory(inventory, subject);
}

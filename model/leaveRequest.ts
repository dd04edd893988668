import { z } from "zod";
import { parseJson } from "./attempt";
import { ROLES } from "./cluster/hosts";
import { ConfigError } from "./configError";
import { parseStored } from "./storedFormat";
import { storedUser } from "./storedValues";

/** Only RFC 1123 labels, because names become arguments of kubectl on the hosts. */
const nameSchema = z.string().regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/);

/** The error omits the value, like every other error about a request. */
const userSchema = z.string().refine((text) => storedUser.safeParse(text).success, "is not a valid user name");

const hostSchema = z.object({
    name: nameSchema,
    address: z.ipv4(),
    role: z.enum(ROLES),
    ssh: z.object({
        user: userSchema,
        port: z.number().int().min(1).max(65535),
        hostKey: z.string().min(1),
        address: z.string().min(1).optional(),
    }),
});

const clusterSchema = z.object({ name: nameSchema, foundingId: z.string() });

const accessShape = {
    /** The cluster that the hosts' ownership markers must name. Missing in requests from earlier versions. */
    cluster: clusterSchema.optional(),
    /** The bastion in front of every host, if there is one. */
    proxy: z
        .object({
            host: z.string().min(1),
            port: z.number().int(),
            user: userSchema,
            hostKey: z.string().min(1),
        })
        .optional(),
    /** SSH private key; the SSH agent when left out. */
    privateKey: z.string().min(1).optional(),
};

const leaveSchema = z.object({
    ...accessShape,
    /** Removes one host from a cluster that keeps running. */
    purpose: z.literal("leave"),
    host: hostSchema,
    /** All control planes, with or without the host that is removed. */
    controlPlanes: z.array(hostSchema).min(1),
    /** True if the host is permanently lost, so quorate does not connect to it. */
    gone: z.boolean().default(false),
    /** True for a worker that is out of service. quorate does not connect to it, but it may be running. */
    outOfService: z.boolean().optional(),
});

const destroySchema = z.object({
    ...accessShape,
    /** Tears down the whole cluster, without drains or gates. */
    purpose: z.literal("destroy"),
    hosts: z.array(hostSchema).min(1),
    /** Names of workers that are omitted from `hosts`, and are not reset. */
    outOfService: z.array(nameSchema).optional(),
});

const changeSchema = z.object({
    ...accessShape,
    cluster: clusterSchema,
    /** Load balancers or control planes are about to be changed. No host is removed yet. */
    purpose: z.literal("change"),
    controlPlanes: z.array(hostSchema).min(1),
    /** Only for external etcd. */
    etcdHosts: z.array(hostSchema).default([]),
    /** Names of all configured load balancers. */
    loadBalancers: z.array(nameSchema),
});

const endRemovalsSchema = z.object({
    ...accessShape,
    cluster: clusterSchema,
    /** The configured hosts have changed, and may include one whose removal was interrupted. */
    purpose: z.literal("end-removals"),
    controlPlanes: z.array(hostSchema).min(1),
    /** All hosts in service. */
    hosts: z.array(hostSchema),
});

const inventorySchema = z.object({
    ...accessShape,
    /** Prints the inventory that the cluster stores, for a stack that has lost its state. */
    purpose: z.literal("inventory"),
    controlPlanes: z.array(hostSchema).min(1),
});

const replaceSchema = z.object({
    ...accessShape,
    cluster: clusterSchema,
    /** Machines are removed before their successors are set up. */
    purpose: z.literal("replace"),
    controlPlanes: z.array(hostSchema).min(1),
    /** `host` as it was recorded, `successor` as it is configured. They share the name, the address, or both. */
    replacements: z.array(z.object({ host: hostSchema, successor: hostSchema })),
    /** As configured, because the cluster's inventory is updated only after a replacement. */
    disposable: z.array(z.string()).optional(),
});

const drainApiSchema = z.object({
    ...accessShape,
    /** A control plane's settings are about to be applied. */
    purpose: z.literal("drain-api"),
    host: hostSchema,
    loadBalancers: z.array(hostSchema),
    /** HAProxy's backend for the API, and the port of its frontend. */
    backend: nameSchema,
    port: z.number().int(),
    /** Hash of the settings. */
    configuration: z.string(),
});

const schema = z.discriminatedUnion("purpose", [
    leaveSchema,
    destroySchema,
    changeSchema,
    endRemovalsSchema,
    inventorySchema,
    replaceSchema,
    drainApiSchema,
]);

/** The machine that takes over a host's name at another address. */
export interface Successor {
    readonly address: string;
    /** Whether it already has the state of a node, an etcd member or a load balancer. */
    readonly hasJoined: boolean;
}

/** What `quorate leave` reads on standard input, written by the stack. May hold a private key. */
export type LeaveRequest = z.output<typeof schema>;
export type HostLeaveRequest = z.output<typeof leaveSchema> & {
    readonly successor?: Successor | undefined;
    /** Replaces that of the cluster's inventory. */
    readonly disposable?: string[] | undefined;
};
export type ReplaceRequest = z.output<typeof replaceSchema>;
export type DestroyRequest = z.output<typeof destroySchema>;
export type ChangeRequest = z.output<typeof changeSchema>;
export type EndRemovalsRequest = z.output<typeof endRemovalsSchema>;
export type InventoryRequest = z.output<typeof inventorySchema>;
export type DrainApiRequest = z.output<typeof drainApiSchema>;
export type RequestingCluster = z.output<typeof clusterSchema>;
export type LeavingHost = z.output<typeof hostSchema>;

const SUBJECT = "quorate leave, standard input";

/** @throws ConfigError with every problem at once; never with a value, because a private key may be among them */
export function parseLeaveRequest(text: string): LeaveRequest {
    const request = parseJson(z.unknown(), text);
    if (request !== undefined) return parseStored("leaveRequest", schema, request, SUBJECT);
    const message = "is not JSON; this command is run by `pulumi up`, not by hand";
    throw new ConfigError(SUBJECT, [{ path: "(whole)", message }]);
}

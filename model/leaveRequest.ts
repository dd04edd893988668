import { z } from "zod";
import { ROLES } from "./cluster/hosts";
import { ConfigError, keyPath } from "./configError";
import { refuseNewerFormat } from "./storedFormat";
import { storedUser } from "./storedValues";

/** Names go into kubectl's arguments on the hosts, so they are nothing but RFC 1123 labels. */
const nameSchema = z.string().regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/);

/** Its message leaves the value out, like every other one about a request. */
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
    /** Whose hosts these are, as their marks say it; requests that an earlier version wrote do not tell. */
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
    /** One host goes, the cluster stays. */
    purpose: z.literal("leave"),
    host: hostSchema,
    /** All control planes; whether the leaving host is among them does not matter. */
    controlPlanes: z.array(hostSchema).min(1),
    /** True when the host is known to be gone for good: it is not dialled. */
    gone: z.boolean().default(false),
    /** True for a worker that is out of service: it is not dialled, but may be running. */
    outOfService: z.boolean().optional(),
});

const destroySchema = z.object({
    ...accessShape,
    /** The whole cluster goes: no drain, no gates. */
    purpose: z.literal("destroy"),
    hosts: z.array(hostSchema).min(1),
    /** Names of workers that are not among the hosts, and stay as they are. */
    outOfService: z.array(nameSchema).optional(),
});

const changeSchema = z.object({
    ...accessShape,
    cluster: clusterSchema,
    /** Nobody goes yet: balancers or control planes are about to be changed. */
    purpose: z.literal("change"),
    controlPlanes: z.array(hostSchema).min(1),
    /** Where etcd has hosts of its own. */
    etcdHosts: z.array(hostSchema).default([]),
    /** Names of all that are configured. */
    loadBalancers: z.array(nameSchema),
});

const replaceSchema = z.object({
    ...accessShape,
    cluster: clusterSchema,
    /** Machines are removed before their successors are set up. */
    purpose: z.literal("replace"),
    controlPlanes: z.array(hostSchema).min(1),
    /** `host` as it was recorded, `successor` as it is configured. They share the name, the address, or both. */
    replacements: z.array(z.object({ host: hostSchema, successor: hostSchema })),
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
export type HostLeaveRequest = z.output<typeof leaveSchema> & { readonly successor?: Successor | undefined };
export type ReplaceRequest = z.output<typeof replaceSchema>;
export type DestroyRequest = z.output<typeof destroySchema>;
export type ChangeRequest = z.output<typeof changeSchema>;
export type DrainApiRequest = z.output<typeof drainApiSchema>;
export type RequestingCluster = z.output<typeof clusterSchema>;
export type LeavingHost = z.output<typeof hostSchema>;

const SUBJECT = "quorate leave, standard input";

/** @throws ConfigError with every problem at once; never with a value, because a private key may be among them */
export function parseLeaveRequest(text: string): LeaveRequest {
    const request = readJson(text);
    refuseNewerFormat("leaveRequest", request, SUBJECT);
    const parsed = schema.safeParse(request);
    if (parsed.success) return parsed.data;
    throw new ConfigError(
        SUBJECT,
        parsed.error.issues.map((issue) => ({ path: keyPath(issue.path) || "(whole)", message: issue.message })),
    );
}

function readJson(text: string): unknown {
    try {
        return JSON.parse(text);
    } catch {
        throw new ConfigError(SUBJECT, [
            { path: "(whole)", message: "is not JSON; this command is run by `pulumi up`, not by hand" },
        ]);
    }
}

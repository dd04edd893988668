import { isIPv4 } from "node:net";
import { z } from "zod";
import { cidrSchema } from "./address";
import { CONNECTION_AGE_SECONDS } from "./connectionAge";
import { positiveDurationWithDefault } from "./duration";
import { argumentSchema, httpPathSchema, isDomain, nameSchema, portSchema, servedNameSchema } from "./fields";
import { imageSchema } from "./image";
import { parseConfig } from "./parseConfig";
import { cpuSchema, memorySchema } from "./quantity";

const balancerNetworkSchema = cidrSchema.in
    .refine((text) => !isIPv4(text), {
        error: ({ input }) => `is an address, not a network; write ${String(input)}/32`,
    })
    .pipe(cidrSchema);

const skipperSchema = z.strictObject({
    controller: z.literal("skipper").meta({ description: "`skipper`: installed with this stack." }),
    image: imageSchema.meta({ description: "Skipper's image, with its version." }),
    port: portSchema.default(80).meta({
        description:
            "Port that Skipper listens on, on the ingress hosts. Must match the cluster's " +
            "`endpoint.ingress[].targetPort`, or else its `port`.",
    }),
    tls: z
        .boolean()
        .optional()
        .meta({
            description:
                "Terminates TLS with the Secrets that Ingresses name, for which Skipper can list all Secrets. On by " +
                "default if the cluster has the `hardened` preset and forwards a `tcp` port to `tlsPort`.",
        }),
    tlsPort: portSchema.default(443).meta({ description: "Like `port`, for TLS." }),
    limitConnectionAge: z
        .boolean()
        .default(true)
        .meta({
            description:
                `With TLS, closes a connection with its first response after ${CONNECTION_AGE_SECONDS} seconds. Without ` +
                "this, HTTPS requests can fail when the VIP moves or an ingress host reboots.",
        }),
    proxyProtocolFrom: z
        .array(balancerNetworkSchema)
        .optional()
        .meta({
            description:
                "Networks of the load balancers, from which Skipper accepts the PROXY protocol on `tlsPort`, or without " +
                "TLS on `port`. It then appends the client's address to `X-Forwarded-For`. The header is optional.",
        }),
    drain: positiveDurationWithDefault("10s").meta({
        description:
            "How long a terminating Skipper pod keeps serving while its health check fails. Must be longer " +
            "than the load balancers take to detect the failure.",
    }),
});

const amountsSchema = z.strictObject({
    cpu: cpuSchema.meta({ description: "CPU request of each pod." }),
    memory: memorySchema.meta({ description: "Memory request of each pod." }),
});

const resourcesSchema = z.strictObject({
    qos: z
        .literal("burstable")
        .default("burstable")
        .meta({ description: "QoS class. No other class is supported here." }),
    requests: amountsSchema,
    limits: z.strictObject({
        memory: memorySchema.meta({ description: "Memory limit. A container that exceeds it is killed." }),
    }),
});

/** A short form of a web application. It is validated again as the arguments of HaWorkload. */
const applicationSchema = z.strictObject({
    name: nameSchema.meta({ description: "Name of the Deployment, the Service and the other objects." }),
    namespace: nameSchema.default("default").meta({ description: "An existing namespace." }),
    image: imageSchema.meta({ description: "Container image, with a digest or a tag other than `latest`." }),
    args: z.array(argumentSchema).default([]).meta({ description: "Arguments to the image's entrypoint." }),
    port: portSchema.meta({ description: "Port that the application serves HTTP on." }),
    readinessPath: httpPathSchema.meta({ description: "HTTP path that returns 2xx while a pod can serve." }),
    replicas: z.number().int().min(2).default(3).meta({ description: "Number of replicas; 2 or more." }),
    maxUnavailable: z.number().int().min(1).optional().meta({
        description: "Replicas that can be on the workers of one batch; fewer than `replicas`. Defaults to 1.",
    }),
    resources: resourcesSchema,
    user: z.number().int().optional().meta({
        description: "User ID to run as. Defaults to the image's user, which must then be numeric and not 0.",
    }),
    host: servedNameSchema.meta({ description: "Host name of the Ingress." }),
    tlsSecret: z
        .string()
        .refine(isDomain, { error: "is not the name of a Secret; write it without the namespace" })
        .optional()
        .meta({
            description: "A Secret of type `kubernetes.io/tls` in the namespace, with the certificate for `host`.",
        }),
});

/** Pulumi names an application's resources without its namespace, and requests for a shared host name would reach either. */
function rejectDuplicates(applications: readonly z.output<typeof applicationSchema>[], context: z.RefinementCtx): void {
    const names = applications.map(({ name }) => name);
    const hosts = applications.map(({ host }) => host);
    for (const [key, values] of Object.entries({ name: names, host: hosts })) {
        values.forEach((value, index) => {
            const first = values.indexOf(value);
            if (first === index) return;
            const message = `${value} is already applications[${first}]; each needs its own`;
            context.addIssue({ code: "custom", path: [index, key], message });
        });
    }
}

/** A Pulumi stack name: `STACK` or `ORGANIZATION/PROJECT/STACK`. */
const stackSchema = z.string().regex(/^([\w.-]{1,100}\/[\w.-]{1,100}\/)?[\w.-]{1,100}$/, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not a stack name; write for example prod, or ORGANIZATION/PROJECT/STACK`,
});

const ingressSchema = z.discriminatedUnion("controller", [
    skipperSchema,
    z.strictObject({
        controller: z.literal("none").meta({ description: "`none`: you install an ingress controller yourself." }),
    }),
]);

/** A short form of the backup settings. It is validated again as the arguments of VeleroBackups. */
const backupsSchema = z.strictObject({
    store: nameSchema.meta({
        description: "Name of an `s3` store in the cluster's `snapshots.stores`.",
    }),
    secrets: z.enum(["inClear", "leftOut"]).meta({
        description:
            "Velero does not encrypt backups. With `inClear`, anyone who can read the store can read every " +
            "Secret. With `leftOut`, you must restore Secrets from another source.",
    }),
    schedule: z.string().default("0 1 * * *").meta({ description: "Cron schedule, in UTC." }),
    keepDays: z.number().int().min(1).default(30).meta({ description: "Days until a backup is deleted." }),
    volumes: z
        .boolean()
        .optional()
        .meta({
            description:
                "Whether backups contain the files in pod volumes, which an agent reads as root on each node. Defaults " +
                "to `true` with `quorate:volumePassword`. Without it, you must choose, because anyone who can read the store can read the files.",
        }),
    image: imageSchema.optional().meta({
        description: "Velero image, 1.18 or newer, in your own registry. Defaults to the upstream image.",
    }),
    pluginImage: imageSchema
        .optional()
        .meta({ description: "Image of Velero's S3 plugin, in your own registry. Defaults to the upstream image." }),
});

/** The shape of `quorate:workloads`. */
export const workloadsSchema = z.strictObject({
    cluster: stackSchema.meta({
        description: "The stack that created the cluster; `ORGANIZATION/PROJECT/STACK` if it is in another project.",
    }),
    ingress: ingressSchema,
    ingressClass: nameSchema.default("skipper").meta({
        description: "Name of the IngressClass that serves the applications.",
    }),
    applications: z
        .array(applicationSchema)
        .superRefine(rejectDuplicates)
        .default([])
        .meta({ description: "Each becomes an HaWorkload." }),
    backups: backupsSchema.optional().meta({
        description: "Velero backups of all namespaces; disabled if omitted.",
    }),
});

/** The ingress controller and web applications that run on a cluster, with every default filled in. */
export type WorkloadsConfig = z.output<typeof workloadsSchema>;
/** The configuration before defaults, as it is written in `Pulumi.<stack>.yaml` under `quorate:workloads`. */
export type WorkloadsConfigInput = z.input<typeof workloadsSchema>;
export type ApplicationConfig = WorkloadsConfig["applications"][number];
export type SkipperConfig = z.output<typeof skipperSchema>;

/**
 * Checks the workloads' configuration and fills in the defaults.
 * @throws ConfigError with every problem at once, each with its key path and what to write instead
 */
export function parseWorkloadsConfig(input: unknown): WorkloadsConfig {
    return parseConfig(workloadsSchema, input, "quorate:workloads");
}

import { z } from "zod";
import { Duration } from "../../model/duration";
import { httpPathSchema } from "../../model/fields";
import { imageSchema } from "../../model/image";
import { repeated } from "../../model/repeated";
import { problemIf } from "../../model/rules";
import type { ArgsReader, ArgsWithInputs } from "./argsWithInputs";
import { requiredBecause, objectName, portName, portNumber, secondsSchema, type WithoutName } from "./fields";
import { podFields } from "./podTemplate";
import { burstableExceedsRequests } from "./resources";
import { rootMatchesUser } from "./security";

/** Extra time after the drain, for requests that were accepted at its very end. */
const LAST_REQUESTS = Duration.seconds(15);

const NO_PORTS = "write at least one port that the load balancers send requests to";

const fields = z.strictObject({
    name: objectName(),
    ...podFields,
    /** Ports that the ingress controller listens on, in its pod and on its nodes. */
    ports: z
        .array(
            z.strictObject({
                /** Name of the port, for example `http`; at most 15 characters. */
                name: portName,
                /** Port in the controller's pod. */
                containerPort: portNumber,
                /** Port on each ingress node that forwards to `containerPort`. */
                hostPort: portNumber,
            }),
            {
                error: requiredBecause(NO_PORTS),
            },
        )
        .min(1, { error: `is empty; ${NO_PORTS}` }),
    /** Health endpoint. It must return 2xx while the controller can serve, and fail after SIGTERM. */
    health: z.strictObject(
        {
            /** Port in the pod that the kubelet probes; need not be one of `ports`. */
            port: portNumber,
            /** HTTP path of the readiness probe. */
            path: httpPathSchema,
        },
        { error: requiredBecause("set { port, path } of the ingress controller's health check") },
    ),
    /**
     * Port in the pod that serves metrics. It is declared as the port `metrics`, unless another port has the same
     * number.
     */
    metricsPort: portNumber.optional(),
    /** The controller's RBAC permissions, in all namespaces. */
    rules: z
        .array(
            z.strictObject({
                /** API groups, for example `networking.k8s.io`; `""` is the core group. */
                apiGroups: z.array(z.string()).min(1),
                /** Resources in those groups, for example `ingresses`. */
                resources: z.array(z.string().min(1)).min(1),
                /** Allowed verbs, for example `get`, `list` and `watch`. */
                verbs: z.array(z.string().min(1)).min(1),
            }),
            {
                error: requiredBecause(
                    "list the controller's RBAC permissions, for example for Ingresses, Services and EndpointSlices",
                ),
            },
        )
        .min(1, { error: "is empty; the controller could not read any Ingress" }),
    /** The IngressClass to create for the controller. */
    ingressClass: z.strictObject(
        {
            /** Name that Ingresses use as their `ingressClassName`. */
            name: objectName(),
            /** The controller's identifier, for example `zalando.org/skipper`. */
            controller: z.string().regex(/^[a-z0-9.-]+\/[A-Za-z0-9._/-]+$/, {
                error: ({ input }) => `"${String(input)}" is not a controller name; use DOMAIN/NAME`,
            }),
            /** Whether the controller serves Ingresses that specify no class. */
            default: z.boolean().default(false),
        },
        { error: requiredBecause("write { name, controller } of the IngressClass that it serves") },
    ),
    /**
     * Admission rules for the Ingresses that the controller serves, as CEL over `object` and `variables.annotations`.
     * The API server rejects other Ingresses with the message. Use them if the controller's annotations would give
     * Ingress authors more access than they should have.
     */
    admission: z
        .array(
            z.strictObject({
                /** CEL expression that must be true for an Ingress. An evaluation error also rejects the Ingress. */
                expression: z.string().min(1),
                /** Error message for a rejected Ingress. */
                message: z.string().min(1),
            }),
        )
        .default([]),
    /**
     * Init container that must succeed on each node, after every boot, before the controller starts. For example, it
     * can check connectivity to a pod on another node.
     */
    gate: z
        .strictObject({
            /** The image of this init container, with a digest or a tag other than `latest`. */
            image: imageSchema,
            /** Replaces the image's entrypoint. */
            command: z.array(z.string()).default([]),
            /** Arguments to the entrypoint. If both `args` and `command` are omitted, the image's arguments apply. */
            args: z.array(z.string()).default([]),
        })
        .optional(),
    /**
     * How long a terminating controller keeps serving while its health check fails. Configure the same value in the
     * controller itself.
     */
    drain: secondsSchema,
    /** How long the load balancers' health checks can take to detect a failure: interval x fall. */
    balancerNotices: secondsSchema.optional(),
    /** Time from SIGTERM to SIGKILL; defaults to `drain` plus 15 s. */
    grace: secondsSchema.optional(),
    /**
     * How long a new pod must be ready before the pod on the next node is replaced. Must cover the time until the load
     * balancers return it to rotation.
     */
    minReady: secondsSchema.prefault("10s"),
    /** PriorityClass of the pods; defaults to `system-node-critical`, the higher one. */
    priorityClassName: z.enum(["system-node-critical", "system-cluster-critical"]).default("system-node-critical"),
});

/** The validated arguments of an ingress controller, with defaults. */
export type IngressProxy = z.output<typeof fields>;

/** The arguments of {@link HaIngress} without Outputs. */
export interface PlainIngressArgs extends WithoutName<z.input<typeof fields>> {
    /** Name of the objects; defaults to the component's name. */
    readonly name?: string;
}

const PLAIN = ["admission"] as const;

/** The arguments of {@link HaIngress}. Each may be an Output, unless it decides which resources are created. */
export type HaIngressArgs = ArgsWithInputs<PlainIngressArgs, (typeof PLAIN)[number]>;

/** How {@link HaIngress} reads its arguments. */
export const INGRESS_READER: ArgsReader<IngressProxy> = {
    component: "HaIngress",
    fields,
    rules: [
        balancersNoticeInTime,
        graceOutlastsProxyDrain,
        proxyPortsDiffer,
        burstableExceedsRequests,
        rootMatchesUser,
    ],
    plain: PLAIN,
};

/** The time from SIGTERM to SIGKILL. */
export function proxyGrace({ drain, grace }: IngressProxy): Duration {
    return grace ?? drain.plus(LAST_REQUESTS);
}

/** The health and metrics ports, unless they are already among the published ports. */
export function innerPorts({ ports, health, metricsPort }: IngressProxy) {
    const served = ports.map(({ containerPort }) => containerPort);
    return [
        { name: "health-check", containerPort: health.port },
        ...(metricsPort === undefined || metricsPort === health.port
            ? []
            : [{ name: "metrics", containerPort: metricsPort }]),
    ].filter(({ containerPort }) => !served.includes(containerPort));
}

/** A pod may stop accepting, and the next be replaced, only once the load balancers have noticed its failing check. */
function balancersNoticeInTime({ drain, minReady, balancerNotices: notices }: IngressProxy) {
    if (notices === undefined) return [];
    return [
        ...problemIf(
            !drain.isLongerThan(notices),
            "drain",
            `${drain} is over before the load balancers detect the shutdown, which takes ${notices}; write ` +
                `more than ${notices}`,
        ),
        ...problemIf(
            !minReady.isLongerThan(notices),
            "minReady",
            `the next pod is replaced after ${minReady}, but the load balancers return this one to rotation ` +
                `only after ${notices}; increase it`,
        ),
    ];
}

function graceOutlastsProxyDrain({ drain, grace }: IngressProxy) {
    return problemIf(
        grace !== undefined && !grace.isLongerThan(drain),
        "grace",
        `${grace} kills the controller before its drain of ${drain} has finished; write more than ${drain}, or omit it`,
    );
}

function proxyPortsDiffer(proxy: IngressProxy) {
    const { ports } = proxy;
    const inside = innerPorts(proxy);
    return [
        ...(["name", "containerPort", "hostPort"] as const).flatMap((key) => repeated("ports", ports, key)),
        ...ports.flatMap(({ name }, index) =>
            problemIf(
                inside.some((port) => port.name === name),
                `ports[${index}].name`,
                `"${name}" is the name of a built-in port of the controller, which has another number; ` +
                    "choose another name",
            ),
        ),
    ];
}

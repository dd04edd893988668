import type { types } from "@pulumi/kubernetes";
import type { Input, Unwrap } from "@pulumi/pulumi";
import { z } from "zod";
import { nameSchema } from "../../model/fields";
import { imageSchema } from "../../model/image";
import { annotationsSchema, otherObject, portName, portNumber, wholeNumber } from "./fields";

// The arguments `container`, `pod` and `service`: Kubernetes' own types, without the fields that the component owns. The
// schemas describe only the values that the component reads or merges. The API server validates all others.

type Container = types.input.core.v1.Container;
type PodSpec = types.input.core.v1.PodSpec;
type ServiceSpec = types.input.core.v1.ServiceSpec;

/** A value that is passed to Kubernetes unchanged. */
const unchanged = z.unknown().optional();
const list = z.array(z.unknown()).optional();
const named = z.array(z.looseObject({ name: z.string() })).optional();

const allUnchanged = <Key extends string>(...keys: Key[]) =>
    Object.fromEntries(keys.map((key) => [key, unchanged])) as Record<Key, typeof unchanged>;

/** Fields that are refused, each with the argument that sets it. */
const owned = <Key extends string>(argumentOf: Readonly<Record<Key, string>>) =>
    Object.fromEntries(
        Object.entries<string>(argumentOf).map(([key, argument]) => [
            key,
            z.never({ error: `is set by the component; use the argument ${argument}` }).optional(),
        ]),
    ) as Record<Key, z.ZodOptional<z.ZodNever>>;

/** The container's fields that other arguments set. */
const OWNED_IN_CONTAINER = {
    name: "name",
    image: "image",
    command: "command",
    args: "args",
    readinessProbe: "probes.readiness",
    livenessProbe: "probes.liveness",
    startupProbe: "probes.startup",
} as const;

/** The pod's fields that other arguments set. */
const OWNED_IN_POD = {
    automountServiceAccountToken: "apiToken",
    // A pod with a node name bypasses the scheduler, so it returns to a node that is being drained.
    nodeName: "pod.nodeSelector",
    preemptionPolicy: "priorityClass.preempts",
    priority: "priorityClass.value",
    priorityClassName: "priorityClassName",
    serviceAccount: "pod.serviceAccountName",
    terminationGracePeriodSeconds: "drain.grace",
} as const;

/** The Service's fields that other arguments set. */
const OWNED_IN_SERVICE = { ports: "ports", selector: "name" } as const;

const sharedByContainers = {
    ...allUnchanged("envFrom", "imagePullPolicy", "resizePolicy", "restartPolicyRules", "stdin", "stdinOnce"),
    ...allUnchanged("terminationMessagePath", "terminationMessagePolicy", "tty", "volumeDevices", "workingDir"),
    env: named,
    volumeMounts: named,
    ports: z.array(z.looseObject({ name: portName.optional(), containerPort: portNumber })).optional(),
    lifecycle: z.looseObject({ preStop: z.looseObject({ sleep: unchanged }).optional() }).optional(),
    restartPolicy: z.enum(["Always", "OnFailure", "Never"]).optional(),
};

const otherResources = z.looseObject(owned({ cpu: "resources", memory: "resources" })).optional();
const privileged = z.boolean().optional();

const mainContainer = z.strictObject({
    ...sharedByContainers,
    ...owned(OWNED_IN_CONTAINER),
    resources: z.looseObject({ requests: otherResources, limits: otherResources }).optional(),
    securityContext: z
        .looseObject({
            privileged,
            ...owned({
                runAsUser: "security.user",
                runAsNonRoot: "security.root",
                readOnlyRootFilesystem: "security.readOnlyRoot",
                capabilities: "security.capabilities",
            }),
        })
        .optional(),
} satisfies Record<keyof Container, z.ZodType>);

const otherContainer = z.strictObject({
    name: nameSchema,
    image: imageSchema,
    ...sharedByContainers,
    ...allUnchanged("command", "args", "resources", "readinessProbe", "livenessProbe", "startupProbe"),
    securityContext: z
        .looseObject({
            privileged,
            runAsUser: wholeNumber(0).optional(),
            runAsNonRoot: z.boolean().optional(),
            capabilities: z.looseObject({}).optional(),
        })
        .optional(),
} satisfies Record<keyof Container, z.ZodType>);

const pod = z.strictObject({
    ...allUnchanged("activeDeadlineSeconds", "dnsConfig", "dnsPolicy", "enableServiceLinks", "ephemeralContainers"),
    ...allUnchanged("hostAliases", "hostIPC", "hostNetwork", "hostPID", "hostUsers", "hostname", "hostnameOverride"),
    ...allUnchanged("imagePullSecrets", "nodeSelector", "os", "overhead", "readinessGates", "resourceClaims"),
    ...allUnchanged("resources", "restartPolicy", "runtimeClassName", "schedulerName", "schedulingGates"),
    ...allUnchanged("schedulingGroup", "setHostnameAsFQDN", "shareProcessNamespace", "subdomain"),
    ...allUnchanged("evictionResponders", "workloadRef"),
    ...owned(OWNED_IN_POD),
    containers: z.array(otherContainer).optional(),
    initContainers: z.array(otherContainer).optional(),
    volumes: named,
    tolerations: list,
    serviceAccountName: otherObject.optional(),
    topologySpreadConstraints: z.array(z.looseObject({ topologyKey: z.string() })).optional(),
    affinity: z
        .looseObject({
            podAntiAffinity: z
                .looseObject({
                    preferredDuringSchedulingIgnoredDuringExecution: list,
                    requiredDuringSchedulingIgnoredDuringExecution: list,
                })
                .optional(),
        })
        .optional(),
    securityContext: z
        .looseObject(owned({ runAsUser: "security.user", runAsNonRoot: "security.root", fsGroup: "security.group" }))
        .optional(),
} satisfies Record<keyof PodSpec, z.ZodType>);

const service = z.strictObject({
    ...allUnchanged("allocateLoadBalancerNodePorts", "clusterIP", "clusterIPs", "externalIPs", "externalName"),
    ...allUnchanged("externalTrafficPolicy", "healthCheckNodePort", "internalTrafficPolicy", "ipFamilies", "ipFamily"),
    ...allUnchanged("ipFamilyPolicy", "loadBalancerClass", "loadBalancerIP", "loadBalancerSourceRanges"),
    ...allUnchanged("publishNotReadyAddresses", "sessionAffinity", "sessionAffinityConfig", "topologyKeys"),
    ...allUnchanged("trafficDistribution", "type"),
    ...owned(OWNED_IN_SERVICE),
    annotations: annotationsSchema,
} satisfies Record<keyof ServiceSpec | "annotations", z.ZodType>);

/** The argument `container`: Kubernetes' `Container`, without the fields that other arguments set. */
export type ContainerArgs = Omit<Container, keyof typeof OWNED_IN_CONTAINER>;
/** The argument `pod`: Kubernetes' `PodSpec`, without the fields that other arguments set. */
export type PodSpecArgs = Partial<Omit<PodSpec, keyof typeof OWNED_IN_POD>>;
/** The argument `service`: Kubernetes' `ServiceSpec`, without the fields that other arguments set, and annotations. */
export type ServiceArgs = Omit<ServiceSpec, keyof typeof OWNED_IN_SERVICE> &
    Pick<types.input.meta.v1.ObjectMeta, "annotations">;

/** Those arguments, with Outputs allowed. */
export interface KubernetesArgs {
    container?: Input<ContainerArgs | undefined>;
    pod?: PodSpecArgs | undefined;
    service?: ServiceArgs | undefined;
}

/** A validated init container or sidecar. */
export type OtherContainer = Unwrap<Container>;

/** The arguments in Kubernetes' own types. */
export const kubernetesFields = {
    /**
     * The rest of the container, such as `envFrom`, `volumeMounts` and `resources.limits` of a GPU. Its `env` is added
     * to the argument `env`. No Service exposes its `ports`. Its `lifecycle.preStop` replaces the preStop delay.
     */
    container: mainContainer.optional() as z.ZodType as z.ZodOptional<z.ZodType<Unwrap<ContainerArgs>, ContainerArgs>>,
    /**
     * The rest of the pod, such as `volumes`, `initContainers`, `imagePullSecrets`, `nodeSelector` and `tolerations`.
     * Its `containers` are sidecars. With `serviceAccountName`, the component creates no ServiceAccount. Its
     * `topologySpreadConstraints` select the workload's pods by default, and replace those of `spread` with the same key.
     */
    pod: pod.optional() as z.ZodType as z.ZodOptional<z.ZodType<Unwrap<PodSpecArgs>, PodSpecArgs>>,
    /**
     * The rest of the Service for clients, such as `type` and `externalTrafficPolicy`, and its own `annotations`. With
     * the type `LoadBalancer`, `pulumi up` waits for an address from a controller such as MetalLB.
     */
    service: service.optional() as z.ZodType as z.ZodOptional<z.ZodType<Unwrap<ServiceArgs>, ServiceArgs>>,
};

const ELSEWHERE = new Map<string, string>([
    ...Object.entries({ ...OWNED_IN_CONTAINER, ...OWNED_IN_POD }).map(([key, use]) => [key, `use ${use}`] as const),
    ["sidecars", "use pod.containers"],
    ["securityContext", "use security"],
    ["httpRoute", "create an HTTPRoute whose backend is the output serviceName"],
]);

/** Advice for a key that is in the wrong place, where the schema does not show the right one. */
export function misplacedKeyAdvice(section: string, key: string): string | undefined {
    if (section.startsWith("probes.") && key === "command") return "use exec.command";
    if (section !== "") return undefined;
    return ELSEWHERE.get(key) ?? (Object.hasOwn(sharedByContainers, key) ? `use container.${key}` : undefined);
}

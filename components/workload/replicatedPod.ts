import type { types } from "@pulumi/kubernetes";
import { defined } from "../../model/records";
import { spreadRules } from "../../model/spread";
import { gracePeriod, pauseBeforeStop } from "./drain";
import type { OtherContainer } from "./kubernetesFields";
import { selectorOf } from "./labels";
import { container, podBasics, podMetadata, serviceAccount } from "./podTemplate";
import { containerPorts } from "./ports";
import { containerProbes } from "./probes";
import type { Replicated } from "./replicated";
import { resourceRequirements } from "./resources";
import { containerSecurity } from "./security";

type VolumeMount = types.input.core.v1.VolumeMount;
type Pod = Pick<Replicated, "pod">;

/** An init container or a sidecar, with its key path in the arguments. */
export interface ListedContainer {
    readonly path: string;
    readonly given: OtherContainer;
    /** Whether it runs for the life of the pod. An init container does with `restartPolicy: Always`. */
    readonly isSidecar: boolean;
}

/** The init containers and the sidecars. */
export function otherContainers(args: Pod): ListedContainer[] {
    return [...listed(args, "initContainers"), ...listed(args, "containers")];
}

function listed({ pod }: Pod, key: "initContainers" | "containers"): ListedContainer[] {
    return (pod?.[key] ?? []).map((given, index) => ({
        path: `pod.${key}[${index}]`,
        given,
        isSidecar: key === "containers" || given.restartPolicy === "Always",
    }));
}

/** The ports of the Service that a sidecar declares under the same name, and therefore serves. */
export function portsServedBy({ given, isSidecar }: ListedContainer, { ports = [] }: Pick<Replicated, "ports">) {
    return isSidecar ? ports.filter(({ name }) => given.ports?.some((port) => port.name === name)) : [];
}

/** The ports of the Service that no sidecar serves. */
function mainPorts(args: Pick<Replicated, "pod" | "ports">) {
    const taken = otherContainers(args).flatMap((other) => portsServedBy(other, args).map(({ name }) => name));
    return (args.ports ?? []).filter(({ name }) => !taken.includes(name));
}

/** The port of the probes that name none: the first TCP port of the Service, preferably one that no sidecar serves. */
export function defaultProbePort(args: Pick<Replicated, "pod" | "ports">): string | undefined {
    return [...mainPorts(args), ...(args.ports ?? [])].find(({ protocol = "TCP" }) => protocol === "TCP")?.name;
}

/** The pod's `containers`, with the application first, and its `initContainers`. */
function podContainers(args: Replicated, claimMounts: readonly VolumeMount[]) {
    const init = listed(args, "initContainers").map((one) => otherContainer(args, one));
    const sidecars = listed(args, "containers").map((one) => otherContainer(args, one));
    return {
        ...(args.pod?.initContainers && { initContainers: init }),
        containers: [mainContainer(args, claimMounts), ...sidecars],
    };
}

function mainContainer(args: Replicated, claimMounts: readonly VolumeMount[]) {
    const { env, ports = [], volumeMounts, resources, securityContext, lifecycle, ...rest } = args.container ?? {};
    const own = container(args);
    const declared = [...containerPorts(mainPorts(args)), ...ports];
    const probed = { declared, served: args.ports ?? [] };
    return {
        ...own,
        ...defined(rest),
        ...(env && { env: [...(own.env ?? []), ...env] }),
        resources: withResources(own.resources, resources),
        securityContext: withSecurity(own.securityContext, securityContext),
        ports: declared.length > 0 ? declared : undefined,
        ...containerProbes(args.probes, defaultProbePort(args), probed),
        lifecycle: withPause(args, lifecycle),
        ...((volumeMounts ?? claimMounts.length > 0) && { volumeMounts: [...claimMounts, ...(volumeMounts ?? [])] }),
    } as types.input.core.v1.Container;
}

/**
 * Every sidecar waits like the application: a proxy that stops first fails the requests that still arrive. An init
 * container runs before the application, so the same resources reserve nothing more, and keep the QoS class.
 */
function otherContainer(args: Replicated, other: ListedContainer) {
    const { given, isSidecar } = other;
    const served = portsServedBy(other, args).find(({ protocol = "TCP" }) => protocol === "TCP");
    const restricted = containerSecurity({
        ...args.security,
        capabilities: [],
        ...(isSidecar && { readOnlyRoot: false }),
    });
    return {
        ...(!isSidecar && { resources: resourceRequirements(args.resources) }),
        ...(served && { readinessProbe: { tcpSocket: { port: served.name }, periodSeconds: 2 } }),
        ...defined(given),
        securityContext: withSecurity(restricted, given.securityContext),
        lifecycle: isSidecar ? withPause(args, given.lifecycle) : given.lifecycle,
    } as types.input.core.v1.Container;
}

/** No request goes to a pod without a Service, so it needs no delay. */
function withPause({ ports, drain }: Replicated, given: OtherContainer["lifecycle"]) {
    return ports === undefined ? given : { ...pauseBeforeStop(drain), ...defined(given) };
}

function withResources(own: ReturnType<typeof resourceRequirements>, given: OtherContainer["resources"]) {
    const { requests, limits, ...rest } = given ?? {};
    return {
        ...own,
        ...defined(rest),
        ...(requests && { requests: { ...own.requests, ...defined(requests) } }),
        ...(limits && { limits: { ...own.limits, ...defined(limits) } }),
    };
}

function withSecurity(own: ReturnType<typeof containerSecurity>, given: OtherContainer["securityContext"]) {
    return {
        ...own,
        // The API server rejects a privileged container that cannot escalate.
        ...(given?.privileged && { allowPrivilegeEscalation: true }),
        ...defined(given),
        capabilities: { ...own.capabilities, ...defined(given?.capabilities) },
    };
}

/** What distinguishes the pods of one kind of workload. */
export interface PodKind {
    /** The pod labels that identify a revision; see {@link spreadRules}. */
    readonly revisionLabels: readonly string[];
    readonly labels?: Readonly<Record<string, string>>;
    readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

/** The pod template: spread across nodes, with three probes and graceful termination. */
export function replicatedPod(args: Replicated, { revisionLabels, labels = {}, volumeMounts = [] }: PodKind) {
    const { containers: _, initContainers: _initContainers, securityContext, ...rest } = args.pod ?? {};
    const basics = podBasics(args, { token: args.apiToken });
    return {
        metadata: podMetadata(args, labels),
        spec: {
            ...basics,
            ...defined(rest),
            ...placement(args, revisionLabels),
            securityContext: { ...basics.securityContext, ...defined(securityContext) },
            terminationGracePeriodSeconds: gracePeriod(args.drain).wholeSeconds,
            ...podContainers(args, volumeMounts),
        } as types.input.core.v1.PodSpec,
    } satisfies types.input.core.v1.PodTemplateSpec;
}

/** The rules of `spread`, merged with the pod's own affinity and spread constraints. */
function placement({ name, spread, pod }: Replicated, revisionLabels: readonly string[]) {
    const own = spreadRules(spread, selectorOf(name), revisionLabels);
    const given = pod?.topologySpreadConstraints ?? [];
    const [overNodes] = own.topologySpreadConstraints;
    const ofAnyRevision = defined({ ...overNodes, matchLabelKeys: undefined });
    const apart: Record<string, unknown[]> = defined(pod?.affinity?.podAntiAffinity);
    for (const [kind, terms] of Object.entries(own.affinity.podAntiAffinity))
        apart[kind] = [...terms, ...(apart[kind] ?? [])];
    return {
        affinity: { ...defined(pod?.affinity), podAntiAffinity: apart },
        topologySpreadConstraints: [
            ...own.topologySpreadConstraints.filter(
                (one) => !given.some((each) => each.topologyKey === one.topologyKey),
            ),
            ...given.map((constraint) => ({
                ...(constraint.labelSelector ? ofAnyRevision : overNodes),
                ...defined(constraint),
            })),
        ],
    };
}

/** The workload's ServiceAccount; undefined if its pods use another. */
export function ownServiceAccount(args: Replicated) {
    return args.pod?.serviceAccountName === undefined ? serviceAccount(args, { token: args.apiToken }) : undefined;
}

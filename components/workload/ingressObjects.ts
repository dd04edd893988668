import type { types } from "@pulumi/kubernetes";
import { type IngressProxy, innerPorts, proxyGrace } from "./ingressArgs";
import { admissionObjects } from "./ingressAdmission";
import { clusterWide, metadataOf, selectorOf } from "./labels";
import { commandLine, container, podBasics, podMetadata, serviceAccount } from "./podTemplate";
import { containerProbes, probesSchema } from "./probes";
import { resourceRequirements } from "./resources";
import { containerSecurity } from "./security";

/** The `system-*` PriorityClasses are meant for this namespace. */
const NAMESPACE = "kube-system";

/** Selects the nodes that load balancers send requests to. */
const INGRESS_NODES = { "node-role.kubernetes.io/ingress": "" };

const RBAC = "rbac.authorization.k8s.io";

/** The Kubernetes manifests of an ingress controller. */
export function ingressObjects(proxy: IngressProxy) {
    const args = { ...proxy, namespace: NAMESPACE };
    return {
        serviceAccount: serviceAccount(args, { token: true }),
        ...accessRules(args),
        ingressClass: ingressClass(args),
        admission: admissionObjects(args, clusterWide(args)),
        daemonSet: daemonSet(args),
    };
}

type NamespacedProxy = IngressProxy & { readonly namespace: string };

function accessRules(args: NamespacedProxy) {
    const { name, namespace, rules } = args;
    return {
        role: { metadata: clusterWide(args), rules } satisfies types.input.rbac.v1.ClusterRole,
        binding: {
            metadata: clusterWide(args),
            roleRef: { apiGroup: RBAC, kind: "ClusterRole", name },
            subjects: [{ kind: "ServiceAccount", name, namespace }],
        } satisfies types.input.rbac.v1.ClusterRoleBinding,
    };
}

function ingressClass(args: NamespacedProxy) {
    const { name, controller, default: isDefault } = args.ingressClass;
    const annotations = { ...(isDefault && { "ingressclass.kubernetes.io/is-default-class": "true" }) };
    return {
        metadata: { ...clusterWide(args, annotations), name },
        spec: { controller },
    } satisfies types.input.networking.v1.IngressClass;
}

/** Replaces one pod at a time, without surge, because the new pod needs the old one's host ports. */
function daemonSet(args: NamespacedProxy) {
    return {
        metadata: metadataOf(args),
        spec: {
            minReadySeconds: args.minReady.wholeSeconds,
            updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
            selector: { matchLabels: selectorOf(args.name) },
            template: { metadata: podMetadata(args), spec: pod(args) },
        },
    } satisfies types.input.apps.v1.DaemonSet;
}

/**
 * Uses the pod network with host ports. With `hostNetwork`, the controller would get requests before it can reach pods
 * on other nodes (TRAPS 63). It has no preStop hook, because it must get SIGTERM immediately to fail its health check.
 */
function pod(args: NamespacedProxy) {
    return {
        ...podBasics({ ...args, criticalAddon: true }, { token: true }),
        nodeSelector: INGRESS_NODES,
        // The node selector chooses the nodes. Their taints are meant to keep other pods away.
        tolerations: [{ operator: "Exists" }],
        terminationGracePeriodSeconds: proxyGrace(args).wholeSeconds,
        ...(args.gate !== undefined && { initContainers: [gate(args, args.gate)] }),
        containers: [
            {
                ...container(args),
                ports: [...args.ports, ...innerPorts(args)],
                ...containerProbes(probes(args), args.health.port),
            },
        ],
    } satisfies types.input.core.v1.PodSpec;
}

/** A controller that is waiting for its routes or the pod network is not broken, and a restart would only delay it. */
function probes({ health }: IngressProxy) {
    return probesSchema.parse({ readiness: { path: health.path }, startup: { limit: "5m" } });
}

/**
 * The init container. It reruns after each boot, because the pod gets a new sandbox. It has the main container's
 * resources, to keep the pod's QoS class.
 */
function gate({ resources, security }: IngressProxy, args: NonNullable<IngressProxy["gate"]>) {
    return {
        name: "gate",
        image: args.image,
        ...commandLine(args),
        resources: resourceRequirements(resources),
        securityContext: containerSecurity(security),
    } satisfies types.input.core.v1.Container;
}

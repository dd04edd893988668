import type { V1Container, V1LabelSelector } from "@kubernetes/client-node";
import type { Container, PodSpec } from "./pod";

/** What `kubectl rollout restart` sets on the pod template. */
export const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

/** When the Deployment was last restarted; undefined if never. */
export function restartedAt({ spec }: Deployment): string | undefined {
    return spec?.template?.metadata?.annotations?.[RESTARTED_AT];
}

/** The fields of a Deployment that quorate uses. */
export interface Deployment {
    readonly metadata?: {
        readonly name?: string;
        readonly namespace?: string;
        readonly resourceVersion?: string;
        readonly generation?: number;
        readonly labels?: Readonly<Record<string, string>>;
    };
    readonly spec?: DeploymentSpec;
    readonly status?: DeploymentStatus;
}

export interface DeploymentSpec {
    readonly replicas?: number;
    readonly selector?: V1LabelSelector;
    readonly template?: {
        readonly metadata?: {
            readonly labels?: Readonly<Record<string, string>>;
            readonly annotations?: { readonly [RESTARTED_AT]?: string };
        };
        readonly spec?: TemplateSpec;
    };
    readonly strategy?: {
        readonly type?: string;
        /** Numbers of pods, or shares such as `25%`. */
        readonly rollingUpdate?: { readonly maxUnavailable?: number | string; readonly maxSurge?: number | string };
    };
    readonly paused?: boolean;
    readonly minReadySeconds?: number;
    readonly progressDeadlineSeconds?: number;
}

/** What decides whether one more pod can be made from a template. */
export interface TemplateSpec extends Pick<PodSpec, "nodeName" | "tolerations" | "volumes" | "overhead" | "affinity"> {
    readonly containers?: readonly LimitedContainer[];
    readonly initContainers?: readonly LimitedContainer[];
    readonly resources?: ResourceLimits;
}

export interface LimitedContainer
    extends Pick<Container, "restartPolicy">, Pick<V1Container, "volumeMounts" | "volumeDevices"> {
    readonly resources?: ResourceLimits;
}

interface ResourceLimits {
    readonly limits?: Readonly<Record<string, string>>;
}

export interface DeploymentStatus {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly readyReplicas?: number;
    readonly availableReplicas?: number;
    readonly conditions?: readonly DeploymentCondition[];
}

export interface DeploymentCondition {
    readonly type: string;
    readonly status: string;
    readonly message?: string;
}

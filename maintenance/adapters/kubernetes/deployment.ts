import type { V1LabelSelector } from "@kubernetes/client-node";
import type { Container, PodSpec } from "./pod";

/** What `kubectl rollout restart` sets on the pod template. */
export const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

/** The fields of a Deployment that quorate uses. */
export interface Deployment {
    readonly metadata?: {
        readonly name?: string;
        readonly namespace?: string;
        readonly resourceVersion?: string;
        readonly generation?: number;
    };
    readonly spec?: DeploymentSpec;
    readonly status?: DeploymentStatus;
}

export interface DeploymentSpec {
    readonly replicas?: number;
    readonly selector?: V1LabelSelector;
    readonly template?: {
        readonly metadata?: { readonly annotations?: { readonly [RESTARTED_AT]?: string } };
        readonly spec?: TemplateSpec;
    };
    readonly strategy?: {
        readonly type?: string;
        /** Numbers of pods, or shares such as `25%`. */
        readonly rollingUpdate?: { readonly maxUnavailable?: number | string; readonly maxSurge?: number | string };
    };
    readonly paused?: boolean;
}

/** What decides whether one more pod can be made from a template. */
export interface TemplateSpec extends Pick<PodSpec, "nodeName" | "tolerations" | "volumes" | "overhead"> {
    readonly containers?: readonly LimitedContainer[];
    readonly initContainers?: readonly LimitedContainer[];
    readonly resources?: ResourceLimits;
}

export interface LimitedContainer extends Pick<Container, "restartPolicy"> {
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

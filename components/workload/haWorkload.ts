import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectsFor } from "./objectsFor";
import { podIdentity, podPrerequisites, serviceNameProperty } from "./sharedResources";
import { type HaWorkloadArgs, WORKLOAD_READER } from "./workloadArgs";
import { workloadObjects } from "./workloadObjects";

export type { HaWorkloadArgs };

/**
 * An application that can be drained without dropping a request: replicas on different nodes, a PDB that limits
 * evictions, a preStop delay, and readiness, liveness and startup probes (TRAPS 31, 32, 65).
 * @throws ConfigError with every problem of the plain arguments at once. Outputs are validated when they resolve,
 * before any object is created
 */
export class HaWorkload extends pulumi.ComponentResource {
    /** Name of the Deployment. */
    readonly deploymentName: pulumi.Output<string>;
    /** Name of the Service for clients. Reading it throws for a worker, which has none. */
    declare readonly serviceName: pulumi.Output<string>;
    /** Labels that select the pods, for example in a NetworkPolicy. */
    readonly selector: pulumi.Output<Readonly<Record<string, string>>>;
    /** Name of the pods' ServiceAccount, for example for a RoleBinding. */
    readonly serviceAccountName: pulumi.Output<string>;
    /** Resolves when all replicas are available. */
    readonly ready: pulumi.Resource;

    constructor(name: string, args: HaWorkloadArgs, options?: pulumi.ComponentResourceOptions) {
        const objects = objectsFor(WORKLOAD_READER, workloadObjects, name, args);
        super("quorate:index:HaWorkload", name, {}, options);
        const below = { parent: this };
        const needed = podPrerequisites(name, objects, below);
        const deployment = new kubernetes.apps.v1.Deployment(`${name}-deployment`, objects.deployment, {
            ...below,
            dependsOn: needed,
        });
        const service = objects.service && new kubernetes.core.v1.Service(`${name}-service`, objects.service, below);
        if (objects.autoscaler !== undefined) {
            new kubernetes.autoscaling.v2.HorizontalPodAutoscaler(`${name}-autoscaler`, objects.autoscaler, below);
        }
        if (objects.ingress !== undefined) {
            new kubernetes.networking.v1.Ingress(`${name}-ingress`, objects.ingress, below);
        }
        this.deploymentName = deployment.metadata.name;
        Object.defineProperty(this, "serviceName", serviceNameProperty(name, service));
        const identity = podIdentity(name, args);
        this.selector = identity.selector;
        this.serviceAccountName = identity.serviceAccountName;
        this.ready = deployment;
        this.registerOutputs({
            ...identity,
            deploymentName: this.deploymentName,
            ...(service && { serviceName: this.serviceName }),
        });
    }
}

import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Pending } from "./objectsFor";
import type { workloadObjects } from "./workloadObjects";

type Prerequisites = Pick<Pending<ReturnType<typeof workloadObjects>>, "serviceAccount" | "budget" | "priorityClass">;

/**
 * Creates what must exist before a workload's pods. The API rejects pods whose ServiceAccount or PriorityClass is
 * missing, and the controller then retries with a backoff.
 */
export function podPrerequisites(
    name: string,
    { serviceAccount, budget, priorityClass }: Prerequisites,
    below: pulumi.CustomResourceOptions,
): pulumi.Resource[] {
    return [
        serviceAccount && new kubernetes.core.v1.ServiceAccount(`${name}-account`, serviceAccount, below),
        new kubernetes.policy.v1.PodDisruptionBudget(`${name}-budget`, budget, below),
        priorityClass && new kubernetes.scheduling.v1.PriorityClass(`${name}-priority`, priorityClass, below),
    ].filter((resource) => resource !== undefined);
}

/** The output `serviceName`. For a worker it throws when it is read, so that nothing routes to a missing Service. */
export function serviceNameProperty(name: string, service: kubernetes.core.v1.Service | undefined): PropertyDescriptor {
    if (service !== undefined) return { value: service.metadata.name, enumerable: true };
    return {
        get() {
            throw new pulumi.RunError(`${name} has no serviceName, because it has no Service; give it ports`);
        },
    };
}

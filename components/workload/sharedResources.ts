import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { selectorOf } from "./labels";
import type { Pending } from "./objectsFor";
import type { HaWorkloadArgs } from "./workloadArgs";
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
        budget && new kubernetes.policy.v1.PodDisruptionBudget(`${name}-budget`, budget, below),
        priorityClass &&
            new kubernetes.scheduling.v1.PriorityClass(`${name}-priority`, priorityClass, {
                ...below,
                ...replacedOn("value", "preemptionPolicy"),
            }),
    ].filter((resource) => resource !== undefined);
}

/** Options for immutable fields that Pulumi's provider would try to update. The new object needs the old one's name. */
export function replacedOn(...fields: string[]): pulumi.CustomResourceOptions {
    return { replaceOnChanges: fields, deleteBeforeReplace: true };
}

/**
 * The outputs that identify a workload's pods. They do not wait for the pods, which may need a RoleBinding or a
 * NetworkPolicy to become ready.
 */
export function podIdentity(componentName: string, args: Pick<HaWorkloadArgs, "name" | "pod">) {
    const name = pulumi.output(args.name).apply((given) => given ?? componentName);
    const account = pulumi.all([args.pod?.serviceAccountName, name]).apply(([given, own]) => given ?? own);
    return { selector: name.apply(selectorOf), serviceAccountName: account };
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

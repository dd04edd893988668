import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectsFor } from "./objectsFor";
import { type HaStatefulWorkloadArgs, STATEFUL_READER } from "./statefulArgs";
import { statefulObjects } from "./statefulObjects";

export type { HaStatefulWorkloadArgs };

/**
 * A StatefulSet with the same safeguards as {@link HaWorkload}. A drain moves its pods before all others (TRAPS 37).
 * Its volumes are retained when it is deleted. Kubernetes cannot change a StatefulSet's volumes, so set the resource
 * option `protect` to refuse such a change instead of replacing all pods at once.
 * @throws ConfigError with every problem of the plain arguments at once. Outputs are validated when they resolve,
 * before any object is created
 */
export class HaStatefulWorkload extends pulumi.ComponentResource {
    /** Name of the StatefulSet. Its pods have this name and an ordinal. */
    readonly statefulSetName: pulumi.Output<string>;
    /** Name of the Service for clients. */
    readonly serviceName: pulumi.Output<string>;
    /** Name of the headless Service that gives each pod a DNS name. */
    readonly peerServiceName: pulumi.Output<string>;
    /** Resolves when all replicas are ready. */
    readonly ready: pulumi.Resource;

    constructor(name: string, args: HaStatefulWorkloadArgs, options?: pulumi.ComponentResourceOptions) {
        const objects = objectsFor(STATEFUL_READER, statefulObjects, name, args);
        super("quorate:index:HaStatefulWorkload", name, {}, options);
        const below = { parent: this };
        const peers = new kubernetes.core.v1.Service(`${name}-peers`, objects.peers, below);
        // The API rejects pods whose ServiceAccount or PriorityClass is missing, and the controller then retries with a
        // backoff.
        const needed = [
            new kubernetes.core.v1.ServiceAccount(`${name}-account`, objects.serviceAccount, below),
            new kubernetes.policy.v1.PodDisruptionBudget(`${name}-budget`, objects.budget, below),
            ...(objects.priorityClass === undefined
                ? []
                : [new kubernetes.scheduling.v1.PriorityClass(`${name}-priority`, objects.priorityClass, below)]),
        ];
        const statefulSet = new kubernetes.apps.v1.StatefulSet(`${name}-set`, objects.statefulSet, {
            ...below,
            dependsOn: needed,
        });
        const service = new kubernetes.core.v1.Service(`${name}-service`, objects.service, below);
        this.statefulSetName = statefulSet.metadata.name;
        this.serviceName = service.metadata.name;
        this.peerServiceName = peers.metadata.name;
        this.ready = statefulSet;
        this.registerOutputs({
            statefulSetName: this.statefulSetName,
            serviceName: this.serviceName,
            peerServiceName: this.peerServiceName,
        });
    }
}

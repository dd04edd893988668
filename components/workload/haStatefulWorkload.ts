import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectsFor } from "./objectsFor";
import { quorumWarnings } from "./quorum";
import { podIdentity, podPrerequisites, serviceNameProperty } from "./sharedResources";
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
    /** Name of the Service for clients. Reading it throws for a worker, which has none. */
    declare readonly serviceName: pulumi.Output<string>;
    /** Name of the headless Service that gives each pod a DNS name. */
    readonly peerServiceName: pulumi.Output<string>;
    /** Labels that select the pods, for example in a NetworkPolicy. */
    readonly selector: pulumi.Output<Readonly<Record<string, string>>>;
    /** Name of the pods' ServiceAccount, for example for a RoleBinding. */
    readonly serviceAccountName: pulumi.Output<string>;
    /** Resolves when all replicas are ready. */
    readonly ready: pulumi.Resource;

    constructor(name: string, args: HaStatefulWorkloadArgs, options?: pulumi.ComponentResourceOptions) {
        const objects = objectsFor(STATEFUL_READER, statefulObjects, name, args, quorumWarnings());
        super("quorate:index:HaStatefulWorkload", name, {}, options);
        const below = { parent: this };
        const peers = new kubernetes.core.v1.Service(`${name}-peers`, objects.peers, below);
        const needed = podPrerequisites(name, objects, below);
        const statefulSet = new kubernetes.apps.v1.StatefulSet(`${name}-set`, objects.statefulSet, {
            ...below,
            dependsOn: needed,
        });
        const service = objects.service && new kubernetes.core.v1.Service(`${name}-service`, objects.service, below);
        this.statefulSetName = statefulSet.metadata.name;
        Object.defineProperty(this, "serviceName", serviceNameProperty(name, service));
        this.peerServiceName = peers.metadata.name;
        const identity = podIdentity(name, args);
        this.selector = identity.selector;
        this.serviceAccountName = identity.serviceAccountName;
        this.ready = statefulSet;
        this.registerOutputs({
            ...identity,
            statefulSetName: this.statefulSetName,
            ...(service && { serviceName: this.serviceName }),
            peerServiceName: this.peerServiceName,
        });
    }
}

import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type HaIngressArgs, INGRESS_READER } from "./ingressArgs";
import { ingressObjects } from "./ingressObjects";
import { objectsFor } from "./objectsFor";
import { replacedOn } from "./sharedResources";

export type { HaIngressArgs };

/**
 * An ingress controller on every ingress node, behind the load balancers. Pods are replaced one node at a time. A
 * terminating pod fails the load balancers' health checks before it stops accepting connections, and a new pod starts
 * only when its node's pod network works (TRAPS 63, 64).
 * @throws ConfigError with every problem of the plain arguments at once. Outputs are validated when they resolve,
 * before any object is created
 */
export class HaIngress extends pulumi.ComponentResource {
    /** Name of the ingress controller's DaemonSet, in kube-system. */
    readonly daemonSetName: pulumi.Output<string>;
    /** Name of the IngressClass that Ingresses use to select this controller. */
    readonly ingressClassName: pulumi.Output<string>;
    /** Resolves when the ingress controller is ready on every ingress node. */
    readonly ready: pulumi.Resource;

    constructor(name: string, args: HaIngressArgs, options?: pulumi.ComponentResourceOptions) {
        const objects = objectsFor(INGRESS_READER, ingressObjects, name, args);
        super("quorate:index:HaIngress", name, {}, options);
        const below = { parent: this };
        const account = new kubernetes.core.v1.ServiceAccount(`${name}-account`, objects.serviceAccount, below);
        const role = new kubernetes.rbac.v1.ClusterRole(`${name}-role`, objects.role, below);
        const binding = new kubernetes.rbac.v1.ClusterRoleBinding(`${name}-binding`, objects.binding, {
            ...below,
            dependsOn: [account, role],
        });
        const ingressClass = new kubernetes.networking.v1.IngressClass(`${name}-class`, objects.ingressClass, {
            ...below,
            ...replacedOn("spec.controller"),
        });
        const needed: pulumi.Resource[] = [account, binding, ingressClass];
        if (objects.admission !== undefined) {
            // The policy must be in effect before the controller serves its first Ingress.
            const { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } = kubernetes.admissionregistration.v1;
            const policy = new ValidatingAdmissionPolicy(`${name}-admission`, objects.admission.policy, below);
            const after = { ...below, dependsOn: [policy] };
            needed.push(
                new ValidatingAdmissionPolicyBinding(`${name}-admission-binding`, objects.admission.binding, after),
            );
        }
        const daemonSet = new kubernetes.apps.v1.DaemonSet(`${name}-proxy`, objects.daemonSet, {
            ...below,
            dependsOn: needed,
        });
        this.daemonSetName = daemonSet.metadata.name;
        this.ingressClassName = ingressClass.metadata.name;
        this.ready = daemonSet;
        this.registerOutputs({ daemonSetName: this.daemonSetName, ingressClassName: this.ingressClassName });
    }
}

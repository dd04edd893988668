import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { ApiObject } from "./api";

type Labels = Readonly<Record<string, string>>;

/** A kind of custom resource. */
export interface CustomKind {
    readonly apiVersion: string;
    readonly kind: string;
}

const IDLE = {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: "idle", image: imageReference("agnhost"), args: ["pause"] }],
};

/** A CRD that accepts any fields. Its status is written together with the object. */
export function definition({ apiVersion, kind }: CustomKind): ApiObject {
    const [group, name] = apiVersion.split("/");
    const plural = `${kind.toLowerCase()}s`;
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    return {
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: `${plural}.${group}` },
        spec: {
            group,
            scope: "Namespaced",
            names: { kind, plural },
            versions: [{ name, served: true, storage: true, schema }],
        },
    };
}

/** A PodDisruptionBudget. @param limit `minAvailable` or `maxUnavailable` */
export function pdb(namespace: string, name: string, matchLabels: Labels, limit: object): ApiObject {
    const spec = { selector: { matchLabels }, ...limit };
    return { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { namespace, name }, spec };
}

/** A Deployment of one idle pod that can run only on this node. */
export function pinnedDeployment(namespace: string, app: string, node: string): ApiObject {
    const labels = { app, node };
    const template = { metadata: { labels }, spec: { ...IDLE, nodeSelector: { "kubernetes.io/hostname": node } } };
    const spec = { strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template };
    return { apiVersion: "apps/v1", kind: "Deployment", metadata: { namespace, name: `${app}-${node}` }, spec };
}

/** An idle pod that a custom resource controls. Its name and its label `app` are that resource's name. */
export function ownedPod({ apiVersion, kind, metadata }: ApiObject, placement: object): ApiObject {
    const { namespace = "", name, uid } = metadata;
    const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
    return {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { namespace, name, labels: { app: name }, ownerReferences },
        spec: { ...IDLE, ...placement },
    };
}

/** Whether a pod or a node is Ready, and not terminating. */
export function isReady({ metadata, status }: ApiObject): boolean {
    const ready = status?.conditions?.find(({ type }) => type === "Ready");
    return ready?.status === "True" && metadata.deletionTimestamp === undefined;
}

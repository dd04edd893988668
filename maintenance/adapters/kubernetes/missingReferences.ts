import type { V1PodSpec } from "@kubernetes/client-node";
import type { ReplacementResult } from "../../cluster/impact";
import type { ApiCaller } from "./apiCaller";
import { METADATA_ONLY, type MetadataOnly } from "./clusterReads";
import { listPages } from "./listPages";

/** Kubernetes keeps this ConfigMap in every namespace. */
const ROOT_CA = "kube-root-ca.crt";

interface Reference {
    readonly kind: "Secret" | "ConfigMap";
    readonly name?: string | undefined;
    readonly optional?: boolean | undefined;
}

/**
 * Returns a test for whether a new pod lacks a Secret or a ConfigMap, without which it is admitted but cannot start.
 * It lists only names, once for each namespace, and throws if a list fails and nothing is known to be missing.
 */
export function missingReferences(
    api: ApiCaller,
): (namespace: string, spec: Partial<V1PodSpec>) => Promise<Omit<ReplacementResult, "workload"> | undefined> {
    const lists = new Map<string, Promise<readonly MetadataOnly[]>>();
    const exists = async (namespace: string, { kind, name }: Reference): Promise<boolean> => {
        const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/${kind.toLowerCase()}s`;
        const list = lists.get(path) ?? listPages<MetadataOnly>(api, { path, accept: METADATA_ONLY });
        lists.set(path, list);
        return (await list).some(({ metadata }) => metadata?.name === name);
    };
    return async (namespace, spec) => {
        const required = referencesOf(spec).filter(({ name, optional }) => name && name !== ROOT_CA && !optional);
        const found = await Promise.all(required.map((each) => exists(namespace, each).catch(() => true)));
        const missing = required.filter((_, at) => found[at] === false).map(({ kind, name }) => `${kind} ${name}`);
        if (missing.length > 0) return { kind: "rejected", reason: `missing ${[...new Set(missing)].join(", ")}` };
        await Promise.all(required.map((each) => exists(namespace, each)));
        return undefined;
    };
}

function referencesOf({ volumes = [], containers = [], initContainers = [] }: Partial<V1PodSpec>): Reference[] {
    const all = [...initContainers, ...containers];
    const both = (secret: Omit<Reference, "kind"> | undefined, configMap: typeof secret): Reference[] => [
        { ...secret, kind: "Secret" },
        { ...configMap, kind: "ConfigMap" },
    ];
    // kubelet does not set up a volume that no container mounts.
    const mounted = new Set(all.flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name)));
    return [
        ...volumes
            .filter(({ name }) => mounted.has(name))
            .flatMap(({ secret, configMap, projected }) => [
                ...both({ name: secret?.secretName, optional: secret?.optional }, configMap),
                ...(projected?.sources ?? []).flatMap((source) => both(source.secret, source.configMap)),
            ]),
        ...all.flatMap(({ env = [], envFrom = [] }) => [
            ...env.flatMap(({ valueFrom }) => both(valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef)),
            ...envFrom.flatMap(({ secretRef, configMapRef }) => both(secretRef, configMapRef)),
        ]),
    ];
}

import type { V1PodSpec } from "@kubernetes/client-node";
import type { ReplacementResult } from "../../ports/impact";
import type { MetadataOnly, ClusterReads } from "../../ports/clusterReads";

/** Kubernetes keeps this ConfigMap in every namespace. */
const ROOT_CA = "kube-root-ca.crt";
const RESOURCES = { Secret: "v1/secrets", ConfigMap: "v1/configmaps", ServiceAccount: "v1/serviceaccounts" } as const;

interface Reference {
    readonly kind: keyof typeof RESOURCES;
    readonly name?: string | undefined;
    readonly optional?: boolean | undefined;
}

/**
 * Returns a test for whether a new pod lacks a Secret or a ConfigMap, without which it is admitted but cannot start.
 * It lists only names, once for each namespace, and throws if a list fails and nothing is known to be missing.
 * @param withAccount also its ServiceAccount, for callers that make no dry run
 */
export function missingReferences(
    reads: ClusterReads,
    { withAccount = false } = {},
): (namespace: string, spec: Partial<V1PodSpec>) => Promise<Omit<ReplacementResult, "workload"> | undefined> {
    const lists = new Map<string, Promise<readonly MetadataOnly[]>>();
    const exists = async (namespace: string, { kind, name }: Reference): Promise<boolean> => {
        const list = lists.get(`${kind} ${namespace}`) ?? reads.listMetadata(RESOURCES[kind], { namespace });
        lists.set(`${kind} ${namespace}`, list);
        return (await list).some(({ metadata }) => metadata?.name === name);
    };
    return async (namespace, spec) => {
        const required = [...referencesOf(spec), ...(withAccount ? accountOf(spec) : [])].filter(
            ({ name, optional }) => name && name !== ROOT_CA && !optional,
        );
        const found = await Promise.all(required.map((each) => exists(namespace, each).catch(() => true)));
        const missing = required.filter((_, at) => found[at] === false).map(({ kind, name }) => `${kind} ${name}`);
        if (missing.length > 0) return { kind: "rejected", reason: `missing ${[...new Set(missing)].join(", ")}` };
        await Promise.all(required.map((each) => exists(namespace, each)));
        return undefined;
    };
}

/** Kubernetes recreates the ServiceAccount `default`. */
function accountOf({ serviceAccountName: name }: Partial<V1PodSpec>): Reference[] {
    return name === "default" ? [] : [{ kind: "ServiceAccount", name }];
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

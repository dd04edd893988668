import type { V1PodSpec, V1StatefulSet, V1Pod } from "@kubernetes/client-node";
import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { errorLine } from "../../base/errors";
import { readEach } from "../../base/concurrently";
import { ApiError, FORBIDDEN, SERVER_ERROR, TOO_MANY_REQUESTS } from "../../ports/apiErrors";
import type { ClusterReads, MetadataOnly, TimedReads } from "../../ports/clusterReads";
import type { ReplacementResult } from "../../ports/impact";
import type { EvictablePod, PodControl } from "../../ports/pods";
import { ownerKey, readOwner } from "../objects/podOwners";

/**
 * No further dry run starts once one of these limits is reached. A webhook that hangs delays each one by up to 30 s.
 */
const LIMITS = { workloads: 200, time: Duration.seconds(15) };
const PARALLEL = 4;

/** Kubernetes keeps this ConfigMap in every namespace. */
const ROOT_CA = "kube-root-ca.crt";
const RESOURCES = { Secret: "v1/secrets", ConfigMap: "v1/configmaps", ServiceAccount: "v1/serviceaccounts" } as const;

interface Reference {
    readonly kind: keyof typeof RESOURCES;
    readonly name?: string | undefined;
    readonly optional?: boolean | undefined;
}

type Verdict = Omit<ReplacementResult, "workload">;

/** Creates one replacement pod for each workload in a server-side dry run, and returns those that could not start. */
export async function tryReplacements(
    ports: TimedReads & { readonly pods: Pick<PodControl, "tryCreate"> },
    pods: readonly EvictablePod[],
    limits: typeof LIMITS = LIMITS,
): Promise<ReplacementResult[]> {
    const { reads, clock } = ports;
    const samples = oneOfEachWorkload(pods);
    const objects = await readEach(samples.slice(0, limits.workloads), (pod) => replacementOf(reads, pod));
    const deadline = clock.monotonic() + limits.time.milliseconds;
    const reason = `dry runs are limited to ${limits.workloads} workloads and ${limits.time}`;
    const missing = missingReferences(reads);
    const tryOne = async (pod: EvictablePod, index: number): Promise<ReplacementResult[]> => {
        const workload = ownerKey(pod);
        if (index >= objects.length || clock.monotonic() > deadline)
            return [{ workload, kind: "unchecked", reason, cause: "limit" }];
        const object = objects[index];
        if (object === undefined) return [];
        const admission = await ports.pods
            .tryCreate(object)
            .then((refusal) => refusal && verdictOf(refusal), unchecked);
        const lacking =
            admission?.kind === "rejected" ? undefined : await missing(pod.namespace, object.spec).catch(unchecked);
        const verdict = lacking?.kind === "rejected" ? lacking : (admission ?? lacking);
        return verdict ? [{ workload, ...verdict }] : [];
    };
    return (await pLimit(PARALLEL).map(samples, tryOne)).flat();
}

/** Like {@link tryReplacements} with only GET requests: finds missing Secrets, ConfigMaps and ServiceAccounts. */
export async function checkReferences(
    reads: ClusterReads,
    pods: readonly EvictablePod[],
): Promise<ReplacementResult[]> {
    const missing = missingReferences(reads, { withAccount: true });
    const results = await readEach(oneOfEachWorkload(pods), async (pod) => {
        const object = await replacementOf(reads, pod);
        const verdict = object && (await missing(pod.namespace, object.spec).catch(notListed));
        return verdict ? [{ workload: ownerKey(pod), ...verdict }] : [];
    });
    return results.flat();
}

function notListed(error: unknown): Verdict {
    const resource = error instanceof ApiError && /cannot list resource "(\w+)"/.exec(error.reason)?.[1];
    return resource ? unchecked(error, `no permission to list ${resource}`) : unchecked(error);
}

/** Admission mostly differs by namespace, so the first workload of every namespace comes before any second one. */
function oneOfEachWorkload(pods: readonly EvictablePod[]): EvictablePod[] {
    const replaced = pods.filter(({ owner, ending }) => owner !== "" && !ending);
    const samples = [...new Map(replaced.map((pod) => [ownerKey(pod), pod])).values()];
    return [...Map.groupBy(samples, ({ namespace }) => namespace).values()]
        .flatMap((own) => own.map((pod, rank) => ({ pod, rank })))
        .sort((a, b) => a.rank - b.rank)
        .map(({ pod }) => pod);
}

/** From the owner's template, which no webhook has mutated yet; without one, from the pod. Undefined if the pod is gone. */
async function replacementOf(
    reads: ClusterReads,
    evicted: EvictablePod,
): Promise<(V1Pod & { spec: V1PodSpec }) | undefined> {
    const { namespace, name, owner } = evicted;
    const pod = await reads.read("v1/pods", name, namespace);
    if (pod === undefined) return undefined;
    const controller = (await (owner.startsWith("Job/")
        ? reads.read("batch/v1/jobs", owner.slice("Job/".length), namespace)
        : readOwner(reads, evicted))) as V1StatefulSet | undefined;
    const { template, volumeClaimTemplates = [] } = controller?.spec ?? {};
    const spec = template?.spec ?? withoutAssigned(pod.spec);
    const claimed = new Set(volumeClaimTemplates.map(({ metadata }) => metadata?.name));
    const volumes = [
        ...(pod.spec?.volumes ?? []).filter((volume) => claimed.has(volume.name)),
        ...(spec.volumes ?? []).filter((volume) => !claimed.has(volume.name)),
    ];
    const metadata = {
        namespace,
        generateName: pod.metadata?.generateName ?? `${name}-`,
        labels: { ...pod.metadata?.labels, ...template?.metadata?.labels },
        annotations: (template ?? pod).metadata?.annotations ?? {},
        ownerReferences: pod.metadata?.ownerReferences ?? [],
    };
    return { apiVersion: "v1", kind: "Pod", metadata, spec: { ...spec, volumes } };
}

/** Fields of a pod that the scheduler, admission or `kubectl debug` sets, and that a new pod must not have. */
const ASSIGNED = ["nodeName", "priority", "preemptionPolicy", "overhead", "ephemeralContainers"];

function withoutAssigned(spec: V1PodSpec | undefined): V1PodSpec {
    return Object.fromEntries(Object.entries(spec ?? {}).filter(([key]) => !ASSIGNED.includes(key))) as V1PodSpec;
}

function verdictOf(refusal: ApiError): Verdict | undefined {
    const reason = refusal.reason.replace(/^(pods "[^"]*" is forbidden|Internal error occurred): /, "");
    // The old pod still counts against the quota, which is the last admission plugin.
    if (reason.startsWith("exceeded quota")) return undefined;
    if (/User ".*" cannot create resource "pods"/.test(reason))
        return { kind: "unchecked", reason: "this kubeconfig may not create pods" };
    const isAdmission = refusal.isDenial || refusal.code === FORBIDDEN || reason.includes("failed calling webhook");
    return isAdmission ? { kind: "rejected", reason } : unchecked(refusal, reason);
}

/** A missing permission, or a request that the API does not take, would fail every attempt. */
function unchecked(error: unknown, reason = errorLine(error)): Verdict {
    const isLasting = error instanceof ApiError && error.code < SERVER_ERROR && error.code !== TOO_MANY_REQUESTS;
    return { kind: "unchecked", reason, ...(!isLasting && { cause: "failure" }) };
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
        const read = () => reads.listMetadata(RESOURCES[kind], { namespace });
        const list = await lists.getOrInsertComputed(`${kind} ${namespace}`, read);
        return list.some(({ metadata }) => metadata?.name === name);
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

import { ApiError, NoAnswerError, type ApiCaller } from "./apiCaller";
import { readJson } from "./apiRead";
import { readEach } from "./clusterReads";

/** A kind of objects that an API serves, in one of its versions. */
export interface ApiResource {
    /** For example `apps/v1`, or `v1` for the core group. */
    readonly apiVersion: string;
    /** As in a path, for example `deployments`. */
    readonly name: string;
    readonly kind: string;
    readonly namespaced: boolean;
    readonly verbs: readonly string[];
}

/** What could not be read of the API, and why. */
export interface Silent {
    readonly what: string;
    readonly why: string;
}

export interface ServedApis {
    /** In every version that is served; of each group the preferred version first. */
    readonly resources: readonly ApiResource[];
    /** APIs that other servers answer for, such as metrics.k8s.io, and that do not answer. */
    readonly silent: readonly Silent[];
}

interface Group {
    readonly versions: readonly { readonly groupVersion: string }[];
    readonly preferredVersion: { readonly groupVersion: string };
}

/** Asks for all kinds that the cluster has (https://kubernetes.io/docs/concepts/overview/kubernetes-api/#discovery-api). */
export async function readApis(api: ApiCaller): Promise<ServedApis> {
    const { groups } = await readJson<{ readonly groups: readonly Group[] }>(api, "/apis");
    const versions = groups.flatMap(({ versions: all, preferredVersion: { groupVersion: first } }) => [
        first,
        ...all.map(({ groupVersion }) => groupVersion).filter((version) => version !== first),
    ]);
    const answers = await readEach(["v1", ...versions], (apiVersion) =>
        orSilent(apiVersion, () => resourcesOf(api, apiVersion)),
    );
    return {
        resources: answers.flatMap((answer) => ("why" in answer ? [] : answer)),
        silent: answers.flatMap((answer) => ("why" in answer ? [answer] : [])),
    };
}

/** Each kind once, in the version that its group prefers or, where that one lacks it, in the next. */
export function preferred(resources: readonly ApiResource[]): readonly ApiResource[] {
    const byName = new Map<string, ApiResource>();
    for (const resource of resources) {
        const name = groupResource(resource);
        if (!byName.has(name)) byName.set(name, resource);
    }
    return [...byName.values()];
}

/** With its group, as `kubectl` takes it: `deployments.apps`, or `pods` for the core group. */
export function groupResource({ apiVersion, name }: Pick<ApiResource, "apiVersion" | "name">): string {
    return withGroup(name, apiVersion);
}

/** The name of a resource or kind, with the group of its version. */
export function withGroup(name: string, apiVersion: string): string {
    const [group = "", version] = apiVersion.split("/");
    return version === undefined ? name : `${name}.${group}`;
}

/** Where its objects stand; those of one namespace, or of all when it is left out. */
export function collectionPath({ apiVersion, name }: ApiResource, namespace?: string): string {
    const root = apiVersion.includes("/") ? "/apis" : "/api";
    const within = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
    return `${root}/${apiVersion}${within}/${name}`;
}

/** What was asked for, or why the API refuses or cannot say it. @throws NoAnswerError when no server is there at all */
export async function orSilent<T extends object>(what: string, read: () => Promise<T>): Promise<T | Silent> {
    try {
        return await read();
    } catch (error) {
        const isRefused = error instanceof ApiError || (error instanceof NoAnswerError && error.refusals.length > 0);
        if (!isRefused) throw error;
        return { what, why: error.message };
    }
}

/** The kinds of one API version. @throws ApiError, with 404 if it is not served */
export async function resourcesOf(api: ApiCaller, apiVersion: string): Promise<readonly ApiResource[]> {
    const path = `${apiVersion.includes("/") ? "/apis" : "/api"}/${apiVersion}`;
    const { resources } = await readJson<{ readonly resources: readonly Omit<ApiResource, "apiVersion">[] }>(api, path);
    return resources
        .filter(({ name }) => !name.includes("/"))
        .map(({ name, kind, namespaced, verbs }) => ({ apiVersion, name, kind, namespaced, verbs }));
}

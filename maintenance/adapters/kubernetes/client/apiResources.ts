import { ApiError, NoAnswerError } from "../../../ports/apiErrors";
import type { ApiCaller } from "./apiCaller";
import { listedIn, readJson } from "./apiRequests";
import { readEach } from "../../../base/concurrently";

/** A resource that the API serves, in one of its versions. */
export interface ApiResource {
    /** For example `apps/v1`, or `v1` for the core group. */
    readonly apiVersion: string;
    /** As in a path, for example `deployments`. */
    readonly name: string;
    readonly kind: string;
    readonly namespaced: boolean;
    readonly verbs: readonly string[];
}

/** A part of the API that could not be read, and why. */
export interface UnreadableApi {
    readonly what: string;
    readonly why: string;
}

export interface ServedApis {
    /** In every served version, with each group's preferred version first. */
    readonly resources: readonly ApiResource[];
    /** Aggregated APIs, such as metrics.k8s.io, whose server does not respond. */
    readonly silent: readonly UnreadableApi[];
}

interface Group {
    readonly versions: readonly { readonly groupVersion: string }[];
    readonly preferredVersion: { readonly groupVersion: string };
}

/**
 * Discovers all of the cluster's resources
 * (https://kubernetes.io/docs/concepts/overview/kubernetes-api/#discovery-api).
 */
export async function readApis(api: ApiCaller): Promise<ServedApis> {
    const groups = listedIn<Group>(await readJson(api, "/apis"), "/apis", "groups");
    const versions = groups.flatMap(({ versions: all, preferredVersion: { groupVersion: first } }) => [
        first,
        ...all.map(({ groupVersion }) => groupVersion).filter((version) => version !== first),
    ]);
    const results = await readEach(["v1", ...versions], (apiVersion) =>
        orUnreadable(apiVersion, () => resourcesOf(api, apiVersion)),
    );
    return {
        resources: results.flatMap((result) => ("why" in result ? [] : result)),
        silent: results.flatMap((result) => ("why" in result ? [result] : [])),
    };
}

/** Each resource once: in its group's preferred version, or else in the next version that has it. */
export function preferred(resources: readonly ApiResource[]): readonly ApiResource[] {
    const byName = new Map<string, ApiResource>();
    for (const resource of resources) byName.getOrInsert(groupResource(resource), resource);
    return [...byName.values()];
}

/** A resource's name with its group, as `kubectl` accepts it: `deployments.apps`, or `pods` for the core group. */
export function groupResource({ apiVersion, name }: Pick<ApiResource, "apiVersion" | "name">): string {
    return withGroup(name, apiVersion);
}

/** The name of a resource or kind, with the group of its version. */
export function withGroup(name: string, apiVersion: string): string {
    const [group = "", version] = apiVersion.split("/");
    return version === undefined ? name : `${name}.${group}`;
}

/** The URL path of a resource's objects, in one namespace or in all. */
export function collectionPath({ apiVersion, name }: ApiResource, namespace?: string): string {
    const root = apiVersion.includes("/") ? "/apis" : "/api";
    const within = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
    return `${root}/${apiVersion}${within}/${name}`;
}

/**
 * The result of a read, or the error response that it got.
 * @throws NoAnswerError if no API server is reachable at all
 */
export async function orUnreadable<T extends object>(what: string, read: () => Promise<T>): Promise<T | UnreadableApi> {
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
    return listedIn<Omit<ApiResource, "apiVersion">>(await readJson(api, path), path, "resources")
        .filter(({ name }) => !name.includes("/"))
        .map(({ name, kind, namespaced, verbs }) => ({ apiVersion, name, kind, namespaced, verbs }));
}

import { ApiError, type ApiCaller } from "../../../maintenance/adapters/kubernetes/apiCaller";

/** An API that holds these Leases and ConfigMaps, and finds each only by its namespace and name. */
export function apiWith(...objects) {
    const indexOf = ({ namespace, name }) =>
        objects.findIndex(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
    const read = async (request) => objects[indexOf(request)] ?? Promise.reject(new ApiError(404, "not found", []));
    const replace = (request) => read(request).then(() => (objects[indexOf(request)] = request.body));
    const create = async ({ body }) => objects[objects.push(body) - 1];
    const client = Object.fromEntries(
        ["Lease", "ConfigMap"].flatMap((kind) =>
            Object.entries({ read, replace, create }).map(([verb, call]) => [`${verb}Namespaced${kind}`, call]),
        ),
    );
    return { api: { call: (_, request) => request(client, {}) } as unknown as ApiCaller, objects };
}

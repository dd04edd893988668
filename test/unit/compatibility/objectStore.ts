import { ApiError } from "../../../maintenance/ports/apiErrors";
import type { ApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";

/** An API that holds these Leases and ConfigMaps, and finds each only by its namespace and name. */
export function apiWith(...objects) {
    const indexOf = (path) => {
        const [namespace, , name] = path.split("/").slice(-3);
        return objects.findIndex(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
    };
    const read = async ({ path }) =>
        JSON.stringify(objects[indexOf(path)]) ?? Promise.reject(new ApiError(404, "not found", []));
    const send = async ({ method, path, body }) => {
        if (method === "GET") return read({ path });
        if (method === "PUT") await read({ path });
        objects[method === "PUT" ? indexOf(path) : objects.length] = JSON.parse(body);
        return body;
    };
    return { api: { call: send } as unknown as ApiCaller, objects };
}

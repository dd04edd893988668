import { ApiError, NOT_FOUND } from "../../../../../maintenance/ports/apiErrors";

/**
 * An API that stores probe pods, and leaves other reads to `reads`: a function for each resource (`pods`), or for one
 * object of it (`pods/name`), which gets the query, the namespace and the name.
 * @param admit may throw, or return the new pod's status
 */
export function withProbePods(reads, probes = [], admit = (_pod) => undefined) {
    function respond({ method, path, query = {}, body }) {
        const [, namespace, resource, name] = /\/v1(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?$/.exec(path);
        const index = probes.findIndex(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
        if (method === "POST") {
            const sent = JSON.parse(body);
            const pod = { ...sent, metadata: { ...sent.metadata, namespace } };
            probes.push({ ...pod, status: admit(pod) ?? { phase: "Running", podIP: "10.244.9.9" } });
            return pod;
        }
        if (query.labelSelector) return { items: probes };
        if (!name?.startsWith("quorate-network-probe"))
            return reads[name ? `${resource}/name` : resource]({ ...query, namespace, name });
        if (index < 0) throw new ApiError(NOT_FOUND, "not found", []);
        return method === "DELETE" ? probes.splice(index, 1)[0] : probes[index];
    }
    return { call: async (request) => Buffer.from(JSON.stringify(respond(request))) };
}

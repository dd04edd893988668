import { ApiError, NOT_FOUND } from "../../../../../maintenance/adapters/kubernetes/apiCaller";

/** Adds to a fake CoreV1Api what probe pods need. `admit` may throw, or return the new pod's status. */
export function withProbePods(core, probes = [], admit = (_pod) => undefined) {
    const index = ({ namespace, name }) =>
        probes.findIndex(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
    return {
        ...core,
        createNamespacedPod({ namespace, body }) {
            const pod = { ...body, metadata: { ...body.metadata, namespace } };
            probes.push({ ...pod, status: admit(pod) ?? { phase: "Running", podIP: "10.244.9.9" } });
        },
        readNamespacedPod(request) {
            if (!request.name.startsWith("quorate-network-probe")) return core.readNamespacedPod(request);
            if (index(request) < 0) throw new ApiError(NOT_FOUND, "not found", []);
            return probes[index(request)];
        },
        deleteNamespacedPod: (request) => probes.splice(index(request), 1),
        listPodForAllNamespaces: (request) =>
            request.labelSelector ? { items: [...probes] } : core.listPodForAllNamespaces(request),
    };
}

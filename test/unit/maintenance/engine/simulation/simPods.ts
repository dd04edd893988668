import { ApiError, NOT_FOUND, type ApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import type { ClusterReads } from "../../../../../maintenance/ports/clusterReads";
import { openPodControl } from "../../../../../maintenance/adapters/kubernetes/podControl";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { EvictablePod, EvictionResult } from "../../../../../maintenance/ports/pods";
import type { Random } from "./random";
import { presentPod, replace } from "./simControllers";
import { DAEMON } from "./simObjects";
import type { Request } from "./simPorts";
import { isSelected } from "./simReads";
import type { SimStore } from "./simStore";
import type { World } from "./world";
import { brokenByEviction, isKubeletOffline } from "./worldRules";

/** The simulated changes of pods, as the API server makes them. */
export function podChanges(world: World, store: SimStore, random: Random, request: Request) {
    return {
        evict: request(({ uid }: EvictablePod, { dryRun }: { readonly dryRun: boolean }): EvictionResult => {
            const object = store.list("v1/pods").find(({ metadata }) => metadata.uid === uid);
            if (object === undefined) return { kind: "gone" };
            const budget = exhaustedBudget(store, object);
            if (budget !== undefined) return { kind: "blocked", budget, reason: "no disruption allowed" };
            if (dryRun) return { kind: "evicted" };
            if (random.chance(world.denials))
                return { kind: "blocked", budget: "", reason: "a webhook denied the request" };
            const pod = presentPod(world, uid)!;
            if (world.surge && world.singles.has(pod.owner))
                world.violations.push(`the only pod of ${pod.owner} was evicted, though a new one could come first`);
            world.violations.push(...brokenByEviction(world, pod));
            replace(world, pod);
            return { kind: "evicted" };
        }),
        delete: request(({ uid }: EvictablePod) => {
            const pod = presentPod(world, uid);
            if (pod !== undefined) replace(world, pod);
        }),
        markUnready: request(({ uid, node }, { dryRun }) => {
            const host = world.hosts.get(node)!;
            if (uid === `${DAEMON}-${node}` && !dryRun && isKubeletOffline(world, host)) host.markedAt ??= world.now;
            return "";
        }),
    };
}

/** The PDB, as `namespace/name`, that selects a pod and allows no disruption. */
function exhaustedBudget(store: SimStore, pod): string | undefined {
    const { namespace } = pod.metadata;
    const found = store
        .list("policy/v1/poddisruptionbudgets")
        .filter(({ metadata, spec }) => metadata.namespace === namespace && isSelected(spec.selector, pod))
        .find(({ status }) => status.disruptionsAllowed < 1);
    return found && `${namespace}/${found.metadata.name}`;
}

/** The product's own readings of pods, on the simulated objects. */
export function podReadings(reads: ClusterReads, request: Request): ClusterPorts["pods"] {
    return openPodControl(apiOver(reads, request), reads);
}

/** Answers the reads that the product sends by path, and admits every dry run of a new pod. */
function apiOver(reads: ClusterReads, request: Request): ApiCaller {
    const admit = request(() => ({}));
    const get = async (path: string, labelSelector: string | undefined) => {
        const [, version, namespace, plural, name] =
            /^\/apis?\/(.*?v\d\w*)(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?$/.exec(path)!;
        const matchLabels = Object.fromEntries(labelSelector?.split(",").map((pair) => pair.split("=")) ?? []);
        const items = await reads.list(`${version}/${plural}`, { namespace, name, labels: { matchLabels } });
        if (name === undefined) return { items };
        if (items.length === 0) throw new ApiError(NOT_FOUND, `${plural} "${name}" not found`, []);
        return items[0];
    };
    return {
        call: async ({ method, path, query }) =>
            Buffer.from(JSON.stringify(await (method === "GET" ? get(path, query?.labelSelector) : admit()))),
    };
}

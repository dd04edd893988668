import { type Consent, isAccepted, type LossFinding } from "../../drain/checks/losses";
import { allLosses } from "../../drain/podVerdict";
import { ownerKey } from "../../drain/objects/podOwners";
import type { BudgetView, EvictablePod } from "../../ports/pods";
import { primaryBudgets } from "../../drain/evictions/primaries";
import type { InfrastructurePods, RunningCluster } from "../../ports/wholeCluster";
import { evictable } from "../../drain/evictablePods";
import { readBudgets } from "../../drain/evictions/budgets";

/**
 * The order in which pods are deleted.
 *
 * A primary that can fail over stops before its replicas, and after its operator. Its clean shutdown then sends the
 * replicas everything that it has acknowledged. In the other order it would accept writes that no replica gets, and
 * whichever replica starts first after the boot would be promoted without them.
 */
export const WAVES = ["first", "primaries", "replicas", "storage"] as const;

/** See {@link WAVES}. */
export type Wave = (typeof WAVES)[number];

/** How a shutdown stops the pods that have volumes. */
export interface PodOrder {
    readonly waves: Readonly<Record<Wave, readonly EvictablePod[]>>;
    /** What the shutdown may destroy, as a drain would, with or without consent. */
    readonly losses: readonly LossFinding[];
    /** The pods that stop with their hosts, like the pods without volumes, each with the reason. */
    readonly kept: readonly { readonly pod: EvictablePod; readonly why: string }[];
}

/** A webhook for these API groups may be needed to create a pod. */
const CORE_GROUPS = ["", "*", "apps"];

/** Reads the pods of these nodes, and orders them. A "yes" at the prompt only accepts a risk, so it lets no pod be deleted. */
export async function readPodOrder(
    api: RunningCluster,
    nodes: readonly string[],
    inventory: Consent,
): Promise<PodOrder> {
    const [pods, budgets, infrastructure] = await Promise.all([
        evictable(api.reads, nodes),
        readBudgets(api.reads),
        api.infrastructurePods(),
    ]);
    const losses = await allLosses(api, pods);
    const spared = new Set(losses.flatMap((loss) => (isAccepted(loss, inventory) ? [] : (loss.pod?.uid ?? []))));
    return { ...podOrder(pods, budgets, infrastructure, spared), losses };
}

/**
 * A PDB marks a primary. Without one, ordinal 0 of a StatefulSet goes last, as when it is scaled down. Pure.
 * @param spared the UIDs of the pods whose deletion would destroy something that is not disposable
 */
export function podOrder(
    pods: readonly EvictablePod[],
    budgets: readonly BudgetView[],
    { storage, webhooks }: InfrastructurePods,
    spared: ReadonlySet<string>,
): Omit<PodOrder, "losses"> {
    const whyKept = (pod: EvictablePod): string => {
        if (pod.owner === "") return "it has no controller";
        if (spared.has(pod.uid)) return "its deletion would destroy its state";
        if (pod.toleratesCordon) return "its replacement would start at once";
        const isNeeded = webhooks.get(pod.uid)?.some((group) => CORE_GROUPS.includes(group));
        return isNeeded ? "it serves an admission webhook, which could reject its replacement" : "";
    };
    const marked = primaryBudgets({ pods, budgets });
    const primaries = pods.filter(({ uid }) => uid in marked);
    const withPrimary = new Set(primaries.map(ownerKey));
    const groups = primaries.flatMap(({ owner }) => /^\w+\.(.+)\//.exec(owner)?.[1] ?? []);
    const isOperator = ({ uid }: EvictablePod) => webhooks.get(uid)?.some((group) => groups.includes(group));
    const waveOf = (pod: EvictablePod): Wave => {
        if (!pod.storage) return "first";
        if (storage.has(pod.uid)) return "storage";
        if (withPrimary.has(ownerKey(pod))) return pod.uid in marked ? "primaries" : "replicas";
        return /-0$/.test(pod.name) ? "primaries" : "first";
    };
    const isStorageNeeded = pods.some((pod) => pod.storage && !storage.has(pod.uid) && whyKept(pod) !== "");
    const forClients = (pod: EvictablePod) =>
        isStorageNeeded && waveOf(pod) === "storage" ? "it may serve the volume of a pod that keeps running" : "";
    const all = pods
        .filter((pod) => pod.storage || isOperator(pod))
        .map((pod) => ({ pod, why: whyKept(pod) || forClients(pod) }));
    const of = (wave: Wave) => all.filter(({ pod, why }) => why === "" && waveOf(pod) === wave).map(({ pod }) => pod);
    return {
        waves: { first: of("first"), primaries: of("primaries"), replicas: of("replicas"), storage: of("storage") },
        kept: all.filter(({ why }) => why !== ""),
    };
}

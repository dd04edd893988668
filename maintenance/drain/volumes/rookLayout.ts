import type { V1Pod } from "@kubernetes/client-node";
import type { BudgetView, StorageLayout } from "../../ports/pods";
import type { ClusterReads } from "../../ports/clusterReads";
import { orUndefined } from "../../ports/apiErrors";

const OSD = "rook-ceph-osd";
/** Rook pins one pod of each of these to every node that has a Ceph daemon. */
const NODE_DAEMONS = ["rook-ceph-crashcollector", "rook-ceph-exporter"];
const POOL_RESOURCES = ["cephblockpools", "cephfilesystems", "cephobjectstores", "cephobjectzones"] as const;

interface Pool {
    readonly failureDomain?: string;
    readonly replicated?: { readonly size?: number };
    readonly erasureCoded?: { readonly dataChunks?: number };
}

/** A Rook resource with Ceph pools. A CephBlockPool's spec is the pool itself, and the other kinds have several. */
interface PoolOwner {
    readonly spec?: Pool & { readonly metadataPool?: Pool; readonly dataPool?: Pool; readonly dataPools?: Pool[] };
}

/**
 * The failure domains of the OSDs whose PDBs Rook manages. Its one PDB allows one disruption. Once an OSD is down, Rook replaces that
 * PDB with blocking ones for all other failure domains, at the lowest level that any pool uses
 * (rook/rook, design/ceph/ceph-managed-disruptionbudgets.md).
 * @throws when the pools cannot be read
 */
export async function rookLayout(reads: ClusterReads, budgets: readonly BudgetView[]): Promise<StorageLayout> {
    const managed = budgets.filter(({ name, isManaged }) => isManaged && (name === OSD || name.startsWith(`${OSD}-`)));
    const domains: Record<string, string> = {};
    const dataless: string[] = [];
    for (const namespace of new Set(managed.map((budget) => budget.namespace))) {
        const [levels, pods] = await Promise.all([poolLevels(reads, namespace), reads.list("v1/pods", { namespace })]);
        for (const pod of pods) {
            const { uid = "", labels: { app = "" } = {} } = pod.metadata ?? {};
            if (app === OSD) domains[uid] = `${namespace}/${domainOf(pod, levels)}`;
            if (NODE_DAEMONS.includes(app)) dataless.push(uid);
        }
    }
    return { domains, dataless };
}

/** Equal for OSDs that share their place at every level. An OSD whose place is unknown shares it with no other. */
function domainOf({ metadata }: V1Pod, levels: readonly string[]): string {
    return levels.map((level) => metadata?.labels?.[`topology-location-${level}`] ?? metadata?.uid).join("/");
}

/** Such as `zone` or `rack`. The default is `host`. */
async function poolLevels(reads: ClusterReads, namespace: string): Promise<string[]> {
    const lists = POOL_RESOURCES.map((resource) =>
        orUndefined(reads.list(`ceph.rook.io/v1/${resource}`, { namespace })),
    );
    const owners = (await Promise.all(lists)).flatMap((list) => list ?? []) as PoolOwner[];
    // Skip empty pools, which an object store has if it uses the pools of another resource.
    const levels = owners
        .flatMap(({ spec = {} }) => [spec, spec.metadataPool, spec.dataPool, ...(spec.dataPools ?? [])])
        .filter((pool) => pool?.failureDomain || pool?.replicated?.size || pool?.erasureCoded?.dataChunks)
        .map((pool) => pool?.failureDomain || "host");
    return levels.length === 0 ? ["host"] : [...new Set(levels)];
}

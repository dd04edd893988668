import { hasOwnCni } from "../../../model/cluster/network";
import { type ClusterInventory, inventoryHosts, inventoryNodes, parseInventory } from "../../../model/inventory";
import { minorDistance } from "../../../model/release";
import { parses } from "../../../model/storedValues";
import { Version } from "../../../model/version";
import { errorLine, RefusedError } from "../../base/errors";
import { distributionOf } from "../../ports/distributions/distribution";
import { findSnapshot, type SnapshotCluster, snapshotProblems } from "../../ports/findSnapshot";
import type { Report } from "../../ports/report";
import type { NewerObjects, OtherCluster, RestoreReadings } from "../../ports/restore";
import type { SnapshotManifest, SnapshotPlace } from "../../ports/snapshots";
import { restorePlan, type RestorePlan } from "../../report/restoreText";

/** Settings that a cluster's objects or clients depend on, and that a restore cannot change. */
const FIXED: Readonly<Record<string, (inventory: ClusterInventory) => string>> = {
    endpoint: ({ endpoint }) => `${endpoint.address}:${endpoint.port}`,
    "pod CIDR": ({ network }) => network.pods,
    "Service CIDR": ({ network }) => network.services,
    "cluster domain": ({ network }) => network.domain,
    "pod network": (cluster) => (hasOwnCni(cluster) ? "the operator's own" : "quorate's"),
    "kube-proxy": ({ network }) => (network.kubeProxy === false ? "disabled" : "enabled"),
};

/** A snapshot that can be restored, and what that would change. */
export interface SnapshotInspection {
    readonly snapshot: SnapshotManifest;
    /** A location that has an intact copy. */
    readonly place: SnapshotPlace;
    readonly identities: string;
    readonly plan: RestorePlan;
    /** Missing when it is a snapshot of this cluster. */
    readonly other?: OtherCluster | undefined;
    /** Its Secrets may be encrypted with a key that a rotation has retired since. */
    readonly hasRetiredKeys: boolean;
    /** The highest revision that etcd is known to have reached. */
    readonly revision: number;
    /** The UIDs of the snapshot's namespaces; empty if no etcd member responds. */
    readonly uids: Readonly<Record<string, string>>;
    /** Whether the snapshot has the add-ons of a Kubernetes version other than the one that the control planes run. */
    readonly hasOtherVersion: boolean;
}

interface InspectionRequest {
    readonly name: string;
    /** Secret keys of age, one per line. */
    readonly identities: string;
    readonly options: { readonly fromCluster?: string | undefined };
    /**
     * Whether an interrupted restore is being resumed, so that the operator has already confirmed the snapshot's
     * origin.
     */
    readonly isResumed?: boolean;
    readonly hosts: readonly string[];
}

/**
 * Reads and decrypts a snapshot, and changes nothing.
 * @throws ConfigError for an unknown name
 * @throws RefusedError if it cannot be restored on this cluster
 */
export async function inspectSnapshot(
    { inventory, snapshots }: SnapshotCluster,
    ports: Pick<RestoreReadings, "newerThan" | "kubernetesVersion">,
    { name, identities, options, hosts, isResumed = false }: InspectionRequest,
    report: Report,
): Promise<SnapshotInspection> {
    const cluster = options.fromCluster ?? (isResumed ? clusterOf(name) : undefined);
    const { snapshot, places } = findSnapshot(await snapshots.contents(cluster), inventory, name);
    const refuse = (...why: readonly string[]) => new RefusedError(`restore of ${name}`, why, "no member was touched");
    const isOther = snapshot.founding !== (inventory.foundingId ?? "");
    const { otherClusterBlockers } = distributionOf(inventory).restore;
    if (isOther && otherClusterBlockers.length > 0) throw refuse(...otherClusterBlockers);
    if (!isResumed && isOther !== (options.fromCluster !== undefined)) throw refuse(describeOrigin(snapshot, isOther));
    const running = await runningVersion(inventory, ports);
    const taken = parses(() => Version.parse(snapshot.kubernetes)) ? Version.parse(snapshot.kubernetes).bare : running;
    const damaged: string[] = [];
    let place: SnapshotPlace | undefined;
    for (place of places) {
        const found = await snapshots.checksum(place, snapshot, report).catch(errorLine);
        if (found === snapshot.sha256) break;
        damaged.push(`${place.name} has no intact copy: ${found}, expected sha256 ${snapshot.sha256}`);
    }
    if (place === undefined || damaged.length === places.length) throw refuse(...damaged);
    const { host, today } = await newerObjects(inventory, ports, snapshot, place, hosts);
    const opened = await snapshots
        .open({ ...place, host }, snapshot, { identities, deep: today !== undefined }, report)
        .catch((error: unknown) => {
            throw refuse(errorLine(error));
        });
    const theirs = isOther ? parseInventory(JSON.parse(opened.inventory), `inventory in ${name}`) : undefined;
    const wrong = [
        ...snapshotProblems(opened, snapshot),
        ...(theirs ? otherClusterProblems(theirs, inventory) : []),
        ...(theirs ? distributionOf(theirs).restore.otherClusterBlockers : []),
        ...snapshotVersionProblems(taken, running),
    ];
    if (wrong.length > 0) throw refuse(...wrong);
    const other = theirs && otherCluster(theirs, inventory);
    return {
        snapshot,
        place,
        identities,
        plan: restorePlan(snapshot, hosts, opened.objects, today, other),
        other,
        hasRetiredKeys: opened.hasRetiredKeys === true,
        revision: Math.max(snapshot.database.revision, today?.revision ?? 0),
        uids: opened.uids,
        hasOtherVersion: taken !== running,
    };
}

/** The newest Kubernetes version on a control plane; the declared one if none reports any. */
async function runningVersion(
    inventory: ClusterInventory,
    ports: Pick<RestoreReadings, "kubernetesVersion">,
): Promise<string> {
    const hosts = inventoryHosts(inventory, "control-plane");
    const answers = await Promise.allSettled(
        hosts.map(async ({ name }) => Version.parse(await ports.kubernetesVersion(name))),
    );
    const found = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
    return (found.toSorted((left, right) => left.compare(right)).at(-1) ?? Version.parse(inventory.versions.kubernetes))
        .bare;
}

/** A snapshot's name starts with CLUSTER-FOUNDING-TIME. */
function clusterOf(name: string): string | undefined {
    return /^(.+?)-[0-9a-f]{0,8}-\d{8}T\d{6}Z-/.exec(name)?.[1];
}

/** Why `--from-cluster` is missing, or wrong. */
function describeOrigin({ cluster }: SnapshotManifest, isOther: boolean): string {
    return isOther
        ? `it is of an earlier cluster named ${cluster}, with other keys and hosts; to restore its state here, add --from-cluster ${cluster}`
        : "it is a snapshot of this cluster; leave --from-cluster out";
}

/** The host on which to open the snapshot and, if an etcd member responds there, what has changed since. */
async function newerObjects(
    inventory: ClusterInventory,
    ports: Pick<RestoreReadings, "newerThan">,
    snapshot: SnapshotManifest,
    place: SnapshotPlace,
    hosts: readonly string[],
): Promise<{ readonly host: string; readonly today?: NewerObjects }> {
    const hasStores = (inventory.snapshotPolicy?.stores ?? []).length > 0;
    const isExternal = inventory.etcd.topology === "external";
    // With external etcd, any control plane can query the members.
    for (const host of hasStores && !isExternal ? hosts : [place.host]) {
        const today = await ports.newerThan(host, snapshot.database.revision).catch(() => undefined);
        if (today !== undefined) return { host, today };
    }
    return { host: place.host };
}

/** Every reason why another cluster's snapshot cannot be restored on this one. */
export function otherClusterProblems(theirs: ClusterInventory, own: ClusterInventory): readonly string[] {
    return Object.entries(FIXED).flatMap(([what, read]) =>
        read(theirs) === read(own)
            ? []
            : [`its ${what} was ${read(theirs)}, here it is ${read(own)}: create this cluster with the same value`],
    );
}

/** API servers read what the minor version before them has written, and nothing newer (kubernetes.io/releases/version-skew-policy). */
export function snapshotVersionProblems(snapshot: string, running: string): readonly string[] {
    if ([0, 1].includes(minorDistance(snapshot, running))) return [];
    const [then, now] = [Version.parse(snapshot), Version.parse(running)];
    return [
        `it had Kubernetes ${then}, this cluster has ${now}: create a cluster with ${then}, restore it there with --from-cluster, then upgrade`,
    ];
}

/** Describes the snapshot's cluster, compared with this one. Pure. */
export function otherCluster(theirs: ClusterInventory, own: ClusterInventory): OtherCluster {
    const here = new Set(inventoryNodes(own).map(({ name }) => name));
    const nodes = inventoryNodes(theirs).map(({ name }) => name);
    return {
        cluster: theirs.clusterName,
        sameNodes: nodes.filter((name) => here.has(name)),
        lostNodes: nodes.filter((name) => !here.has(name)),
    };
}

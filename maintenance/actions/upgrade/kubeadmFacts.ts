import { type ClusterInventory, type InventoryHost, inventoryNodes } from "../../../model/inventory";
import { isOlder, oldestFirst, packagedRelease, type Release } from "../../../model/release";
import type { Addon } from "../../../steps/release/releaseScripts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { errorLine } from "../../base/errors";
import { findingsOf } from "../../base/check";
import type { ClusterPorts } from "../../ports/clusterPorts";
import {
    type KubeadmCluster,
    type KubeadmTarget,
    type ManualEdit,
    type NodePreview,
    tagVersion,
} from "../../ports/kubeadm";
import type { Report } from "../../ports/report";
import { queryEach } from "../../base/concurrently";
import {
    addonTarget,
    etcdTarget,
    etcdTargetProblems,
    etcdWarnings,
    type NodeVersions,
    reachableEtcd,
    runtimeWarnings,
    targetProblems,
} from "./kubeadmRules";
import { onEveryHost, refuseIfAny, withHosts } from "./onEveryHost";
import { apiObstacles, gatherPackageFacts, type UpgradeFacts, type UpgradeChoices } from "./upgradeFacts";

// Gathers the facts for `quorate upgrade --kubernetes`, which upgrades a cluster that was created with kubeadm.

/** An upgrade of a kubeadm cluster that is being planned. */
export interface KubeadmQuery {
    readonly inventory: ClusterInventory;
    /** Without a leading `v`. */
    readonly version: string;
    readonly choices: UpgradeChoices;
    readonly ports: ClusterPorts;
    readonly report: Report;
}

/**
 * Progress comes from the running versions, so an upgrade that was started by hand is finished. The new kubeadm and kubelet are
 * unpacked on the hosts only for the duration of this call; the control planes' new images stay.
 * @throws RefusedError for a version that the cluster cannot get
 */
export async function gatherKubeadmFacts(query: KubeadmQuery): Promise<UpgradeFacts> {
    const { inventory, version, choices, ports } = query;
    const names = inventoryNodes(inventory).map(({ name }) => name);
    const nodes = [...(await onEveryHost(names, (name) => versionsOf(inventoryHost(inventory, name), ports))).values()];
    refuseIfAny(targetProblems(nodes, version, choices.selected));
    // Include control planes that already have the version: they may still need a new etcd, or have to update kubeadm's
    // objects.
    const involved = nodes
        .filter(({ host, oldest, newest }) =>
            host.role === "control-plane"
                ? !isOlder(version, newest)
                : oldest !== version && choices.selected.includes(host.name),
        )
        .map(({ host }) => host.name);
    try {
        return await inspect(query, nodes, involved);
    } finally {
        await queryEach(involved, (name) => ports.kubernetesPackages.clean(name, "resolved"));
    }
}

async function versionsOf(host: InventoryHost, ports: ClusterPorts): Promise<NodeVersions> {
    const { versions, unhealthy } = await ports.releases.running(host.name);
    // These health checks must pass now, because they decide later whether the upgrade is rolled back.
    if (unhealthy.length > 0) throw new Error(`a health check fails: ${unhealthy.join("; ")}`);
    const manifests = host.role === "control-plane" ? await ports.kubeadm.manifestVersions(host.name) : undefined;
    const running = (wanted: string) => versions.filter(({ key }) => key === wanted).map(({ version }) => version);
    const all = oldestFirst([...running("kubernetes"), ...(manifests?.kubernetes ?? [])]);
    const [tag, [version]] = [manifests?.etcdTag, running("etcd")];
    return { host, oldest: all[0] ?? "", newest: all.at(-1) ?? "", ...(tag && version && { etcd: { tag, version } }) };
}

async function inspect(query: KubeadmQuery, nodes: readonly NodeVersions[], involved: string[]): Promise<UpgradeFacts> {
    const { inventory, version, choices, ports, report } = query;
    const offers = await onEveryHost(involved, (name) => ports.kubernetesPackages.resolve(name, `v${version}`, report));
    const controlPlane = involved.find((name) => inventoryHost(inventory, name).role === "control-plane");
    const tags = controlPlane === undefined ? {} : await ports.kubeadm.imageTags(controlPlane, version);
    const wantedEtcd = etcdTarget(nodes, tags["etcd"]);
    const etcdTag = wantedEtcd && reachableEtcd(nodes, wantedEtcd);
    const to = packagedRelease(version, tagVersion(etcdTag ?? ""));
    const previews = await onEveryHost(involved, (name) =>
        checkedPreview(query, name, { kubernetes: version, etcdTag }),
    );
    const packages = await gatherPackageFacts(inventory, choices, ports, report);
    const hosts = inventory.hosts.map((host) => {
        const [node, preview] = [nodes.find((each) => each.host === host), previews.get(host.name)];
        const facts = packages.hosts.find((each) => each.host === host) ?? { host, updates: [], needsReboot: false };
        return { ...facts, preview, offer: offers.get(host.name), ...(node && { from: releaseOf(node, to, preview) }) };
    });
    const cluster = await ports.kubeadm.cluster();
    const { images, warnings, ...addons } = await inspectAddons(cluster, tags, controlPlane ?? "", ports);
    const perHost = (lines: (name: string) => readonly string[] | undefined): string[] =>
        withHosts(choices.selected.flatMap((host) => (lines(host) ?? []).map((line) => ({ host, line }))));
    warnings.push(...perHost((name) => offers.get(name)?.warnings), ...perHost((name) => previews.get(name)?.warnings));
    warnings.push(...etcdWarnings(wantedEtcd, etcdTag), ...runtimeWarnings(await ports.nodes.list()));
    return {
        to,
        hosts,
        cluster: { recorded: { kubernetes: cluster.version }, images },
        findings: [
            ...packages.findings,
            ...findingsOf("problem", [
                ...etcdTargetProblems(nodes, to.etcd),
                ...perHost((name) => previews.get(name)?.blockers),
                ...(await apiObstacles(hosts, to, ports).catch((error: unknown) => [errorLine(error)])),
            ]),
        ],
        kubeadm: { ...addons, etcdTag, warnings },
    };
}

/**
 * Previews a node's upgrade. For a selected node, it also pulls the new images, and has their binaries validate the
 * node's settings.
 */
async function checkedPreview(
    { choices, ports, report }: KubeadmQuery,
    node: string,
    target: KubeadmTarget,
): Promise<NodePreview> {
    const preview = await ports.kubeadm.preview(node, target);
    // The settings cannot be checked while a conflict keeps the new files from being rendered.
    if (!choices.selected.includes(node) || preview.blockers.length > 0) return preview;
    try {
        if (preview.images.length > 0) await ports.kubeadm.pull(node, preview.images, report);
        const { problems, warnings } = await ports.kubeadm.checkSettings(node, target);
        return { ...preview, blockers: problems, warnings: [...preview.warnings, ...warnings] };
    } catch (error) {
        return { ...preview, blockers: [errorLine(error)] };
    }
}

function releaseOf({ oldest, etcd }: NodeVersions, to: Release, preview: NodePreview | undefined): Release {
    const from = packagedRelease(oldest, etcd?.version ?? to.etcd);
    return preview?.changesEtcd && from.etcd === to.etcd ? { ...from, etcdSettings: "previous" } : from;
}

async function inspectAddons(
    cluster: KubeadmCluster,
    tags: Readonly<Record<string, string>>,
    controlPlane: string,
    ports: ClusterPorts,
) {
    const images: Partial<Record<Addon, string>> = {};
    const addons: Record<string, string> = {};
    const [pulled, warnings, edits]: [string[], string[], ManualEdit[]] = [[], [], []];
    for (const addon of cluster.addons.filter(({ name }) => name in tags)) {
        const { image, warning } = addonTarget(addon, tags[addon.name]);
        if (warning !== undefined) warnings.push(warning);
        if (image !== undefined) {
            images[addon.name] = addon.image;
            addons[addon.name] = image;
            if (!addon.hasPullSecrets) pulled.push(image);
        }
        if (addon.leftAlone !== undefined) continue;
        await ports.kubeadm.addonEdits(controlPlane, addon.name).then(
            (found) => edits.push(...found),
            (error: unknown) =>
                warnings.push(`edits of ${addon.name} are kept, but cannot be listed: ${errorLine(error)}`),
        );
    }
    return { images, addons, pulled, warnings, edits };
}

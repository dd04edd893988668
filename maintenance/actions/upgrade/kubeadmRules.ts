import type { InventoryHost } from "../../../model/inventory";
import { isOlder, minorDistance } from "../../../model/release";
import { shortList } from "../../base/shortList";
import { imageParts, isUpstreamTag, type KubeadmAddon, tagVersion } from "../../ports/kubeadm";
import type { NodeFacts } from "../../ports/nodes";
import { ETCD_NEEDS, minorOf } from "./upgradeRules";

// The version rules for upgrading a kubeadm cluster: Kubernetes, etcd, containerd and the add-ons.

const OLDEST_TARGET = "1.34.0";

/** The versions of a node's processes and manifests. They differ in the middle of an upgrade by hand. */
export interface NodeVersions {
    readonly host: InventoryHost;
    readonly oldest: string;
    readonly newest: string;
    /** Missing unless kubeadm manages a member there. The tag is the manifest's, and the version is the process's. */
    readonly etcd?: { readonly tag: string; readonly version: string } | undefined;
}

function listed(nodes: readonly NodeVersions[], versionOf: (node: NodeVersions) => string): string {
    return [...Map.groupBy(nodes, versionOf)]
        .map(([version, same]) => `${version} on ${shortList(same.map(({ host }) => host.name))}`)
        .join("; ");
}

/** Why the selected nodes cannot get this version. A worker that fell behind may catch up in steps. Pure. */
export function targetProblems(nodes: readonly NodeVersions[], target: string, selected: readonly string[]): string[] {
    if (isOlder(target, OLDEST_TARGET))
        return [`quorate upgrades to Kubernetes ${minorOf(OLDEST_TARGET)} or newer: use kubeadm to reach ${target}`];
    const chosen = nodes.filter(({ host }) => selected.includes(host.name));
    const newer = chosen.filter(({ newest }) => isOlder(target, newest));
    if (newer.length > 0)
        return [
            `Kubernetes ${target} would be a downgrade (${listed(newer, ({ newest }) => newest)}): pass the newest running version, or select only other hosts`,
        ];
    const movesApi = chosen.some(({ host, oldest }) => host.role === "control-plane" && oldest !== target);
    const behind = (movesApi ? nodes : chosen).filter(({ oldest }) => minorDistance(oldest, target) > 1);
    if (behind.length === 0) return [];
    return [
        `Kubernetes ${target} skips a minor version (${listed(behind, ({ oldest }) => oldest)}): upgrade these hosts by one minor version at a time`,
    ];
}

/**
 * The etcd image tag to upgrade to: the one that kubeadm proposes, unless a member already has that version or a newer
 * one. Undefined for external etcd. Pure.
 */
export function etcdTarget(nodes: readonly NodeVersions[], proposed: string | undefined): string | undefined {
    const tags = nodes.flatMap(({ etcd }) => etcd?.tag ?? []);
    const version = (tag: string): string => tagVersion(tag) ?? "0.0.0";
    if (tags.length === 0) return undefined;
    return [...tags, proposed ?? ""].reduce((best, tag) => (isOlder(version(best), version(tag)) ? tag : best));
}

/**
 * The etcd image tag for this upgrade: `tag` itself, or the intermediate release that every member must run first.
 * Pure.
 */
export function reachableEtcd(nodes: readonly NodeVersions[], tag: string): string {
    const needed = ETCD_NEEDS[minorOf(tagVersion(tag) ?? "")];
    const versions = nodes.flatMap(({ etcd }) => etcd?.version ?? []);
    if (needed === undefined || !versions.some((version) => isOlder(version, needed))) return tag;
    // A member that has the new minor version is not downgraded.
    if (versions.some((version) => minorDistance(needed, version) > 0)) return tag;
    return reachableEtcd(nodes, etcdTarget(nodes, tag.startsWith("v") ? `v${needed}` : `${needed}-0`) ?? tag);
}

/** A warning about what is left for another run. Pure. */
export function etcdWarnings(wantedTag: string | undefined, tag: string | undefined): string[] {
    if (wantedTag === tag) return [];
    const [wanted, reached] = [wantedTag, tag].map((each) => tagVersion(each ?? ""));
    return [
        `etcd gets ${reached} instead of kubeadm's ${wanted}, because every member needs that release before the next minor version; to upgrade etcd further, run the same command again afterwards, which drains no node`,
    ];
}

/** Why the members cannot get this version of etcd. Pure. */
export function etcdTargetProblems(nodes: readonly NodeVersions[], target: string): string[] {
    const needed = ETCD_NEEDS[minorOf(target)];
    const behind = nodes.filter(
        ({ etcd }) => etcd && (needed ? isOlder(etcd.version, needed) : minorDistance(etcd.version, target) > 1),
    );
    if (behind.length === 0) return [];
    const tag = needed ? `${needed}-0` : "that version";
    // Once a member runs the target's minor version, etcdTarget would ignore an older pinned tag, so advise editing the
    // manifests instead.
    const remedy = nodes.some(({ etcd }) => etcd && minorDistance(etcd.version, target) === 0)
        ? `set the image tag to ${tag} in /etc/kubernetes/manifests/etcd.yaml on these hosts, one at a time`
        : `set etcd.local.imageTag to ${tag} in the ConfigMap kubeadm-config and upgrade, then remove it and upgrade again`;
    return [
        `etcd ${target} needs ${needed ?? "the previous minor version"} or newer on every member (${listed(behind, ({ etcd }) => etcd?.version ?? "")}): ${remedy}`,
    ];
}

/**
 * containerd 1 lacks the CRI call RuntimeConfig. That refuses nothing yet: kubelet's fallback, whose removal is announced for 1.38, is
 * still in 1.38.0-rc.0 (getCgroupDriverFromCRI in cmd/kubelet/app/server.go). Pure.
 */
export function runtimeWarnings(nodes: readonly Pick<NodeFacts, "name" | "containerRuntimeVersion">[]): string[] {
    const old = nodes.filter(({ containerRuntimeVersion }) => /^containerd:\/\/v?1\./.test(containerRuntimeVersion));
    if (old.length === 0) return [];
    const found = [...Map.groupBy(old, (node) => node.containerRuntimeVersion.replace("://", " "))].map(
        ([runtime, same]) => `${runtime} on ${shortList(same.map(({ name }) => name))}`,
    );
    return [
        `${found.join("; ")}: Kubernetes has announced that kubelet will not start with containerd 1 from version 1.38 on; install containerd 2.0 or newer before that version, between \`quorate drain\` and \`quorate undrain\``,
    ];
}

/** An add-on keeps its registry, and is never downgraded. Returns its new image, a warning, or neither. Pure. */
export function addonTarget(addon: KubeadmAddon, proposed: string | undefined): { image?: string; warning?: string } {
    const { repository, tag, digest } = imageParts(addon.image);
    const [from, to] = [tagVersion(tag), tagVersion(proposed ?? "")];
    if (to === undefined || (from !== undefined && !isOlder(from, to))) return {};
    const why = addon.leftAlone ?? (digest || !isUpstreamTag(tag) ? "its image has a digest or a custom tag" : "");
    // CoreDNS's tags on Docker Hub have no `v`.
    if (why === "") return { image: `${repository}:${tag.startsWith("v") ? proposed : proposed?.replace(/^v/, "")}` };
    return { warning: `${addon.name} is not upgraded, because ${why}; upgrade it to ${proposed} yourself` };
}

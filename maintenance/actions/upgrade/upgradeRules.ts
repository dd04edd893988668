import { isNode } from "../../../model/hosts";
import { type ClusterInventory, inventoryMembers } from "../../../model/inventory";
import { changedKeys, isOlder, minorDistance, type Release, UNMANAGED } from "../../../model/release";
import type { ReportedKey } from "../../ports/releases";
import type { HostFacts, UpgradeFacts } from "./upgradeFacts";

// The version skew rules that an upgrade must satisfy. A blocker is a message that refuses the upgrade.

/** By etcd minor version, the oldest release from which it is reached (etcd's upgrade guides). */
export const ETCD_NEEDS: Readonly<Record<string, string>> = { "3.6": "3.5.26", "3.7": "3.6.11" };
/** By Kubernetes minor version, the oldest containerd that containerd's RELEASES.md recommends. */
const CONTAINERD_FOR: Readonly<Record<string, string>> = { "1.35": "2.1.5", "1.36": "2.2.0", "1.37": "2.3.0" };
/** containerd's long-term stable minor versions, in order. Its RELEASES.md supports an upgrade from each to the next. */
const CONTAINERD_LTS: readonly string[] = ["2.0", "2.3"];

/** `1.36` for `1.36.3`. */
export const minorOf = (version: string): string => version.split(".", 2).join(".");

/** Either direction counts, so that an upgrade can be reverted. */
function skipsContainerd(from: string, to: string): boolean {
    const [first, second] = [CONTAINERD_LTS.indexOf(minorOf(from)), CONTAINERD_LTS.indexOf(minorOf(to))];
    return Math.abs(first >= 0 && second >= 0 ? first - second : minorDistance(from, to)) > 1;
}

/** Every version that these hosts run, with `cp1, cp2 run 1.35.4` for a message. */
function running(hosts: readonly HostFacts[], key: ReportedKey): { version: string; text: string }[] {
    const known = hosts.filter(({ from }) => from !== undefined);
    return [...Map.groupBy(known, ({ from }) => from?.[key] ?? "")].map(([version, same]) => ({
        version,
        text: `${same.map(({ host }) => host.name).join(", ")} ${same.length === 1 ? "runs" : "run"} ${version}`,
    }));
}

/** Every version rule that the upgrade of the selected hosts would break. Pure. */
export function versionProblems(
    inventory: ClusterInventory,
    facts: UpgradeFacts,
    selected: readonly string[],
): string[] {
    const nodes = facts.hosts.filter(({ host }) => isNode(host));
    // The other rules for a kubeadm cluster are in kubeadmRules.ts.
    if (facts.kubeadm) return skewBlockers(facts, nodes, selected);
    const members = facts.hosts.filter(({ host }) => inventoryMembers(inventory).includes(host));
    const containerd = running(nodes, "containerd")
        .filter(({ version }) => skipsContainerd(version, facts.to.containerd))
        .map(
            ({ text }) =>
                `containerd ${facts.to.containerd} skips a minor version (${text}): ${skipAdvice(facts, "containerd")}`,
        );
    return [
        ...kubernetesBlockers(facts, nodes),
        ...skewBlockers(facts, nodes, selected),
        ...etcdBlockers(facts, members),
        ...containerd,
    ];
}

/**
 * Advice for an upgrade that would skip a minor version. Once the control planes run the declared version, an
 * intermediate one can no longer be declared for a lagging worker.
 */
function skipAdvice({ to, hosts }: UpgradeFacts, key: ReportedKey): string {
    const isReached = hosts.every(
        ({ host, from = to }) => host.role !== "control-plane" || minorDistance(from[key], to[key]) === 0,
    );
    return isReached
        ? "remove each such worker from `hosts`, run `pulumi up`, and add it again; or skip it with --out-of-service"
        : "declare one minor version at a time";
}

function kubernetesBlockers(facts: UpgradeFacts, nodes: readonly HostFacts[]): string[] {
    const { to, cluster } = facts;
    const recorded = cluster && {
        version: cluster.recorded.kubernetes,
        text: `the cluster is at ${cluster.recorded.kubernetes}`,
    };
    const all = [...running(nodes, "kubernetes"), ...(recorded ? [recorded] : [])];
    const skipping = all.filter(({ version }) => Math.abs(minorDistance(version, to.kubernetes)) > 1);
    if (skipping.length > 0)
        return [
            `Kubernetes ${to.kubernetes} skips a minor version (${skipping.map(({ text }) => text).join(", ")}): ${skipAdvice(facts, "kubernetes")}`,
        ];
    if (recorded === undefined || minorDistance(recorded.version, to.kubernetes) >= 0) return [];
    return [
        `Kubernetes ${to.kubernetes} is an older minor version (${recorded.text}): first restore a snapshot of ${minorOf(to.kubernetes)}`,
    ];
}

/** A kubelet is never a newer minor version than an API server. */
function skewBlockers({ to }: UpgradeFacts, nodes: readonly HostFacts[], selected: readonly string[]): string[] {
    const after = (role: string): { name: string; version: string }[] =>
        nodes
            .filter(({ host }) => host.role === role)
            .map(({ host: { name }, from = to }) => ({
                name,
                version: (selected.includes(name) ? to : from).kubernetes,
            }));
    return after("control-plane").flatMap((server) => {
        const newer = after("worker").filter(({ version }) => minorDistance(server.version, version) > 0);
        if (newer.length === 0) return [];
        const names = newer.map(({ name }) => name).join(", ");
        return [`kubelet on ${names} would be newer than the API server of ${server.name}: select all of these hosts`];
    });
}

function etcdBlockers({ to, hosts }: UpgradeFacts, members: readonly HostFacts[]): string[] {
    const versions = running(members, "etcd");
    const distances = versions.map(({ version }) => minorDistance(version, to.etcd));
    if (distances.every((distance) => distance === 0)) return [];
    const found = versions.map(({ text }) => text).join(", ");
    const needed = ETCD_NEEDS[minorOf(to.etcd)];
    const rules: readonly (readonly [isBroken: boolean, why: string])[] = [
        [
            distances.some((distance) => Math.abs(distance) > 1),
            "skips a minor version: declare one minor version at a time",
        ],
        [
            distances.every((distance) => distance < 0),
            "is an older minor version than that of etcd's data: declare the one that runs",
        ],
        [
            needed !== undefined && versions.some(({ version }) => isOlder(version, needed)),
            `needs ${needed} or newer on every member: upgrade to that first`,
        ],
        [
            hosts.some(({ from }) => from !== undefined && from.kubernetes !== to.kubernetes),
            "is another minor version, which needs an upgrade of its own: do not change Kubernetes in the same one",
        ],
    ];
    return rules.filter(([isBroken]) => isBroken).map(([, why]) => `etcd ${to.etcd} (${found}) ${why}`);
}

/** Why a host cannot activate the declared release. Pure. */
export function stagingProblems({ host, releases, from }: HostFacts, to: Release): string[] {
    if (releases === undefined) return [];
    const again = (step: string): string => `run \`pulumi up --replace '**:Command::${host.name}-${step}'\``;
    if (from === undefined) return [`${host.name} has not recorded its active release: ${again("prepare")}`];
    if (changedKeys(from, to).length === 0) return [];
    if (releases.staged === undefined || changedKeys(releases.staged, to).length > 0)
        return [`the declared release is not staged on ${host.name}: ${again("prepare")}`];
    return [
        ...releases.damaged.map((file) => `${file} on ${host.name} is damaged: ${again("prepare")}`),
        ...releases.missingImages.map((image) => `${host.name} lacks the image ${image}: ${again("runtime")}`),
        ...releases.binaries
            .filter(({ key, version }) => version !== to[key])
            .map(
                ({ component, key, version }) =>
                    `the staged ${component} on ${host.name} is ${version}, not ${to[key]}: make \`artifacts\` match \`versions\`, and run \`pulumi up\``,
            ),
    ];
}

/** What is allowed, but not recommended. Pure. */
export function versionWarnings({ kubernetes, containerd }: Release): string[] {
    const oldest = CONTAINERD_FOR[minorOf(kubernetes)];
    if (oldest === undefined || containerd === UNMANAGED || !isOlder(containerd, oldest)) return [];
    return [`containerd ${oldest} or newer is recommended for Kubernetes ${kubernetes}; ${containerd} is declared`];
}

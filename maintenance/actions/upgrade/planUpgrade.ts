import { isNode } from "../../../model/hosts";
import { type ClusterInventory, type InventoryHost, inventoryMembers } from "../../../model/inventory";
import { changedKeys, minorDistance, type Release, type ReleaseKey } from "../../../model/release";
import { type Addon, addonImage, isOwnAddon, type Service, SERVICES } from "../../../steps/release/releaseScripts";
import { findingsOf } from "../../base/check";
import { workerSteps } from "../../checks/disruption/batches";
import { surgingPods, withoutSurging } from "../../drain/checks/singlePods";
import type { ManualEdit } from "../../ports/kubeadm";
import { primariesLast } from "../../drain/evictions/primaries";
import { type DisruptionFacts, zoneOrder } from "../../ports/disruptionFacts";
import { remediesFor } from "../../ports/distributions/distribution";
import { plannedHosts, type Step, withFirstWorkerAlone } from "../../engine/plan";
import { oneByOne } from "../../rolling/rolling";
import { zoneByZone } from "../../rolling/zoneByZone";
import type { DrainRequest } from "../../rolling/draining";
import type { Planned } from "../../rolling/preflight/check";
import { packageFindings, packagesToInstall } from "./packageRules";
import type { HostWork, UpgradeSettings } from "./settings";
import { kubeadmWork, withStaging } from "./staging";
import type { HostFacts, UpgradeFacts, UpgradeChoices, PackageFacts } from "./upgradeFacts";
import { stagingProblems, versionProblems, versionWarnings } from "./upgradeRules";

/** The options that shape a plan. */
export interface UpgradeOptions extends UpgradeChoices, Pick<DrainRequest, "maxParallelWorkers" | "policy" | "surge"> {
    readonly snapshot: boolean;
    readonly runId: string;
}

/** One value that an upgrade changes. */
export interface VersionChange {
    readonly component: string;
    readonly from: string;
    readonly to: string;
}

/** What `quorate upgrade --dry-run` prints. */
export interface UpgradePlan {
    readonly steps: readonly Step[];
    readonly hosts: readonly {
        readonly host: string;
        readonly changes: readonly VersionChange[];
        /** The staged fields of the host's KubeletConfiguration. */
        readonly kubeletFields: readonly string[];
        readonly packages: readonly string[];
        /** Services that map a deleted library. */
        readonly staleServices: readonly string[];
        readonly reboot: HostWork["reboot"];
    }[];
    /** The changes to kubeadm's configuration and the add-ons. */
    readonly cluster: readonly VersionChange[];
    /** The manifest diff of the first control plane whose static pods change. */
    readonly manifestDiff: readonly string[];
    readonly surged: readonly string[];
    /** The last member to start a new minor version of etcd, which then upgrades its data. */
    readonly irreversible?: { readonly host: string; readonly etcd: string };
    /** Only with `--kubernetes`: what a plain `kubeadm upgrade` would discard. An add-on's edit has no host. */
    readonly edits?: readonly (ManualEdit & { readonly host?: string })[];
}

/** A plan, with the settings that the run stores to execute it. */
export interface PlannedUpgrade extends Planned<UpgradePlan> {
    readonly upgrade: UpgradeSettings["upgrade"];
}

/** The keys whose change restarts each service. */
const RESTARTED_BY: Readonly<Record<Service, readonly ReleaseKey[]>> = {
    containerd: ["containerd", "pause"],
    kubelet: ["kubernetes", "kubeletSettings", "containerd", "pause"],
    etcd: ["etcd", "etcdSettings"],
    "control-plane": ["kubernetes"],
};
/** A node is drained when one of these keys or the Kubernetes minor version changes. */
const DRAINED_FOR: readonly ReleaseKey[] = ["containerd", "runc", "cniPlugins", "pause", "kubeletSettings"];

/** One host's part of an upgrade: its work, and the sequence of phases that does it. */
export interface HostUpgrade extends HostFacts {
    /** The name of its phase sequence. Those that are named after a role take the host completely out of service. */
    readonly sequence: InventoryHost["role"] | "control-plane-in-place" | "in-place";
    readonly work: HostWork;
}

/** The selected hosts that have anything to do, each with the least disruptive sequence that does it. Pure. */
export function hostUpgradesOf(
    inventory: ClusterInventory,
    { to, hosts }: UpgradeFacts,
    choices: UpgradeChoices,
): HostUpgrade[] {
    const members = inventoryMembers(inventory);
    return hosts.flatMap((facts) => {
        const { host, from = to, needsReboot } = facts;
        const updates = packagesToInstall(facts, choices);
        const changed = changedKeys(from, to);
        const kubeletFields = [...(facts.releases?.stagedKubeletFields ?? [])];
        const isOutOfService =
            needsReboot ||
            kubeletFields.length > 0 ||
            updates.length > 0 ||
            (isNode(host) &&
                (minorDistance(from.kubernetes, to.kubernetes) !== 0 ||
                    changed.some((key) => DRAINED_FOR.includes(key))));
        if (!choices.selected.includes(host.name) || !(isOutOfService || changed.length > 0)) return [];
        const isServer = host.role === "control-plane";
        const has = {
            containerd: isNode(host),
            kubelet: isNode(host),
            etcd: members.includes(host),
            "control-plane": isServer,
        };
        const own = SERVICES.filter(
            (service) => has[service] && RESTARTED_BY[service].some((key) => changed.includes(key)),
        );
        // Restarting etcd requires stopping the host's API server first, and that requires stopping kubelet.
        const stopsApi = isServer && (isOutOfService || own.length > 0);
        const restarts = SERVICES.filter(
            (each) =>
                own.includes(each) ||
                (each === "kubelet" && (stopsApi || kubeletFields.length > 0)) ||
                (each === "control-plane" && stopsApi),
        );
        const inPlace = stopsApi ? "control-plane-in-place" : own.includes("etcd") ? "etcd" : "in-place";
        const work: HostWork = {
            ...(changed.length > 0 && { from }),
            restarts,
            ...(kubeletFields.length > 0 && { kubeletFields }),
            ...(updates.length > 0 && { packages: choices.packages }),
            reboot: needsReboot ? "always" : isOutOfService ? (facts.reboot ?? choices.reboot) : "never",
            isIrreversible: false,
        };
        return [{ ...facts, updates, sequence: isOutOfService ? host.role : inPlace, work }];
    });
}

/** The names of the nodes that the upgrade of these hosts drains. */
export function drainedBy(upgrades: readonly HostUpgrade[]): string[] {
    return upgrades.filter(({ host, sequence }) => isNode(host) && sequence === host.role).map(({ host }) => host.name);
}

/**
 * Plans the upgrade in this order: a snapshot, external etcd, control planes, cluster-wide objects, workers, load
 * balancers. In a downgrade to an older minor version, workers come before control planes. Pure.
 */
export function planUpgrade(health: DisruptionFacts, facts: UpgradeFacts, options: UpgradeOptions): PlannedUpgrade {
    const { inventory } = health;
    const { to } = facts;
    const evaluated = options.surge ? withoutSurging(health) : health;
    const upgrades = hostUpgradesOf(inventory, facts, options);
    const cluster = clusterChanges(inventory, facts, options.selected);
    const needsSnapshot = upgrades.some(
        ({ host, from = to }) => host.role !== "worker" && (from.kubernetes !== to.kubernetes || from.etcd !== to.etcd),
    );
    const upgraded = upgrades.filter(({ work }) => work.from).map(({ host }) => host.name);
    const kubeadm = kubeadmWork(facts, upgraded, cluster.length > 0);
    const steps = withStaging(kubeadm, [
        ...(needsSnapshot && options.snapshot ? [{ sequence: "snapshot", hosts: [] }] : []),
        ...ordered(upgrades, cluster.length > 0, evaluated, { ...options, to }),
    ]);
    const problems = [
        ...versionProblems(inventory, facts, options.selected),
        ...facts.hosts
            .filter(({ host }) => cluster.length > 0 || options.selected.includes(host.name))
            .flatMap((host) => stagingProblems(host, to)),
        ...(needsSnapshot && options.snapshot ? snapshotBlockers(inventory) : []),
    ];
    const inOrder = plannedHosts({ steps }).flatMap((name) => upgrades.filter(({ host }) => host.name === name));
    const last = lastOfEtcdMinor(inventory, facts, inOrder);
    const work = inOrder.map(
        ({ host, work: each }) => [host.name, { ...each, isIrreversible: host === last }] as const,
    );
    const surged = options.surge ? surgingPods(health, drainedBy(upgrades)) : [];
    return {
        plan: {
            steps,
            hosts: inOrder.map((upgrade) => describe(upgrade, to)),
            cluster,
            manifestDiff: manifestDiff(inOrder),
            surged,
            ...(last && { irreversible: { host: last.name, etcd: to.etcd } }),
            ...(facts.kubeadm && { edits: editsOf(facts) }),
        },
        upgrade: { to, hosts: Object.fromEntries(work), ...(kubeadm && { kubeadm }) },
        findings: [
            ...facts.findings,
            ...findingsOf("problem", problems),
            ...findingsOf("warning", [
                ...(steps.length === 0 ? [] : versionWarnings(to)),
                ...(facts.kubeadm?.warnings ?? []),
            ]),
            ...packageFindings(facts.hosts, options),
        ],
    };
}

function snapshotBlockers(inventory: ClusterInventory): string[] {
    if (inventory.snapshotPolicy !== null || inventory.snapshotRecipients?.length) return [];
    const remedy = remediesFor(inventory).editKey("set `snapshots.recipients`");
    return [`the cluster takes no snapshots, so there would be no way back: ${remedy}, or pass --no-snapshot`];
}

function editsOf({ hosts, kubeadm }: UpgradeFacts): NonNullable<UpgradePlan["edits"]> {
    const onHosts = hosts.flatMap(({ host, preview }) =>
        (preview?.edits ?? []).map((edit) => ({ host: host.name, ...edit })),
    );
    return [...onHosts, ...(kubeadm?.edits ?? [])];
}

/** The steps for these hosts, in the order that {@link planUpgrade} describes. Pure. */
export function ordered(
    upgrades: readonly HostUpgrade[],
    hasClusterStep: boolean,
    facts: DisruptionFacts,
    options: UpgradeOptions & { readonly to?: Release },
): Step[] {
    const compare = primariesLast(facts);
    const stepsOf = (role: InventoryHost["role"], among: readonly HostUpgrade[]): Step[] =>
        oneByOne(
            among.map(({ host }) => host),
            role,
            facts,
        ).flatMap((step) =>
            among.filter(({ host }) => step.hosts.includes(host.name)).map(({ sequence }) => ({ ...step, sequence })),
        );
    const workers = (["in-place", "worker"] as const).flatMap((sequence) => {
        const names = upgrades.flatMap((upgrade) =>
            upgrade.host.role === "worker" && upgrade.sequence === sequence ? [upgrade.host.name] : [],
        );
        const limits = { ...options, isInPlace: sequence === "in-place" };
        return workerSteps(names.sort(zoneOrder(facts)).sort(compare), facts, limits).map((step) => ({
            ...step,
            sequence,
        }));
    });
    const zoned = (steps: readonly Step[]): Step[] => zoneByZone(steps, facts);
    const controlPlanes = [
        ...zoned(stepsOf("control-plane", upgrades).sort((a, b) => compare(a.hosts[0], b.hosts[0]))),
        ...(hasClusterStep ? [{ sequence: "cluster", hosts: [] }] : []),
    ];
    const { to } = options;
    const isDowngrade = upgrades.some(({ from }) => from && to && minorDistance(from.kubernetes, to.kubernetes) < 0);
    const rounds = withFirstWorkerAlone(zoned(workers));
    const nodes = isDowngrade ? [...rounds, ...controlPlanes] : [...controlPlanes, ...rounds];
    return [...zoned(stepsOf("etcd", upgrades)), ...nodes, ...zoned(stepsOf("load-balancer", upgrades))];
}

/**
 * The changes to kubeadm's configuration and the add-ons. Empty while an unselected control plane keeps another
 * release.
 */
function clusterChanges(
    inventory: ClusterInventory,
    { to, hosts, cluster, kubeadm }: UpgradeFacts,
    selected: readonly string[],
): VersionChange[] {
    const isLeftBehind = ({ host, from = to }: HostFacts): boolean =>
        host.role === "control-plane" && !selected.includes(host.name) && changedKeys(from, to).length > 0;
    if (cluster === undefined || hosts.some(isLeftBehind)) return [];
    const { kubernetes, etcd = to.etcd } = cluster.recorded;
    const addons = Object.entries(cluster.images).filter(([name]) => isOwnAddon(inventory, name));
    return [
        { component: "kubeadm-config kubernetes", from: kubernetes, to: to.kubernetes },
        { component: "kubeadm-config etcd", from: etcd, to: to.etcd },
        ...addons.map(([name, image]) => ({
            component: name,
            from: image,
            to: kubeadm?.addons[name] ?? addonImage(to, name as Addon),
        })),
    ].filter((change) => change.from !== change.to);
}

/** The member whose start completes the upgrade of etcd to a new minor version, if this plan has it. */
function lastOfEtcdMinor(
    inventory: ClusterInventory,
    { to, hosts }: UpgradeFacts,
    upgrades: readonly HostUpgrade[],
): InventoryHost | undefined {
    const isBehind = ({ host, from = to }: HostFacts): boolean =>
        inventoryMembers(inventory).includes(host) && minorDistance(from.etcd, to.etcd) > 0;
    const behind = upgrades.filter(isBehind);
    return behind.length === hosts.filter(isBehind).length ? behind.at(-1)?.host : undefined;
}

/** A host's entry in the plan. @param to missing if only packages are upgraded */
function describe(
    { host, from, updates, packageState, work, offer }: HostUpgrade,
    to?: Release,
): UpgradePlan["hosts"][number] {
    const isUsed = (key: ReleaseKey): boolean => {
        if (key === "etcd" || key === "etcdSettings") return work.restarts.includes("etcd");
        return key !== "coredns" && key !== "flannel" && (isNode(host) || key === "kubernetes");
    };
    const changes: VersionChange[] = (from && to ? changedKeys(from, to) : [])
        .filter(isUsed)
        .map((key) => ({ component: key, from: from?.[key] ?? "", to: to?.[key] ?? "" }));
    for (const { name, installed, target } of (work.from && offer?.packages) ?? [])
        if (installed !== target) changes.push({ component: `${name} package`, from: installed, to: target });
    const staleServices = packageState?.staleServices ?? [];
    const { kubeletFields = [] } = work;
    return { host: host.name, changes, kubeletFields, packages: updates, staleServices, reboot: work.reboot };
}

function manifestDiff(upgrades: readonly HostUpgrade[]): readonly string[] {
    const diffs = upgrades.map(({ releases, preview, work }) =>
        ((releases ?? preview)?.manifestDiff ?? []).filter((line) =>
            work.restarts.includes(line.startsWith("etcd.yaml") ? "etcd" : "control-plane"),
        ),
    );
    return diffs.find((diff) => diff.length > 0) ?? [];
}

/** The hosts that have updates or need a reboot. Each is taken out of service completely. Pure. */
export function packageUpgrades({ hosts }: PackageFacts, choices: UpgradeChoices): HostUpgrade[] {
    return hosts.flatMap((facts) => {
        const { host, needsReboot } = facts;
        const updates = packagesToInstall(facts, choices);
        if (updates.length === 0 && !needsReboot) return [];
        const work: HostWork = {
            // kubelet and the control plane always restart, because they are stopped before it is known whether the
            // host needs a reboot.
            restarts: host.role === "control-plane" ? ["kubelet", "control-plane"] : [],
            ...(updates.length > 0 && { packages: choices.packages }),
            reboot: needsReboot ? "always" : (facts.reboot ?? choices.reboot),
            isIrreversible: false,
        };
        return [{ ...facts, updates, sequence: host.role, work }];
    });
}

/** Plans an upgrade of packages only. Hosts go in the same order as for a new release. Pure. */
export function planPackages(health: DisruptionFacts, facts: PackageFacts, options: UpgradeOptions): PlannedUpgrade {
    const evaluated = options.surge ? withoutSurging(health) : health;
    const upgrades = packageUpgrades(facts, options);
    const steps = ordered(upgrades, false, evaluated, options);
    const inOrder = plannedHosts({ steps }).flatMap((name) => upgrades.filter(({ host }) => host.name === name));
    const surged = options.surge ? surgingPods(health, drainedBy(upgrades)) : [];
    return {
        plan: { steps, hosts: inOrder.map((upgrade) => describe(upgrade)), cluster: [], manifestDiff: [], surged },
        upgrade: { hosts: Object.fromEntries(inOrder.map(({ host, work }) => [host.name, work])) },
        findings: [...facts.findings, ...packageFindings(facts.hosts, options)],
    };
}

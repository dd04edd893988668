import pLimit from "p-limit";
import { type ClusterInventory, inventoryHosts, type InventoryHost } from "../../../model/inventory";
import { changedKeys, minorDistance, type Release } from "../../../model/release";
import { StoredFormatError } from "../../../model/storedFormat";
import type { PackageScope } from "../../../steps/packages/packageScript";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { errorLine } from "../../base/errors";
import { isOwnMachine, ownMachineAdvice } from "../../base/machineName";
import { withoutName } from "../../base/withoutName";
import { blocker, type Finding, findingsOf, hostFindings } from "../../base/check";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { PackageState } from "../../ports/hosts";
import type { ManualEdit, NodePreview } from "../../ports/kubeadm";
import type { ClusterRelease, HostReleases, PackageOffer } from "../../ports/releases";
import type { Report } from "../../ports/report";
import { FINISH_ROTATION } from "../../ports/rotation";
import { queryEach } from "../../base/concurrently";
import type { KubeadmWork, RebootMode, UpgradeSettings } from "./settings";

/** How many hosts are queried concurrently. */
const PARALLEL = 20;

/** The operator's options, besides the declared release. */
export interface UpgradeChoices {
    readonly packages?: PackageScope | undefined;
    readonly reboot: RebootMode;
    /** Names of the selected hosts. */
    readonly selected: readonly string[];
}

/** One host before an upgrade. */
export interface HostFacts {
    readonly host: InventoryHost;
    /** Missing on a load balancer. */
    readonly releases?: HostReleases;
    /**
     * The host's active release. Where a component reports a version other than the declared one, that version is used.
     */
    readonly from?: Release;
    readonly updates: readonly string[];
    /** Why its updates cannot be listed. */
    readonly updateProblems?: readonly string[];
    /** Why updates may be missing. */
    readonly updateWarnings?: readonly string[];
    readonly needsReboot: boolean;
    /** Overrides the requested reboot mode for the host on which quorate runs. */
    readonly reboot?: "never";
    /** Missing unless the host is selected. */
    readonly packageState?: PackageState | undefined;
    /** `preview` and `offer` are set only with `--kubernetes`. */
    readonly preview?: NodePreview | undefined;
    readonly offer?: PackageOffer | undefined;
}

/** The inputs of an upgrade's plan, besides the cluster's health. */
export interface UpgradeFacts {
    readonly to: Release;
    /** The hosts that responded. */
    readonly hosts: readonly HostFacts[];
    readonly cluster: ClusterRelease | undefined;
    /** Failed queries, and what the API reports against the upgrade. */
    readonly findings: readonly Finding[];
    /** Only with `--kubernetes`. */
    readonly kubeadm?: Omit<KubeadmWork, "staged"> & {
        /** The add-ons' images that every node pulls in advance. */
        readonly pulled: readonly string[];
        /** The manual edits of the add-ons. */
        readonly edits: readonly ManualEdit[];
        readonly warnings: readonly string[];
    };
}

/** The facts for an upgrade of packages only. Only the selected hosts are listed. */
export type PackageFacts = Pick<UpgradeFacts, "hosts" | "findings">;

/** Queries the packages of the selected hosts. A failed query becomes a finding. */
export async function gatherPackageFacts(
    inventory: ClusterInventory,
    choices: UpgradeChoices,
    ports: ClusterPorts,
    report: Report,
): Promise<PackageFacts> {
    const query = (name: string) => queryPackages(inventoryHost(inventory, name), choices, ports, report);
    const { answers, failed } = await queryEach(choices.selected, query);
    return { hosts: choices.selected.flatMap((name) => answers[name] ?? []), findings: hostFailures(failed) };
}

function hostFailures(failed: Readonly<Record<string, string>>): Finding[] {
    return Object.entries(failed).flatMap(([host, error]) => hostFindings("problem", host, [withoutName(error, host)]));
}

/** Queries every host and the API. A failed query becomes a finding. @throws StoredFormatError */
export async function gatherUpgradeFacts(
    inventory: ClusterInventory,
    to: Release,
    choices: UpgradeChoices,
    ports: ClusterPorts,
    report: Report = () => undefined,
): Promise<UpgradeFacts> {
    const findings: Finding[] = [];
    const noted = (error: unknown, host = ""): undefined => {
        if (error instanceof StoredFormatError) throw error;
        findings.push(...hostFailures({ [host]: errorLine(error) }));
    };
    const limit = pLimit(PARALLEL);
    const [controlPlane] = inventoryHosts(inventory, "control-plane");
    const [cluster, ...answers] = await Promise.all([
        ports.addons.cluster(controlPlane?.name ?? "").catch(noted),
        ...inventory.hosts.map((host) =>
            limit(() => queryHost(host, to, choices, ports, report).catch((error: unknown) => noted(error, host.name))),
        ),
    ]);
    const hosts = answers.filter((answer) => answer !== undefined);
    const found = await apiObstacles(hosts, to, ports).catch(noted);
    return { to, hosts, cluster, findings: [...findings, ...findingsOf("problem", found ?? [])] };
}

/** Queries the API for anything that blocks another version of the API servers. */
export async function apiObstacles(
    hosts: readonly HostFacts[],
    to: Release,
    ports: ClusterPorts,
): Promise<readonly string[]> {
    const before = hosts.flatMap(({ host, from }) => (host.role === "control-plane" && from ? [from] : []));
    if (!before.some((from) => changedKeys(from, to).includes("kubernetes"))) return [];
    const isNewMinor = before.some((from) => minorDistance(from.kubernetes, to.kubernetes) > 0);
    return ports.releases.apiObstacles(isNewMinor ? to.kubernetes : undefined);
}

async function queryPackages(
    host: InventoryHost,
    choices: UpgradeChoices,
    ports: ClusterPorts,
    report: Report,
): Promise<HostFacts> {
    const { packages, reboot, selected } = choices;
    if (!selected.includes(host.name)) return { host, updates: [], needsReboot: false };
    const listed = packages && (await ports.packages.updates(host.name, packages, report));
    const { names: updates = [], problems: updateProblems = [], warnings: updateWarnings = [] } = listed ?? {};
    const needsReboot =
        reboot === "required" ? (await ports.hosts.rebootRequired(host.name)) === true : reboot === "always";
    const packageState = await ports.hosts.packageState(host.name);
    const facts = { host, updates, updateProblems, updateWarnings, needsReboot, packageState };
    if (reboot === "never" || !isOwnMachine(await ports.hosts.bootId(host.name))) return facts;
    const omitted = needsReboot || updates.length > 0 ? [`it is not rebooted: ${ownMachineAdvice(host.name)}`] : [];
    return { ...facts, needsReboot: false, reboot: "never", updateWarnings: [...updateWarnings, ...omitted] };
}

async function queryHost(
    host: InventoryHost,
    to: Release,
    choices: UpgradeChoices,
    ports: ClusterPorts,
    report: Report,
): Promise<HostFacts> {
    const facts = await queryPackages(host, choices, ports, report);
    if (host.role === "load-balancer") return facts;
    const [releases, running] = await Promise.all([
        ports.releases.inspect(host.name, to),
        ports.releases.running(host.name),
    ]);
    // Trust the running versions over the release file: a run that lost its lock may have activated a release without
    // restarting anything.
    const stale = running.versions.filter(({ key, version }) => version !== to[key] && /^\d+\.\d+\.\d+/.test(version));
    const from = releases.active && {
        ...releases.active,
        ...Object.fromEntries(stale.map(({ key, version }) => [key, version])),
    };
    return { ...facts, releases, ...(from && { from }) };
}

/**
 * A new release is refused while a key rotation is unfinished: kubeadm would undo the rotation's flag and kubeconfigs.
 * Package updates continue.
 */
export async function rotationFindings(
    { inventory, ports }: { readonly inventory: ClusterInventory; readonly ports: ClusterPorts },
    { hosts, kubeadm }: UpgradeSettings["upgrade"],
): Promise<Finding[]> {
    if (kubeadm === undefined && Object.values(hosts).every(({ from }) => from === undefined)) return [];
    const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    // The health checks report a control plane that is unreachable.
    const { answers } = await queryEach(controlPlanes, (host) => ports.rotation.progress(host));
    const isRotating = Object.values(answers).some((progress) => progress !== undefined);
    return isRotating ? [blocker("a key rotation is not finished", FINISH_ROTATION)] : [];
}

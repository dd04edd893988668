import { ConfigError } from "../../../model/configError";
import type { PackageScope } from "../../../steps/packages/packageScript";
import { type Addon, ADDONS } from "../../../steps/release/releaseScripts";
import { ageOf, readClock } from "../../base/clock";
import { DeferredError, RefusedError } from "../../base/errors";
import type { Io } from "../../base/io";
import { isOwnMachine, ownMachineAdvice } from "../../base/machineName";
import { findingLines, findingsOf } from "../../base/check";
import { evaluate } from "../../checks/evaluate";
import { hostsReachable } from "../../checks/hostsReachable";
import { type HostPart, outagesOf } from "../../ports/outages";
import type { Report } from "../../ports/report";
import { distributionOf } from "../../ports/distributions/distribution";
import type { PlanRun, Sequences, Steps } from "../../engine/action";
import { rollingDowntime } from "../../rolling/rollingDowntime";
import {
    DRAIN,
    DRAINING,
    type DrainRequest,
    drainSettings,
    isSelectedWorker,
    selectedHosts,
} from "../../rolling/draining";
import { alertFindings, declaredGates, podFindings } from "../../rolling/preflight/gates";
import { leaseJob } from "../../rolling/jobs";
import { type RollingAction, rollingAction } from "../../rolling/rolling";
import { restoreSpread } from "../../rolling/restoreSpread";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { writeSettings } from "../../phases/runSettings";
import { settleBefore } from "../../rolling/settle";
import { longestWaitingFirst, type UnattendedRequest } from "../../rolling/unattendedOrder";
import { withBatchFacts } from "../../checks/facts/disruption/gatherBatchFacts";
import { queryEach } from "../../base/concurrently";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { handOverAddress, moveServiceAddresses, moveVip, releaseAddress } from "../../phases/address/moveAddresses";
import { awaitMember } from "../../phases/etcd/awaitMember";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { gate } from "../../phases/gate/gate";
import { requireStartable } from "../../phases/host/requireStartable";
import { type HostScope, type RollingContext, GATE_VALIDITY } from "../../phases/hostScope";
import { cordon } from "../../phases/node/cordon";
import { awaitNode, nodeReady } from "../../phases/node/awaitNode";
import { awaitBalancer } from "../../phases/traffic/awaitBalancer";
import { restoreApi, restoreIngress, verifyIngress } from "../../phases/traffic/restoreTraffic";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { configureCluster, controlPlane, rollOut, takeSnapshot } from "./clusterPhases";
import {
    activateKubeletSettings,
    activateRelease,
    downloadPackages,
    installPackages,
    installsPackages,
    orRollBack,
    prepareRelease,
    replacedUnits,
    restartHost,
    stopApiServerForUpgrade,
    uncordonVerified,
    useLocalBalancer,
    verifyRelease,
} from "./hostPhases";
import { gatherKubeadmFacts } from "./kubeadmFacts";
import { uncordonOnlyWithNetwork, verifyNetworkAndRecord } from "./verification";
import {
    drainedBy,
    type PlannedUpgrade,
    planUpgrade,
    type HostUpgrade,
    hostUpgradesOf,
    type UpgradeOptions,
    packageUpgrades,
    planPackages,
} from "./planUpgrade";
import { readUpgradeSettings, type RebootMode, type UpgradeContext, type UpgradeSettings } from "./settings";
import { deleteDownloads, stageRelease } from "./staging";
import { gatherPackageFacts, gatherUpgradeFacts, rotationFindings, type UpgradeFacts } from "./upgradeFacts";
import { editLines, upgradeText, WORDS } from "./upgradeText";
import { withCachedReads } from "../../ports/clusterPorts";

/** The options of `quorate upgrade`. */
export interface UpgradeRequest extends DrainRequest, UnattendedRequest {
    /** Without a leading `v`. Only for a cluster that kubeadm has created. */
    readonly kubernetes?: string;
    readonly packages?: PackageScope;
    readonly reboot: RebootMode;
    readonly snapshot: boolean;
}

const before = requireStartable(gate("gate"), replacedUnits);
/** Downloads the packages. This can take so long that the earlier gate results are stale afterwards. */
const download: typeof downloadPackages = {
    ...downloadPackages,
    async run(scope) {
        const start = readClock(scope.ports.clock);
        await downloadPackages.run(scope);
        if (ageOf(start, scope.ports.clock) <= GATE_VALIDITY.milliseconds) return;
        await before.run(scope);
        // When a resumed run repeats the download, the host may be out of service already.
        if (!scope.hasFinished(downloadPackages.name)) await requireOpenGates(scope);
    },
};

/** Evaluates the operator's alert and pod gates for a host that is about to be drained. @throws DeferredError */
async function requireOpenGates(scope: HostScope<UpgradeContext>): Promise<void> {
    const { name, role } = scope.host;
    const run = { ...scope, action: UPGRADE, plan: { steps: [{ role, hosts: [name] }] } };
    const found = (await Promise.all([alertFindings(run), podFindings(run, [name])])).flat();
    if (found.length > 0)
        throw new DeferredError(`upgrade of ${name}`, findingLines(found), "the run waits for that gate");
}

const install = requireStartable(installPackages, replacedUnits);

/**
 * A package may restart the network, so traffic leaves before the installation. The same phases run again after it: a
 * restarted HAProxy forgets the states of its servers, and the host may have won an election meanwhile.
 */
function installAfter(leaving: Steps<HostScope<UpgradeContext>>): Steps<HostScope<UpgradeContext>> {
    // The repeated phases need no undo: that of the first pass reverts both.
    const repeated = leaving.map((phases) =>
        phases.map(({ undo, ...phase }) => ({
            ...phase,
            name: `${phase.name}-again`,
            shouldRun: (scope: HostScope<UpgradeContext>) =>
                installsPackages(scope) && (phase.shouldRun?.(scope) ?? true),
        })),
    );
    return [...leaving, [install], ...repeated];
}

const drain = DRAIN.map((phases) => phases.map(uncordonOnlyWithNetwork));
const again = gate("gate-again", { afterDrain: true });
const againInPlace = gate("gate-again");

const SEQUENCES: Sequences<UpgradeContext> = {
    stage: { lockstep: true, away: [], change: stageRelease, back: [], rollback: "always" },
    snapshot: { lockstep: true, away: [], change: takeSnapshot, back: [], rollback: "always" },
    etcd: {
        away: [[before], [download], [prepareRelease], ...installAfter([[moveLeaderAway]]), [again], [activateRelease]],
        change: restartHost,
        back: [[verifyRelease], [awaitMember]],
    },
    "control-plane": {
        away: [
            [before],
            [download],
            [prepareRelease],
            [handOverAddress],
            ...drain,
            ...installAfter([[moveLeaderAway, withdrawApi], [moveVip], [moveServiceAddresses]]),
            [stopApiServerForUpgrade({ withIngress: true })],
            [again],
            [activateKubeletSettings],
            [activateRelease],
        ],
        change: restartHost,
        back: [
            [verifyRelease],
            [useLocalBalancer],
            [orRollBack(nodeReady)],
            [awaitNode, awaitBalancer, verifyNetworkAndRecord, verifyIngress].map(orRollBack),
            [uncordonVerified],
            [restoreIngress, restoreApi],
            [releaseAddress],
        ],
    },
    "control-plane-in-place": {
        away: [
            [before],
            [prepareRelease],
            [cordon],
            [moveLeaderAway, withdrawApi],
            [moveVip],
            [moveServiceAddresses],
            [stopApiServerForUpgrade({ withIngress: false, keepsNodeReady: true })],
            [againInPlace],
            [activateRelease],
        ],
        change: restartHost,
        back: [[verifyRelease], [orRollBack(awaitNode)], [restoreApi], [uncordonVerified], [releaseAddress]],
    },
    cluster: {
        lockstep: true,
        away: [],
        change: configureCluster,
        back: Object.keys(ADDONS).map((addon) => [rollOut(addon as Addon)]),
    },
    worker: {
        away: [
            [before],
            [download],
            [prepareRelease],
            ...drain,
            ...installAfter([[moveLeaderAway], [moveServiceAddresses]]),
            [again],
            [activateKubeletSettings],
            [activateRelease],
        ],
        change: restartHost,
        back: [
            [verifyRelease],
            [orRollBack(nodeReady)],
            [awaitNode, verifyNetworkAndRecord, verifyIngress].map(orRollBack),
            [uncordonVerified],
            [restoreIngress],
        ],
    },
    "in-place": { away: [[before], [prepareRelease], [activateRelease]], change: restartHost, back: [[verifyRelease]] },
    "load-balancer": {
        away: [[before], [download], [handOverAddress], [install], [again]],
        change: restartHost,
        back: [[awaitBalancer], [releaseAddress]],
    },
    unstage: { lockstep: true, away: [], change: deleteDownloads, back: [] },
};

/** What each in-place sequence stops. The other sequences may reboot the whole host. */
const STOPPED_IN_PLACE: Readonly<Record<string, readonly HostPart[]>> = {
    "control-plane-in-place": ["api-server", "etcd"],
    "in-place": [],
};

/** `quorate upgrade`: activates the staged release, installs package updates and reboots, with at most one drain for each host. */
export const UPGRADE: RollingAction = rollingAction({
    ...DRAINING,
    afterHosts: restoreSpread,
    name: "upgrade",
    noun: "upgrade",
    command: "quorate upgrade",
    sequences: SEQUENCES,
    words: WORDS,
    gates: declaredGates,
    isOrdered: ({ plan, settings }: PlanRun<UpgradeContext>) =>
        plan.steps.some(({ role }) => role === undefined) ||
        Object.values(settings.upgrade.hosts).some(({ from }) => from !== undefined),
    downtime: rollingDowntime(({ inventory, settings }, { sequence = "" }, host) =>
        outagesOf(inventory, host, STOPPED_IN_PLACE[sequence], settings.baseline?.downServers),
    ),
    journal: { write: writeSettings, read: readUpgradeSettings },
});

/** @throws ConfigError for an unknown host */
export function upgradeJob(cluster: MaintenanceCluster, request: UpgradeRequest, io: Io): Job<RollingContext> {
    if (request.kubernetes !== undefined && distributionOf(cluster.inventory).declaresVersions) {
        const message =
            "needs --cluster; in a stack, change `versions`, run `pulumi up`, and upgrade without this option";
        throw new ConfigError("command line", [{ path: "--kubernetes", message }]);
    }
    const requested = drainSettings(request);
    const run = { action: UPGRADE, settings: requested, request, needs: isSelectedWorker(request) };
    return leaseJob(cluster, run, io, async (context, runId, report) => {
        const { inventory, ports } = context;
        const named = selectedHosts(inventory, request.host, request.role).map(({ name }) => name);
        const selected = await withoutOwnNode(named, context, io);
        const options = { ...request, selected, runId };
        const { upgrades, plan } = await prepareUpgrade(context, options, report).catch((error: unknown) => {
            if (error instanceof RefusedError) return placeholderUpgrade(context, selected, error);
            throw error;
        });
        const restarted = upgrades.filter(({ host }) => host.role === "control-plane").map(({ host }) => host.name);
        const beforePlan = { report, strict: request.strict, surge: request, restarted };
        const wanted = { drained: drainedBy(upgrades), beforePlan };
        const gather = () => gatherDisruptionFacts(inventory, withCachedReads(ports), wanted);
        const inPlace = upgrades
            .filter(({ host, sequence }) => host.role === "worker" && sequence !== host.role)
            .map(({ host }) => host.name);
        const facts = await withBatchFacts(await settleBefore(gather, ports, report), ports, { ...request, inPlace });
        const planned = plan(facts);
        const { edits = [] } = planned.plan;
        // A refused plan is not printed, so print the manual edits here: they may be the reason for the refusal.
        if (edits.length > 0 && planned.findings.some(({ severity }) => severity === "problem"))
            io.stderr.write(`${editLines(edits).join("\n")}\n`);
        const restarts = Object.entries(planned.upgrade.hosts).map(
            ([host, { reboot }]) => ({ host, boots: reboot !== "never", managesPackages: true }) as const,
        );
        const settings: UpgradeSettings = { ...requested, upgrade: planned.upgrade };
        const rollsOut = planned.plan.steps.some(({ sequence }) => sequence === "cluster");
        const ordered = longestWaitingFirst(planned.plan, request);
        // Only the first finding of an unreachable host is printed, so put the one with the advice first.
        const unreachable = evaluate([hostsReachable], { ...facts, runId, goingDown: [] }).filter(({ subject }) =>
            planned.findings.some((finding) => finding.subject === subject),
        );
        return {
            plan: ordered,
            findings: [...unreachable, ...planned.findings, ...(await rotationFindings(context, planned.upgrade))],
            settings,
            disruption: { facts, drains: true, restarts },
            verification: {
                sequences: UPGRADE.sequences,
                probed: [...wanted.drained, ...(rollsOut ? [controlPlane(context).name] : [])],
            },
            text: upgradeText(ordered, inventory),
        };
    });
}

/**
 * Skips the node on which quorate runs in a pod, because it would evict itself. Running directly on the host, it
 * survives everything but a reboot.
 */
async function withoutOwnNode(hosts: string[], { ports }: RollingContext, io: Io): Promise<string[]> {
    if (io.environment["KUBERNETES_SERVICE_HOST"] === undefined) return hosts;
    const { answers } = await queryEach(hosts, (name) => ports.hosts.bootId(name));
    const own = hosts.find((name) => isOwnMachine(answers[name]));
    if (own !== undefined)
        io.stderr.write(`quorate: warning: ${own} is skipped: ${ownMachineAdvice(own, "upgrade")}\n`);
    return hosts.filter((name) => name !== own);
}

/** The hosts that have work, and the plan for a cluster of the given health. */
interface PreparedUpgrade {
    readonly upgrades: readonly HostUpgrade[];
    readonly plan: (health: DisruptionFacts) => PlannedUpgrade;
}

/**
 * A placeholder plan for an upgrade that is refused before its work is known, so that the preflight checks can still
 * report other problems. It has the least disruptive steps.
 */
function placeholderUpgrade(
    { inventory }: RollingContext,
    selected: readonly string[],
    { seen }: RefusedError,
): PreparedUpgrade {
    const steps = inventory.hosts
        .filter(({ name }) => selected.includes(name))
        .map(({ name, role }) => ({ role, sequence: "in-place", hosts: [name] }));
    const work = { reboot: "never", isIrreversible: false } as const;
    return {
        upgrades: [],
        plan: () => ({
            plan: { steps, hosts: [], cluster: [], manifestDiff: [], surged: [] },
            upgrade: { hosts: Object.fromEntries(selected.map((name) => [name, { ...work, restarts: [] }])) },
            findings: findingsOf("problem", seen),
        }),
    };
}

async function prepareUpgrade(
    { inventory, ports }: RollingContext,
    options: UpgradeOptions & Pick<UpgradeRequest, "kubernetes" | "unattended">,
    report: Report,
): Promise<PreparedUpgrade> {
    const withRelease = (facts: UpgradeFacts): PreparedUpgrade => ({
        upgrades: hostUpgradesOf(inventory, facts, options),
        plan: (health) => planUpgrade(health, facts, options),
    });
    // Only an operator activates a staged release.
    if (distributionOf(inventory).declaresVersions && !options.unattended) {
        if (inventory.release === undefined) {
            const next = "run `pulumi up` with this version of quorate and unchanged `versions` first";
            throw new RefusedError(
                "upgrade",
                [`the hosts have not recorded their active release: ${next}`],
                "run again",
            );
        }
        return withRelease(await gatherUpgradeFacts(inventory, inventory.release, options, ports, report));
    }
    if (options.kubernetes !== undefined) {
        const query = { inventory, version: options.kubernetes, choices: options, ports, report };
        return withRelease(await gatherKubeadmFacts(query));
    }
    const found = await gatherPackageFacts(inventory, options, ports, report);
    const upgrades = packageUpgrades(found, options);
    return { upgrades, plan: (health) => planPackages(health, found, options) };
}

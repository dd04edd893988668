import { Duration } from "../../../model/duration";
import type { Phase } from "../../base/phase";
import { untilOrLast } from "../../base/until";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { DrainRecord } from "../../ports/drains";
import { SIGTERM_DELAY } from "../../ports/kubelets";
import type { NodeView } from "../../ports/nodes";
import { isUpRun } from "../../ports/runStore";
import { SHUTDOWN_RUN } from "../../ports/wholeCluster";
import type { Action, PlanRun } from "../../engine/action";
import type { HostScope } from "../../phases/hostScope";
import { cordon } from "../../phases/node/cordon";
import type { RunSettings } from "../../phases/runSettings";
import { withFenceAndMirror } from "../../rolling/rolling";
import { withoutJournal } from "../../rolling/withoutJournal";
import { REBOOT, REBOOT_SEQUENCES } from "./reboot";
import { surgeLeftovers } from "../../drain/replacements/surgeState";
import { endAllSurges } from "../../rolling/betweenHosts";

// What runs have left in the cluster, found without their journals, and its removal. Every action that takes a host out
// of service does so like a reboot.

/** What interrupted runs have left on nodes and Deployments. */
export interface Leftovers {
    /** Nodes that a run has cordoned, other than drained hosts and those of a host removal or a shutdown. */
    readonly cordoned: readonly string[];
    /** Nodes with a run's taint. */
    readonly tainted: readonly string[];
    /** Schedulable nodes with a run's labels. */
    readonly labelled: readonly string[];
    /** Released pods, and Deployments with the hold of version 0.5.0. */
    readonly held: readonly string[];
}

/** Reads the leftovers. While a run is alive, they include what it is using. */
export async function findLeftovers({ nodes, reads }: ClusterPorts, drains: DrainRecord): Promise<Leftovers> {
    const [all, held] = await Promise.all([nodes.list({ withRequests: false }), surgeLeftovers(reads)]);
    const names = (isLeft: (node: NodeView) => boolean) => all.filter(isLeft).map(({ name }) => name);
    return {
        cordoned: names(
            ({ name, cordonedByRun: run }) =>
                !!run && !isUpRun(run) && run !== SHUTDOWN_RUN && !Object.hasOwn(drains, name),
        ),
        tainted: names(({ avoided }) => avoided),
        labelled: names((node) => !node.cordoned && (node.excluded || node.excludedFromRemediation)),
        held,
    };
}

const TIMEOUT = Duration.seconds(120);

/** The settings of {@link REMOVE_LEFTOVERS}. */
export const LEFTOVER_SETTINGS: RunSettings = {
    policy: "block",
    takeAddressBack: false,
    surge: true,
    sigtermDelay: SIGTERM_DELAY,
    deadlines: { sessions: TIMEOUT, drain: TIMEOUT, volumes: TIMEOUT, boot: TIMEOUT, ready: TIMEOUT },
};

/** Removes the cordon of whichever run has set it. The host may have been rebooted, so its node must be Ready first. */
const uncordonIfReady: NonNullable<Phase<HostScope>["undo"]> = async ({ host: { name }, ports, runId }) => {
    const node = await untilOrLast({
        deadline: TIMEOUT,
        clock: ports.clock,
        observe: () => ports.nodes.node(name),
        satisfied: (seen) => seen?.ready !== false,
    });
    if (node?.ready === false)
        throw new Error(`its node is not Ready (${node.notReadyReason}); \`quorate doctor\` shows why`);
    await ports.nodes.uncordon(name, node?.cordonedByRun ?? runId);
};

/** An action that can only be aborted. It returns its hosts to service, and then removes all other leftovers. */
export const REMOVE_LEFTOVERS: Action = {
    name: REBOOT.name,
    noun: "clean-up",
    command: "quorate abort",
    resumeCommand: "quorate abort",
    sequences: withoutJournal(REBOOT_SEQUENCES, { [cordon.name]: uncordonIfReady }),
    equip: withFenceAndMirror,
    cleanUp: removeMarks,
};

async function removeMarks(run: PlanRun): Promise<void> {
    const { ports, runId, reporter } = run;
    const { tainted, labelled, held } = await findLeftovers(ports, {});
    await ports.nodes.setAvoided(tainted, false);
    for (const name of labelled) await ports.nodes.uncordon(name, runId);
    await endAllSurges(run);
    const removed = { "the taint from": tainted, "the labels from": labelled, "the surge of": held };
    for (const [what, objects] of Object.entries(removed))
        if (objects.length > 0) reporter.line(`removed ${what} ${objects.join(", ")}`);
}

import { Duration } from "../../../model/duration";
import { inventoryHosts } from "../../../model/inventory";
import { RefusedError } from "../../base/errors";
import type { StopRequest } from "../../base/stopRequest";
import { untilOrLast } from "../../base/until";
import { CLUSTER_STEPS, type Drift, servingHosts } from "../../ports/recoveryPorts";
import { lockedCommand, type RestoreLock } from "../../ports/restore";
import type { Action } from "../../engine/action";
import { subjectOf } from "../../engine/plan";
import { hostJob, type Job } from "../../engine/run";
import type { SshCluster } from "../../engine/session";
import { compareHosts } from "../../checks/facts/gatherDrift";
import { SETTLE } from "../../phases/gate/gate";
import type { RecoveryContext } from "../../phases/hostScope";
import { driftText } from "../../report/driftText";
import { noColours } from "../../report/paint";
import { checkPlan, COMMAND, repair, repairSteps, requireRepaired, restartsApiServer } from "./repair";

// Repairs drift while the API is down, for example after a manifest was broken by hand.

type Context = RecoveryContext<{ readonly drift: readonly Drift[] }>;

/** Longer than a failover of the VIP. */
const OUTAGE = Duration.seconds(15);
/** The repair order. Each role depends on those before it. */
const ORDER = ["etcd", "control-plane", "load-balancer", "worker"] as const;
const NEED_API = [...CLUSTER_STEPS, "pod-network"];
const DOWN = "no control plane reaches the API at the cluster's endpoint";

/** Whether any control plane reaches the API within this time, or before the run is stopped. */
async function awaitApi({ inventory, recovery }: SshCluster, deadline: Duration, stop?: StopRequest): Promise<boolean> {
    const hosts = inventoryHosts(inventory, "control-plane");
    return untilOrLast({
        deadline,
        clock: recovery.clock,
        observe: async () =>
            (await Promise.all(hosts.map(({ name }) => recovery.drift.reachesApi(name)))).includes(true),
        satisfied: (isUp) => isUp || stop?.reason !== undefined,
    });
}

function isOwn(lock: RestoreLock | undefined): boolean {
    return lock !== undefined && lockedCommand(lock).startsWith(COMMAND);
}

/** Whether the API is down, or a repair without it was interrupted. */
export async function needsRepairWithoutApi(cluster: SshCluster): Promise<boolean> {
    const { storedState } = await cluster.recovery.survey();
    return [...storedState.values()].some(({ claim }) => isOwn(claim)) || !(await awaitApi(cluster, OUTAGE));
}

const verify: typeof repair = {
    name: "verify",
    purpose: "proof",
    title: ({ host }) => `check that the planned drift of ${host.name} is gone`,
    run: async (scope) => void (await requireRepaired(scope)),
};

/** `quorate reconcile` over SSH alone. It has no health gate, which would need the API. */
export const RECONCILE_WITHOUT_API: Action<Context> = {
    name: "reconcile-without-api",
    noun: "repair",
    command: COMMAND,
    where: "while the API is down",
    resumeCommand: COMMAND,
    sequences: {
        host: {
            away: [[checkPlan]],
            change: repair,
            back: [[verify]],
            // Releases the host lock after a failure, which leaves nothing to resume.
            rollback: "always",
        },
    },
    verify: async ({ inventory, ports, stop }) =>
        (await awaitApi({ inventory, recovery: ports }, SETTLE, stop)) ? "" : DOWN,
    summary(outcome) {
        if (outcome.kind !== "finished") {
            const hosts = outcome.left.map(subjectOf).join(", ");
            return `${outcome.why}${hosts && `; not repaired: ${hosts}`}`;
        }
        return outcome.unhealthy === ""
            ? `the API responds; run \`${COMMAND}\` again for any drift that is left`
            : `the planned drift is repaired, but ${outcome.unhealthy}; see \`quorate status\``;
    },
};

/**
 * Repairs what may keep the API down, and the workers among the named hosts. The rest is left to a run with health gates.
 * @param named empty means all hosts
 */
export function reconcileWithoutApiJob(cluster: SshCluster, named: readonly string[]): Job<Context> {
    const { inventory, recovery } = cluster;
    const candidates = ORDER.flatMap((role) => inventoryHosts(inventory, role))
        .filter(({ name, role }) => (named.length === 0 ? role !== "worker" : named.includes(name)))
        .map(({ name }) => name);
    return hostJob(cluster, { command: [COMMAND, ...named].join(" ") }, async ({ replaced }) => {
        const [found, serving] = await Promise.all([
            compareHosts(candidates, recovery.drift),
            servingHosts(inventory, recovery),
        ]);
        const possible = found.drift.filter(({ step }) => step !== null && !NEED_API.includes(step));
        // Skip the bootstrap step (`found`) on hosts whose API server is ready, because it rewrites all of their
        // manifests.
        const spared = possible.filter((each) => restartsApiServer(each) && serving.includes(each.host));
        const first = possible.filter(
            ({ host, step }) => step !== "found" || !spared.some((each) => each.host === host),
        );
        // Restart a ready API server only if no other drift can explain the outage.
        const isResumed = replaced.some(isOwn);
        const drift = first.length > 0 || isResumed ? first : possible;
        if (drift.length === 0 && !isResumed) {
            const reasons = [`${DOWN}, and no drift of ${candidates.join(", ")} explains it`, ...found.unknown];
            throw new RefusedError("reconcile", reasons, "nothing was changed; see `quorate status`");
        }
        const hosts = candidates.filter((name) => drift.some(({ host }) => host === name));
        const text = `Would repair ${hosts.join(", ")} one at a time, without the API and its health checks:\n${driftText(drift, noColours)}`;
        return {
            action: RECONCILE_WITHOUT_API,
            settings: { drift },
            steps: repairSteps(hosts, drift),
            text: hosts.length === 0 ? `Would release the lock of an interrupted \`${COMMAND}\`.` : text,
            data: { hosts, drift },
        };
    });
}

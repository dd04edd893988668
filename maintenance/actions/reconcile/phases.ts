import type { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { DeadlineError, until } from "../../base/until";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { Drift, RecoveryPorts } from "../../ports/recoveryPorts";
import type { Action } from "../../engine/action";
import { subjectOf } from "../../engine/plan";
import { undrainApiServers } from "../../phases/etcd/undrainApi";
import { SETTLE } from "../../phases/gate/gate";
import type { HostScope } from "../../phases/hostScope";
import { apiBehindBalancers } from "../../phases/traffic/behindBalancers";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { isDown, type Problem, problemsOf } from "./problems";
import { checkPlan, COMMAND, plannedDrift, repair, requireRepaired, restartsApiServer } from "./repair";

// The phases of `quorate reconcile`, which reverts drift: manual changes to the files and units that `pulumi up` has
// installed on a host.

/** The context of the phases of `quorate reconcile`. */
export interface ReconcileContext {
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts & Pick<RecoveryPorts, "drift" | "restore">;
    /**
     * The drift to repair, the hosts in repair order, those that were already down, and the host that stays drained.
     */
    readonly settings: { readonly drift: readonly Drift[] } & Readonly<
        Record<"hosts" | "down" | "drained", readonly string[]>
    >;
}

type Scope = HostScope<ReconcileContext>;

/** @param excused the hosts whose problems do not count */
function awaitHealth(
    scope: Scope,
    deadline: Duration,
    unrepaired: readonly string[],
    excused: (problems: Problem[]) => readonly string[],
) {
    const pending = scope.settings.drift.filter(({ host }) => unrepaired.includes(host));
    return until({
        what: "the cluster to be healthy",
        deadline,
        clock: scope.ports.clock,
        async observe() {
            const problems = await problemsOf(scope, pending);
            const hosts = [...excused(problems), ...scope.settings.drained];
            return problems.filter(({ suspects }) => !suspects.some((host) => hosts.includes(host)));
        },
        satisfied: (found) => found.length === 0,
        describe: (found) => found.map(({ text }) => text).join("; "),
        report: (line) => scope.progress.report(line),
    });
}

function laterHosts({ settings: { hosts }, host }: Scope): string[] {
    return hosts.slice(hosts.indexOf(host.name) + 1);
}

const gate: Phase<Scope> = {
    name: "gate",
    purpose: "check",
    title: ({ host }) => `check that the cluster is healthy apart from ${host.name}`,
    async run(scope) {
        const { name } = scope.host;
        const excused = (problems: Problem[]) => [
            name,
            ...(isDown(name, problems, scope.settings.drift) ? laterHosts(scope) : []),
        ];
        await awaitHealth(scope, SETTLE, [name, ...laterHosts(scope)], excused).catch((error: unknown) => {
            if (!(error instanceof DeadlineError)) throw error;
            const next = `nothing was changed on it; fix this, then run \`${COMMAND}\` again`;
            throw new RefusedError(`repair of ${name}`, [error.lastObservation], next);
        });
    },
};

/** Whether the repair may restart a serving API server, and another one can take over. */
function needsWithdrawal(scope: Scope): boolean {
    const { host, inventory, settings } = scope;
    return (
        apiBehindBalancers(scope) &&
        inventoryHosts(inventory, "control-plane").length > 1 &&
        !settings.down.includes(host.name) &&
        plannedDrift(scope).some(restartsApiServer)
    );
}

/**
 * Takes the API server out of rotation. It records that on the host first, so that the next run reverts it if this one
 * is killed.
 */
const withdraw: Phase<Scope> = {
    ...withdrawApi,
    shouldRun: needsWithdrawal,
    async run(scope) {
        await scope.ports.restore.markDrained(scope.host.name, true);
        // A failure is only a warning: the load balancer on this host may itself be what needs the repair.
        await withdrawApi.run(scope).catch((error: unknown) => {
            scope.progress.warn(`its API server restarts while in rotation: ${errorLine(error)}`);
        });
    },
    undo: (scope) => undrainApiServers.run(scope),
};

/** The load balancers' health checks keep an API server that a failed repair has left down out of rotation. */
const repairOrRestore: Phase<Scope> = {
    ...repair,
    run: (scope) =>
        repair.run(scope).catch(async (error: unknown) => {
            if (needsWithdrawal(scope))
                await undrainApiServers.run(scope).catch((cause: unknown) => scope.progress.warn(errorLine(cause)));
            throw error;
        }),
};

const restoreApi: Phase<Scope> = {
    ...undrainApiServers,
    title: ({ host }) => `return ${host.name} to API rotation`,
    shouldRun: needsWithdrawal,
};

const verify: Phase<Scope> = {
    name: "verify",
    purpose: "proof",
    title: ({ host }) => `check that ${host.name} is healthy, and has no drift left`,
    async run(scope) {
        const { settings, progress } = scope;
        const later = laterHosts(scope);
        await awaitHealth(scope, SETTLE.times(3), later, () => later.filter((name) => settings.down.includes(name)));
        for (const why of await requireRepaired(scope)) progress.warn(`not compared: ${why}`);
    },
};

/** `quorate reconcile`. Its steps restart only what they change, without downtime, as in `pulumi up`. */
export const RECONCILE: Action<ReconcileContext> = {
    name: "reconcile",
    noun: "repair",
    command: COMMAND,
    resumeCommand: COMMAND,
    sequences: {
        "clean-up": { lockstep: true, away: [], change: undrainApiServers, back: [] },
        host: {
            away: [[gate], [checkPlan], [withdraw]],
            change: repairOrRestore,
            back: [[restoreApi], [verify]],
        },
    },
    summary: (outcome) =>
        outcome.kind === "finished"
            ? "the drift is repaired"
            : `${outcome.why}; not repaired: ${outcome.left.map(subjectOf).join(", ")}`,
};

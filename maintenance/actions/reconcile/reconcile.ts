import type { Duration } from "../../../model/duration";
import { type ClusterInventory, hasApiServer, inService } from "../../../model/inventory";
import { errorLine } from "../../base/errorLine";
import type { Io } from "../../base/io";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import { apiServers } from "../../checks/apiServers";
import { HEALTH } from "../../checks/checks";
import { judge, sentence } from "../../checks/judge";
import { virtualAddress } from "../../checks/virtualAddress";
import type { ServerView } from "../../cluster/balancers";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { Drift, DriftControl } from "../../cluster/drift";
import type { Action } from "../../engine/action";
import { downWorkers, skipWarnings, type Tolerance, withoutDeclared } from "../../engine/outOfService";
import { transientJob } from "../../engine/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { gatherDrift } from "../../facts/gatherDrift";
import { gatherTakeOutFacts } from "../../facts/takeOut/gatherTakeOutFacts";
import { SETTLE } from "../../phases/gate/gate";
import type { HostScope } from "../../phases/hostScope";
import { driftText } from "../../report/driftText";
import { noColours } from "../../report/paint";

/** What the phases of `quorate reconcile` work with. */
export interface ReconcileContext {
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts & { readonly drift: DriftControl };
    /** What the plan repairs, its hosts in order, and those that were out of service. */
    readonly settings: { readonly drift: readonly Drift[] } & Readonly<Record<"hosts" | "down", readonly string[]>>;
}

type Scope = HostScope<ReconcileContext>;

const COMMAND = "quorate reconcile";

/** A problem of the cluster, and the hosts whose drift could be its cause. */
interface Problem {
    readonly check: string;
    readonly text: string;
    readonly suspects: readonly string[];
}

/** A node's ingress controller cannot run without the node's labels, which another host applies. */
function excuseUnlabelled(server: ServerView, pending: readonly Drift[]): ServerView {
    const isUnlabelled = pending.some(({ name }) => name === `Node ${server.host}`);
    return server.purpose === "ingress" && isUnlabelled ? { ...server, up: true } : server;
}

/** @param pending the drift that is still to be repaired */
async function problemsOf(
    { inventory, ports }: Omit<ReconcileContext, "settings">,
    pending: readonly Drift[] = [],
): Promise<Problem[]> {
    try {
        const facts = await gatherTakeOutFacts(inventory, ports, { drained: [], sentinelOf: [], underWay: [] });
        const balancers = inventory.loadBalancers.map(({ host }) => host);
        const views = facts.balancers.map((view) => ({
            ...view,
            servers: view.servers.map((server) => excuseUnlabelled(server, pending)),
        }));
        return judge(HEALTH, { ...facts, balancers: views, runId: "", going: [] }).map((finding) => {
            const { check, subject, host = subject } = finding;
            const named = check === virtualAddress.name ? balancers : [host, subject];
            return { check, text: sentence(finding), suspects: named.filter((name) => !(name in facts.unreachable)) };
        });
    } catch (error) {
        return [{ check: "", text: `the cluster cannot be queried (${errorLine(error)})`, suspects: [] }];
    }
}

/** Whether a repair can take nothing more out of service. One of the step `found` may restart a serving API server. */
function isDown(host: string, problems: readonly Problem[], drift: readonly Drift[]): boolean {
    const mayRestart = drift.some((each) => each.host === host && each.step === "found");
    return problems.some(
        ({ check, suspects }) => suspects.includes(host) && (!mayRestart || check === apiServers.name),
    );
}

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
            const hosts = excused(problems);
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

const repair: Phase<Scope> = {
    name: "repair",
    purpose: "change",
    title: ({ host }) => `run the steps of \`pulumi up\` that have drifted on ${host.name}`,
    async run({ host, ports, settings, progress }) {
        const drift = settings.drift.filter((each) => each.host === host.name);
        const copies = await ports.drift.repair(host.name, drift, (line) => progress.report(line));
        for (const copy of copies) progress.warn(`a reverted edit is saved as ${copy}`);
    },
};

const verify: Phase<Scope> = {
    name: "verify",
    purpose: "proof",
    title: ({ host }) => `check that ${host.name} is healthy, and has no drift left`,
    async run(scope) {
        const { host, ports, settings } = scope;
        const later = laterHosts(scope);
        await awaitHealth(scope, SETTLE.times(3), later, () => later.filter((name) => settings.down.includes(name)));
        const { drift, unknown } = await ports.drift.compare(host.name);
        const planned = settings.drift.filter((each) => each.host === host.name).map(({ name }) => name);
        const left = drift
            .filter(({ name }) => planned.includes(name))
            .map(({ name, summary }) => `${name} ${summary}`);
        unknown.forEach((why) => scope.progress.warn(`not compared: ${why}`));
        if (left.length > 0) throw new Error(`${left.join("; ")}, also after the repair; find out what changes it`);
    },
};

/** `quorate reconcile`. Its steps restart only what they change, without downtime, as in `pulumi up`. */
export const RECONCILE: Action<ReconcileContext> = {
    name: "reconcile",
    noun: "repair",
    command: COMMAND,
    goOn: COMMAND,
    sequences: { host: { away: [[gate]], change: repair, back: [[verify]] } },
    summary: (outcome) =>
        outcome.kind === "finished"
            ? "the drift is repaired"
            : `${outcome.why}; not repaired: ${outcome.left.join(", ")}`,
};

/** One host at a time: those that are out of service first, and control planes last. */
export function reconcileJob(whole: MaintenanceCluster, io: Io, request: Tolerance = {}): Job<ReconcileContext> {
    const cluster = withoutDeclared(whole, request);
    return transientJob(cluster, COMMAND, io, async (clusterPorts) => {
        const ports = { ...clusterPorts, drift: cluster.drift() };
        const failed = request.strict ? [] : await downWorkers(cluster.inventory, ports).catch(() => []);
        const unreachable = failed.filter(({ isReachable }) => !isReachable).map(({ name }) => name);
        const found = await gatherDrift(inService(cluster.inventory, unreachable), ports);
        // Drift may be why a worker is down. Any other worker that is down must not hold up the repairs.
        const isRepaired = (name: string): boolean =>
            found.drift.some(({ host, step }) => host === name && step !== null);
        const inventory = inService(
            cluster.inventory,
            failed.map(({ name }) => name).filter((name) => !isRepaired(name)),
        );
        skipWarnings(inventory, failed).forEach((warning) => io.stderr.write(`quorate: warning: ${warning}\n`));
        const problems = await problemsOf({ inventory, ports });
        const drift = found.drift.filter(({ step }) => step !== null);
        const manual = found.drift.filter(({ step }) => step === null).map(({ name, summary }) => `${name} ${summary}`);
        const left = [...found.unknown, ...manual];
        if (drift.length === 0 && left.length > 0) throw new RefusedError("reconcile", left, "nothing was changed");
        left.forEach((why) => io.stderr.write(`quorate: warning: not repaired: ${why}\n`));
        const drifted = [...new Set(drift.map(({ host }) => host))];
        const down = drifted.filter((host) => isDown(host, problems, drift));
        // A load balancer also reports the servers that are down, so those go first.
        const rank = (host: string) => (down.includes(host) ? -1 : 1) * (hasApiServer(inventory, host) ? 2 : 1);
        const hosts = drifted.toSorted((a, b) => rank(a) - rank(b));
        const text = `${driftText(drift, noColours)}\nWould repair this, one host at a time: ${hosts.join(", ")}`;
        return {
            action: RECONCILE,
            context: { inventory, ports, settings: { drift, hosts, down } },
            plan: { steps: hosts.map((host) => ({ sequence: "host", hosts: [host] })) },
            text: hosts.length === 0 ? "No drift; nothing to repair." : text,
            data: { hosts, drift },
        };
    });
}

import { ConfigError } from "../../../model/configError";
import { Duration } from "../../../model/duration";
import { gateKind } from "../../../model/gates";
import type { ClusterInventory } from "../../../model/inventory";
import { HEALTH_TIMEOUT } from "../../../model/resourceChecks";
import { errorLine } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { blocker, type Finding, withSeverity } from "../../base/check";
import type { Blocker } from "../../ports/health";
import type { RollingContext } from "../../phases/hostScope";
import type { Action } from "../../engine/action";
import { drainedHosts, type Plan, plannedHosts } from "../../engine/plan";
import type { RunSettings } from "../../phases/runSettings";
import type { PreflightCheck } from "./check";

// Gates are the operator's own conditions for starting a host, declared in `healthChecks`: no matching alert is firing,
// or no matching pod runs on the node.

/** An operator's condition for starting a host, from `healthChecks`. */
export interface Gate {
    readonly name: string;
    readonly timeout: Duration;
    /** Whether it defers only the drain of single nodes. Any other gate blocks all hosts. */
    readonly isPerNode: boolean;
    /** @throws Error if the gate cannot be evaluated */
    blockers(): Promise<readonly Blocker[]>;
}

/** Why a gate does not pass. The text has no values or times, so it stays the same while its cause does. */
export interface GateFinding extends Finding {
    readonly gate: Gate;
}

/** An action that honors the operator's gates. */
export interface GatedAction extends Action {
    /** The gates that must pass before each host. */
    gates?(run: RollingContext & { readonly plan: Plan }): readonly Gate[];
}

type GatedRun = RollingContext & { readonly action: GatedAction; readonly plan: Plan };

/** The gates of a run, for {@link GatedAction.gates}. @param isRemedied whether the run is what resolves this alert */
export function declaredGates(
    { inventory, ports, settings }: RollingContext,
    isRemedied: (found: Blocker) => boolean = () => false,
): Gate[] {
    const { ignoredGates = [], deadlines }: RunSettings = settings;
    return (inventory.healthChecks ?? [])
        .filter((entry) => gateKind(entry) && entry.enabled !== false && !ignoredGates.includes(entry.name))
        .map((entry) => ({
            name: entry.name,
            timeout: deadlines.health ?? (entry.timeout === undefined ? HEALTH_TIMEOUT : Duration.parse(entry.timeout)),
            isPerNode: entry.pods !== undefined,
            blockers: async () => (await ports.health.blockers(entry)).filter((each) => !isRemedied(each)),
        }));
}

/** No alert gate is blocked, and the pod gates let at least one host start. Each deferred host is a warning. */
export const gates: PreflightCheck = {
    name: "the gates",
    async evaluate(run) {
        const hosts = plannedHosts(run.plan);
        const [alerts, pods] = await Promise.all([alertFindings(run), podFindings(run, hosts)]);
        const isStuck = undeferred(hosts, pods).length === 0;
        const problems = isStuck ? [...alerts, ...pods] : alerts;
        const next = gateAdvice(problems);
        return [...problems.map((finding) => ({ ...finding, next })), ...withSeverity("warning", isStuck ? [] : pods)];
    },
};

/** Evaluates the gates that block all hosts. */
export async function alertFindings(run: GatedRun): Promise<GateFinding[]> {
    return (await evaluate(run, false)).flatMap(({ gate, blockers, failure }) => {
        const text = failure ?? (blockers.length > 0 && `gate ${gate.name} is blocked by ${namesOf(blockers)}`);
        return text ? [{ ...blocker(text, ""), gate }] : [];
    });
}

/** Evaluates the pod gates for those of these hosts that the plan drains. Each finding has the `host` that it defers. */
export async function podFindings(run: GatedRun, hosts: readonly string[]): Promise<GateFinding[]> {
    const drained = drainedHosts(run.plan).filter((host) => hosts.includes(host));
    if (drained.length === 0) return [];
    return (await evaluate(run, true)).flatMap(({ gate, blockers, failure }) =>
        drained.flatMap((host) => {
            const pods = blockers.filter(({ node }) => node === host);
            const text = failure ?? (pods.length > 0 && `gate ${gate.name} defers ${host} for ${namesOf(pods)}`);
            return text ? [{ ...blocker(text, ""), gate, host }] : [];
        }),
    );
}

/** The hosts that nothing defers. */
export function undeferred(hosts: readonly string[], findings: readonly Finding[]): string[] {
    return hosts.filter((name) => !findings.some(({ host }) => host === name));
}

/** Advice for a run that these gates block. */
export function gateAdvice(findings: readonly GateFinding[]): string {
    const names = [...new Set(findings.map(({ gate }) => gate.name))];
    return `resolve this, or start a run with \`--ignore-gate ${names.join()}\``;
}

/** @throws ConfigError naming every argument of `--ignore-gate` that is not a gate */
export function refuseUnknownGates(ignored: readonly string[], { healthChecks = [] }: ClusterInventory): void {
    const names = healthChecks.filter(gateKind).map(({ name }) => name);
    const message = `is not a gate in healthChecks; ${names.length > 0 ? `write one of ${names.join(", ")}` : "remove it"}`;
    const unknown = ignored.filter((name) => !names.includes(name));
    const problems = unknown.map((name) => ({ path: `--ignore-gate ${name}`, message }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
}

function evaluate(run: GatedRun, isPerNode: boolean) {
    const gates = (run.action.gates?.(run) ?? []).filter((gate) => gate.isPerNode === isPerNode);
    return Promise.all(
        gates.map(async (gate) => {
            try {
                return { gate, blockers: await gate.blockers() };
            } catch (error) {
                const failure = `gate ${gate.name} cannot be evaluated (${printable(errorLine(error))})`;
                return { gate, blockers: [], failure };
            }
        }),
    );
}

function namesOf(blockers: readonly Blocker[]): string {
    return printable(shortList([...new Set(blockers.map(({ name }) => name))].sort()));
}

/** Labels and servers' messages may contain terminal escape sequences. */
function printable(text: string): string {
    return text.replace(/\p{C}/gu, " ");
}

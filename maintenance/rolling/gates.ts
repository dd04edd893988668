import { ConfigError } from "../../model/configError";
import { Duration } from "../../model/duration";
import { gateKind } from "../../model/gates";
import type { ClusterInventory } from "../../model/inventory";
import { HEALTH_TIMEOUT } from "../../model/resourceChecks";
import { errorLine } from "../base/errorLine";
import { RefusedError } from "../base/refusedError";
import { shortList } from "../base/shortList";
import type { Blocker } from "../cluster/health";
import type { RollingContext } from "../phases/hostScope";
import type { Action } from "../engine/action";
import { drainedHosts, type Plan, plannedHosts } from "../engine/plan";
import type { RunSettings } from "../phases/runSettings";

/** An operator's condition for starting a host, from `healthChecks`. */
export interface Gate {
    readonly name: string;
    readonly timeout: Duration;
    /** It defers the drain of single nodes. Any other gate blocks all hosts. */
    readonly isPerNode: boolean;
    /** @throws Error if the gate cannot be evaluated */
    blockers(): Promise<readonly Blocker[]>;
}

/** Why a gate does not pass. The text has no values or times, so it stays the same while its cause does. */
export interface Blockage {
    readonly gate: Gate;
    readonly text: string;
    readonly host?: string;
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
    isRemedied: (blocker: Blocker) => boolean = () => false,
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

/** Evaluates the gates that block all hosts. */
export async function alertBlockages(run: GatedRun): Promise<Blockage[]> {
    return (await evaluate(run, false)).flatMap(({ gate, blockers, failure }) => {
        const text = failure ?? (blockers.length > 0 && `gate ${gate.name} is blocked by ${namesOf(blockers)}`);
        return text ? [{ gate, text }] : [];
    });
}

/** Evaluates the pod gates for those of these hosts that the plan drains. */
export async function podBlockages(run: GatedRun, hosts: readonly string[]): Promise<Blockage[]> {
    const drained = drainedHosts(run.plan).filter((host) => hosts.includes(host));
    if (drained.length === 0) return [];
    return (await evaluate(run, true)).flatMap(({ gate, blockers, failure }) =>
        drained.flatMap((host) => {
            const pods = blockers.filter(({ node }) => node === host);
            const text = failure ?? (pods.length > 0 && `gate ${gate.name} defers ${host} for ${namesOf(pods)}`);
            return text ? [{ gate, text, host }] : [];
        }),
    );
}

/** The hosts that nothing defers. */
export function undeferred(hosts: readonly string[], blockages: readonly Blockage[]): string[] {
    return hosts.filter((name) => !blockages.some(({ host }) => host === name));
}

/** Each reason once. */
export function blockageTexts(blockages: readonly Blockage[]): string[] {
    return [...new Set(blockages.map(({ text }) => text))];
}

/** The way past these gates. */
export function gateAdvice(blockages: readonly Blockage[]): string {
    const names = [...new Set(blockages.map(({ gate }) => gate.name))];
    return `resolve this, or start a run with \`--ignore-gate ${names.join()}\``;
}

/** Evaluates the gates for a new plan, and returns a warning for each deferred host. @throws RefusedError if no host could start */
export async function checkGates(run: GatedRun): Promise<string[]> {
    if (run.plan.steps.length === 0) return [];
    const hosts = plannedHosts(run.plan);
    const [alerts, pods] = await Promise.all([alertBlockages(run), podBlockages(run, hosts)]);
    const found = [...alerts, ...(undeferred(hosts, pods).length === 0 ? pods : [])];
    if (found.length === 0) return blockageTexts(pods);
    throw new RefusedError(run.action.noun, blockageTexts(found), `nothing was changed; ${gateAdvice(found)}`, "list");
}

/** @throws ConfigError naming every argument of `--ignore-gate` that is not a gate */
export function refuseUnknownGates(ignored: readonly string[], { healthChecks = [] }: ClusterInventory): void {
    const names = healthChecks.filter(gateKind).map(({ name }) => name);
    const message = `is not a gate in healthChecks; ${names.length > 0 ? `write one of ${names.join(", ")}` : "remove it"}`;
    const unknown = ignored.filter((name) => !names.includes(name));
    const problems = unknown.map((name) => ({ path: `--ignore-gate ${name}`, message }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
}

interface Evaluation {
    readonly gate: Gate;
    readonly blockers: readonly Blocker[];
    readonly failure?: string;
}

function evaluate(run: GatedRun, isPerNode: boolean): Promise<Evaluation[]> {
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

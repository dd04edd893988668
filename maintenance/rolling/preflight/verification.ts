import pLimit from "p-limit";
import { hasOwnCni } from "../../../model/cluster/network";
import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import type { Failures, Phase } from "../../base/phase";
import { shortList } from "../../base/shortList";
import { untilOrLast } from "../../base/until";
import { type Finding, findingsOf } from "../../base/check";
import type { Reachable } from "../../ports/hosts";
import { allPhases, sequenceFor, type Sequences } from "../../engine/action";
import { queryEach } from "../../base/concurrently";
import type { HostScope } from "../../phases/hostScope";
import { verifyNetwork } from "../../phases/node/verifyNetwork";
import type { RunSettings } from "../../phases/runSettings";
import type { PlannedRun } from "./check";

// Tries the verifications that follow each host's change once before the run. Afterwards, the run requires only what
// worked before.

/** How long failures are retried, to ride out a dropped connection or an API server restart. */
const RETRY_FOR = Duration.seconds(15);
const PARALLEL = 20;

/** What a run verifies after its changes. */
export interface Verification {
    /**
     * The phase sequences whose verifications are tried in advance. Missing if the hosts are already out of service, so
     * that nothing can be tried.
     */
    readonly sequences?: Sequences;
    /** The nodes from which the run probes the pod network. */
    readonly probed: readonly string[];
}

type Run = Pick<PlannedRun, "inventory" | "ports" | "settings" | "plan" | "report">;

interface Outcome<Stored extends keyof RunSettings> {
    readonly findings: readonly Finding[];
    /** What the run stores, so that it requires afterwards only what worked before. */
    readonly stored: Pick<RunSettings, Stored>;
}

/**
 * Tries everything that the run will require of a host after its change. What fails is a warning, or a problem for a strict run.
 * It may create probe pods, so it follows the other checks.
 */
export async function tryVerification(
    run: Run,
    verification: Verification | undefined,
): Promise<Outcome<"reachable" | "failedBefore">> {
    if (verification === undefined) return { findings: [], stored: {} };
    const { sequences, probed } = verification;
    const isProbed = hasOwnCni(run.inventory) || (sequences !== undefined && !run.settings.strict);
    const network = isProbed ? await probeNetwork(run, probed) : { findings: [], stored: {} };
    if (sequences === undefined || network.findings.some(({ severity }) => severity === "problem")) return network;
    const phases = await tryPhases({ ...run, settings: { ...run.settings, ...network.stored } }, { sequences, probed });
    return { findings: [...network.findings, ...phases.findings], stored: { ...network.stored, ...phases.stored } };
}

/**
 * The operator's CNI plugin may have policies that quorate cannot read, so a run requires only the pods that each node reaches now.
 * With flannel, that limit applies only to a node that does not reach everything.
 */
async function probeNetwork(run: Run, nodes: readonly string[]): Promise<Outcome<"reachable">> {
    const mayHavePolicies = hasOwnCni(run.inventory);
    const reached = new Map<string, Reachable>();
    let open = [...new Set(nodes)];
    let errors: string[] = [];
    await retry(run, async () => {
        const { answers, failed } = await queryEach(open, (name) => run.ports.hosts.reachable(name));
        for (const [name, answer] of Object.entries(answers)) {
            if (mayHavePolicies || !answer.dns || answer.silentNodes?.length) reached.set(name, answer);
            else reached.delete(name);
        }
        const limited = mayHavePolicies ? [] : [...reached.keys()];
        open = [...new Set([...Object.keys(failed), ...limited])];
        errors = Object.entries(failed).map(([name, why]) => `the pod network of ${name} cannot be probed: ${why}`);
        return [...errors, ...limited.map((name) => `${name} does not reach the whole pod network`)];
    });
    const warnings = [...dnsWarnings(reached), ...(mayHavePolicies ? [] : podWarnings(reached))];
    return {
        findings: [...findingsOf("problem", errors), ...findingsOf("warning", warnings)],
        stored: reached.size > 0 || mayHavePolicies ? { reachable: Object.fromEntries(reached) } : {},
    };
}

function dnsWarnings(reached: ReadonlyMap<string, Reachable>): string[] {
    const hosts = [...reached].filter(([, { dns }]) => !dns).map(([name]) => name);
    if (hosts.length === 0) return [];
    return [`cluster DNS does not respond to ${shortList(hosts.sort())}, so it is not required afterwards`];
}

function podWarnings(reached: ReadonlyMap<string, Reachable>): string[] {
    const hosts = [...reached].filter(([, { silentNodes }]) => silentNodes?.length).map(([name]) => name);
    if (hosts.length === 0) return [];
    const silent = [...new Set([...reached.values()].flatMap(({ silentNodes = [] }) => silentNodes))];
    const found = `pods on ${shortList(silent.sort())} do not respond to ${shortList(hosts.sort())}`;
    return [`${found}, so they are not required afterwards; see \`quorate doctor\``];
}

interface Trial {
    readonly host: InventoryHost;
    readonly phase: Phase<HostScope>;
    readonly failures: Failures;
    /** Why the attempt could not be made. */
    readonly error?: string;
}

async function tryPhases(run: Run, verification: Required<Verification>): Promise<Outcome<"failedBefore">> {
    const limit = pLimit(PARALLEL);
    let open = trialsOf(run, verification);
    await retry(run, async () => {
        const tried = await limit.map(open, async ({ host, phase }): Promise<Trial> => {
            try {
                return { host, phase, failures: (await phase.trial?.({ ...run, host })) ?? {} };
            } catch (error) {
                return { host, phase, failures: {}, error: errorLine(error) };
            }
        });
        open = tried.filter(({ failures, error }) => error !== undefined || Object.keys(failures).length > 0);
        return describe(open);
    });
    const [failed, untried] = [
        open.filter(({ error }) => error === undefined),
        open.filter(({ error }) => error !== undefined),
    ];
    const findings = run.settings.strict
        ? findingsOf("problem", describe(open, "; fix this, or run without --strict"))
        : findingsOf("warning", [
              ...describe(failed, "; this already fails, so it is not required afterwards"),
              ...describe(untried, "; it could not be tried, and is still required afterwards"),
          ]);
    const keys = [...Map.groupBy(failed, ({ host }) => host.name)].map(
        ([host, trials]) => [host, trials.flatMap(({ failures }) => Object.keys(failures))] as const,
    );
    return { findings, stored: keys.length === 0 ? {} : { failedBefore: Object.fromEntries(keys) } };
}

function trialsOf({ inventory, plan }: Run, { sequences, probed }: Required<Verification>): Trial[] {
    return inventory.hosts.flatMap((host) => {
        const steps = plan.steps.filter(({ hosts }) => hosts.includes(host.name));
        const phases = [
            ...steps.flatMap((step) => allPhases(sequenceFor(sequences, step))),
            ...(probed.includes(host.name) ? [verifyNetwork] : []),
        ];
        const distinct = new Map(phases.filter(({ trial }) => trial).map((phase) => [phase.name, phase]));
        return [...distinct.values()].map((phase) => ({ host, phase, failures: {} }));
    });
}

/** A line for each phase, with the failures of its first host: hundreds of hosts may share one cause. */
function describe(trials: readonly Trial[], next = ""): string[] {
    return [...Map.groupBy(trials, ({ phase }) => phase.name)].map(([name, same]) => {
        const hosts = shortList(same.map(({ host }) => host.name));
        return `the check ${name} fails for ${hosts}: ${same[0]?.error ?? Object.values(same[0]?.failures ?? {}).join("; ")}${next}`;
    });
}

/** Repeats an attempt for a short time, while it returns failures. */
async function retry({ ports: { clock }, report }: Run, observe: () => Promise<readonly string[]>): Promise<void> {
    await untilOrLast({
        deadline: RETRY_FOR,
        interval: Duration.seconds(3),
        clock,
        observe,
        satisfied: (failures) => failures.length === 0,
        describe: (failures) => failures.join("; "),
        report,
    });
}

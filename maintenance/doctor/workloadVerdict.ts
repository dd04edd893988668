import { isDisposable } from "../../model/disposable";
import {
    checkWorkloads,
    type ObjectName,
    type ScratchVolume,
    type WorkloadFinding,
    type WorkloadOptions,
} from "../../policies/checkWorkloads";
import { drainerOf, entryOf, type RuleConfiguration } from "../../policies/rules/configuration";
import type { Drainer } from "../../policies/rules/gate";
import { entriesFor } from "../drain/checks/losses";

/** A finding of the workload rules, as `-o json` prints it. */
export interface DoctorFinding extends WorkloadFinding {
    /** Whether it makes the exit code 4. */
    readonly gating: boolean;
}

/** Something that could not be checked, and why. */
export interface NotChecked {
    readonly what: string;
    readonly why: string;
    /** The objects, if it is not all of them. */
    readonly objects?: readonly ObjectName[];
}

/** What the workload rules say about a set of objects. Each list is sorted worst first. */
export interface WorkloadVerdict {
    /** Whether everything that the rules need could be read. */
    readonly complete: boolean;
    /** Who drains the nodes, by the policy configuration. */
    readonly drainedBy: Drainer;
    /** Findings with a known effect on a drain. */
    readonly impact: readonly DoctorFinding[];
    /** Findings because of which no drain is known to fail. */
    readonly risks: readonly DoctorFinding[];
    readonly exempted: readonly WorkloadFinding[];
    readonly notChecked: readonly NotChecked[];
    /** The local volumes that need no consent. Every other one has a finding. */
    readonly scratch: readonly ScratchVolume[];
}

/** The operator's exemptions. */
export interface Exemptions {
    readonly configuration?: RuleConfiguration | undefined;
    /** Entries of the key `disposable`. */
    readonly disposable?: readonly string[] | undefined;
}

/** Evaluates the workload rules, for manifests and for a cluster alike. Pure. */
export function workloadVerdict(objects: readonly object[], options: WorkloadOptions & Exemptions): WorkloadVerdict {
    const { disposable = [] } = options;
    const { findings, exempted, notChecked, scratch } = checkWorkloads(objects, options);
    const isGivenUp = ({ effect, namespace, workload, volume }: WorkloadFinding) =>
        (effect === "loses-data" || effect === "loses-work") &&
        entriesFor(namespace, workload, volume).some((entry) => isDisposable(disposable, entry));
    const reported = findings
        .filter((finding) => finding.effect !== "unknown" && !isGivenUp(finding))
        .map((finding) => ({ ...finding, gating: isGating(finding, options) }));
    const unknown = findings.filter(({ effect }) => effect === "unknown");
    const skipped = [...unknown.map((finding) => ({ ...finding, why: finding.detail })), ...notChecked];
    return {
        complete: unknown.length === 0,
        drainedBy: drainerOf(options.configuration),
        impact: reported.filter(({ effect }) => effect !== "risk"),
        risks: reported.filter(({ effect }) => effect === "risk"),
        exempted: [...exempted, ...findings.filter(isGivenUp)],
        notChecked: [...Map.groupBy(skipped, ({ why }) => why)].map(([why, same]) => ({
            what: [...new Set(same.map(({ rule }) => rule))].join(", "),
            why,
            objects: distinct(same),
        })),
        scratch,
    };
}

/** Whether a pipeline may continue. */
export function passes(verdict: WorkloadVerdict): boolean {
    return verdict.complete && !isGated(verdict);
}

/** Whether a finding makes the exit code 4. */
export function isGated({ impact, risks }: WorkloadVerdict): boolean {
    return [...impact, ...risks].some(({ gating }) => gating);
}

/**
 * For manifests, the level decides, as in the policy pack. A cluster shows whether a risk is real, so there a finding
 * gates if users would notice the drain, unless the operator has set a level.
 */
function isGating(finding: WorkloadFinding, { configuration, live }: WorkloadOptions): boolean {
    const { rule, effect, level, isGuess, handled } = finding;
    if (live === undefined || entryOf(rule, configuration).enforcementLevel) return level === "mandatory";
    const isPrevented = handled !== undefined && drainerOf(configuration) === "quorate";
    return effect !== "risk" && effect !== "degraded" && !isGuess && !isPrevented;
}

function distinct(objects: readonly ObjectName[]): ObjectName[] {
    const byName = objects.map(
        ({ namespace, workload }) => [`${namespace}/${workload}`, { namespace, workload }] as const,
    );
    return [...new Map(byName).values()];
}

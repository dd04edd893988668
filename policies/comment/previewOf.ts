import { stripVTControlCharacters } from "node:util";
import { attempt } from "../../model/attempt";

/** One message of a policy. */
export interface Violation {
    readonly rule: string;
    readonly level: string;
    readonly text: string;
}

/** What a preview found. */
export interface Preview {
    readonly violations: readonly Violation[];
    /** The problems for which quorate refused the configuration. Other errors are left out: they may contain secrets. */
    readonly refusals: readonly string[];
    /** Whether it finished without an error, other than the one with which it reports a mandatory violation. */
    readonly isComplete: boolean;
    /** Whether the stack has no state to compare with. */
    readonly isNew: boolean;
    /** The number of resources, by Pulumi's operation. */
    readonly changes: Readonly<Record<string, number>>;
}

interface EngineEvent {
    /** The message has the rule's description on its first line. */
    readonly policyEvent?: { readonly policyName: string; readonly enforcementLevel: string; readonly message: string };
    readonly diagnosticEvent?: { readonly severity: string; readonly message: string };
    readonly resourcePreEvent?: { readonly metadata: { readonly type: string; readonly op: string } };
    readonly summaryEvent?: { readonly resourceChanges?: Readonly<Record<string, number>> | null };
}

const STACK = "pulumi:pulumi:Stack";
/** The first line of a ConfigError. */
const REFUSAL = /^(quorate:|Ha[A-Z]).*: \d+ problems?$/;

/** Reads the output of `pulumi preview --event-log`: one JSON engine event per line. */
export function previewOf(eventLog: string): Preview {
    const lines = eventLog.split("\n").filter((line) => /(policy|diagnostic|summary)Event"|:Stack","/.test(line));
    // A killed `pulumi` can leave a line unfinished.
    const events = lines.flatMap((line) => attempt(() => JSON.parse(line) as EngineEvent) ?? []);
    const violations = events.flatMap(({ policyEvent }) => {
        if (policyEvent === undefined) return [];
        const [first = "", ...rest] = linesOf(policyEvent.message);
        return { rule: policyEvent.policyName, level: policyEvent.enforcementLevel, text: rest.join(" ") || first };
    });
    const errors = events
        .flatMap(({ diagnosticEvent }) => diagnosticEvent ?? [])
        .filter(({ severity }) => severity === "error")
        .map(({ message }) => linesOf(message));
    const isBlocked = violations.some(({ level }) => level === "mandatory");
    const summary = events.findLast(({ summaryEvent }) => summaryEvent !== undefined)?.summaryEvent;
    return {
        violations,
        refusals: [...new Set(errors.flatMap(([first = "", ...problems]) => (REFUSAL.test(first) ? problems : [])))],
        isComplete:
            summary !== undefined &&
            events.length === lines.length &&
            errors.every((error) => isBlocked && error.join() === "preview failed"),
        isNew: events.some(({ resourcePreEvent: pre }) => pre?.metadata.type === STACK && pre.metadata.op === "create"),
        changes: summary?.resourceChanges ?? {},
    };
}

function linesOf(message: string): string[] {
    const plain = stripVTControlCharacters(message).replace(/<\{%.*?%\}>/g, "");
    return plain
        .trim()
        .split(/[\r\n]+/)
        .map((line) => line.trim());
}

import type { KubernetesObject } from "@kubernetes/client-node";
import { IGNORE_ANNOTATION } from "../../policies/rules/exemptions";
import { redact, redactLines } from "../base/redact";
import type { ReportedFinding } from "../report/statusShape";

/** A cause that a rule has found. */
export interface Cause {
    /** Short and stable, as in `kubelet-stopped`. */
    readonly rule: string;
    readonly cause: string;
    /** Quoted from the cluster or the host. */
    readonly evidence: readonly string[];
    /** The end of a container's log. */
    readonly log?: readonly string[];
    /** What to run next. */
    readonly next: string;
}

/** A finding of `quorate doctor`. */
export interface Diagnosis extends Cause {
    /** `node w1`, `pod shop/web-0`, `service shop/web`; or the subject of a finding of `quorate status`. */
    readonly subject: string;
    /** Other subjects whose symptoms it accounts for. */
    readonly affects: readonly string[];
}

/** A finding of `quorate status` as one of `quorate doctor`. */
export function fromStatus({ check, subject, found, expected, next }: ReportedFinding): Diagnosis {
    return { subject, rule: check, cause: found, evidence: [`quorate status expected ${expected}`], next, affects: [] };
}

/** Redacts what a cause quotes from logs, events and journals. Rules see the original, and their advice is left as it is. */
export function withoutSecrets<T extends Cause>(found: T): T {
    const { cause, evidence, log } = found;
    return { ...found, cause: redact(cause), evidence: evidence.map(redact), ...(log && { log: redactLines(log) }) };
}

/** In the API's error for a pod that Pod Security refuses. */
export const POD_SECURITY_REFUSAL = /is forbidden: violates PodSecurity/;

/** Whether an object's annotation silences this cause. */
export function isIgnored({ metadata }: KubernetesObject, { rule }: Cause): boolean {
    return (metadata?.annotations?.[IGNORE_ANNOTATION] ?? "").split(/[\s,]+/).includes(rule);
}

/** The subject that names an object, as in `pod shop/web-0`. */
export function subjectOf(kind: "pod" | "service", { metadata }: KubernetesObject): string {
    return `${kind} ${metadata?.namespace}/${metadata?.name}`;
}

/** A kubectl command in an object's namespace, quoted as code. */
export function kubectl({ metadata }: KubernetesObject, words: string): string {
    return `\`kubectl -n ${metadata?.namespace} ${words}\``;
}

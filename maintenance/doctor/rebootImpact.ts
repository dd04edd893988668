import { isNode } from "../../model/hosts";
import { type ClusterInventory, inService } from "../../model/inventory";
import type { WorkloadFinding } from "../../policies/checkWorkloads";
import type { RuleConfiguration } from "../../policies/rules/configuration";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { oneLine } from "../base/printable";
import { ownerLabel } from "../drain/objects/podOwners";
import type { Diagnosis } from "./diagnosis";
import { gatherWorkloadFacts, type WorkloadScope } from "./workloadFacts";
import { liveVerdict } from "./workloadReport";
import { reportLines, type TextStyle } from "./workloadText";
import type { DoctorFinding, WorkloadVerdict } from "./workloadVerdict";

/** Fields of `quorate doctor -o json`: the findings of the workload rules, or why they are unknown. */
export interface RebootImpact extends Partial<Pick<WorkloadVerdict, "exempted" | "notChecked" | "scratch">> {
    readonly impact?: readonly WorkloadFinding[];
    /** Findings that `kubectl drain` would cause, and a run prevents. */
    readonly handled?: readonly WorkloadFinding[];
    readonly risks?: readonly WorkloadFinding[];
    readonly impactError?: string;
}

/** What users would notice in a reboot of all nodes in service. Changes nothing. */
export async function rebootImpact(
    inventory: ClusterInventory,
    api: ApiCaller,
    hosts: WorkloadScope["hosts"],
    configuration?: RuleConfiguration,
): Promise<RebootImpact> {
    const nodes = inService(inventory)
        .hosts.filter(isNode)
        .map(({ name }) => name);
    const facts = await gatherWorkloadFacts(api, { nodes, hosts, dryRun: true });
    const impactError = facts.failures.get("v1/pods");
    if (impactError !== undefined) return { impactError };
    const verdict = liveVerdict({ ...facts, disposable: inventory.disposable }, configuration);
    // Here only the diagnosis decides the exit code.
    const plain = (findings: readonly DoctorFinding[]) => findings.map(({ gating: _, ...finding }) => finding);
    const { impact, risks, exempted, notChecked, scratch } = verdict;
    return {
        impact: plain(impact.filter(({ handled }) => handled === undefined)),
        handled: plain(impact.filter(({ handled }) => handled !== undefined)),
        ...{ risks: plain(risks), exempted, notChecked, scratch },
    };
}

/** kube-proxy or MetalLB's speaker without a CPU request, which no run can make up for. */
export function cpuRequestWarnings({ risks = [] }: RebootImpact): Diagnosis[] {
    return risks
        .filter(({ rule }) => rule === "no-cpu-request")
        .map(({ rule, namespace, workload: owner, heading, detail, fix }) => ({
            subject: ownerLabel({ namespace, owner }),
            rule,
            cause: heading.replace(/^./, (first) => first.toLowerCase()),
            evidence: [detail],
            next: fix,
            affects: [],
        }));
}

/** The reboot impact as terminal text, without a final newline; empty if there is none. */
export function rebootImpactText(found: RebootImpact, style: TextStyle): string {
    const { impact = [], handled = [], risks = [], exempted = [], notChecked = [], scratch = [], impactError } = found;
    const title = "What users would notice in a reboot:";
    if (impactError) return `${title} not checked (${oneLine(impactError)})`;
    const lines = reportLines(
        { main: impact, advice: style.all ? [...handled, ...risks] : [], exempted, notChecked, scratch },
        style,
    );
    return lines.length === 0 ? "" : [impact.length === 0 ? `${title} nothing was found.` : title, ...lines].join("\n");
}

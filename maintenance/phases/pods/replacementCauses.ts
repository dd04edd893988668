import { verbatim } from "../../base/verbatim";
import { ownerLabel, ownerKey } from "../../drain/objects/podOwners";
import type { Workload } from "../../ports/pods";
import { remediesFor } from "../../ports/distributions/distribution";
import { type Cause, subjectOf, withoutSecrets } from "../../doctor/diagnosis";
import { podCause, refusalCause } from "../../doctor/podRules";
import type { RollingContext } from "../hostScope";
import { workloadEvidence } from "../../drain/replacements/replacementPods";

/** Workloads that are examined for one message. Each costs a list of its namespace's events. */
const EXAMINED = 3;

type Context = Pick<RollingContext, "inventory" | "ports">;

/** Why these workloads lack pods, by the rules of `quorate doctor`. Never throws: a rollback must not depend on it. */
export async function replacementCauses(context: Context, workloads: readonly Workload[]): Promise<string[]> {
    const distinct = [...new Map(workloads.map((each) => [ownerKey(each), each])).values()];
    const causes = distinct.slice(0, EXAMINED).map((each) => causesOf(context, each).catch(() => []));
    return (await Promise.all(causes)).flat();
}

async function causesOf({ inventory, ports }: Context, workload: Workload): Promise<string[]> {
    const { namespace } = workload;
    const remedies = remediesFor(inventory);
    const { pods, events: all, refusals } = await workloadEvidence(ports.reads, workload);
    const claimEvents = all.filter(({ involvedObject }) => involvedObject.kind === "PersistentVolumeClaim");
    const now = ports.clock.now().getTime();
    const byRule = new Map<string, string>();
    const add = (subject: string, found: Cause) => {
        const { rule, cause, evidence, next } = withoutSecrets(found);
        byRule.set(rule, `${subject}: ${cause} (${verbatim(evidence.join("; ").replace(/\s+/g, " "))}): ${next}`);
    };
    for (const { kind, name, message } of refusals)
        add(`${kind} ${namespace}/${name}`, refusalCause({ kind, metadata: { namespace, name } }, message, remedies));
    for (const pod of pods) {
        const events = all.filter(({ involvedObject }) => involvedObject.uid === pod.metadata?.uid);
        const cause = podCause({ pod, events, claimEvents, now, remedies });
        if (cause !== undefined) add(subjectOf("pod", pod), cause);
    }
    return [...byRule.values()];
}

/** The workloads that a message names. */
export function namedIn(message: string, workloads: readonly Workload[]): Workload[] {
    return workloads.filter((each) => each.owner !== "" && message.includes(`${ownerLabel(each)} `));
}

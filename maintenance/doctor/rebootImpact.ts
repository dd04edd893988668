import { isNode } from "../../model/hosts";
import { type ClusterInventory, inService } from "../../model/inventory";
import type { ApiCaller } from "../adapters/kubernetes/apiCaller";
import { freshReads } from "../adapters/kubernetes/clusterReads";
import { openPodControl } from "../adapters/kubernetes/podControl";
import { openRolloutControl } from "../adapters/kubernetes/rolloutControl";
import { sharedReads } from "../adapters/kubernetes/sharedReads";
import { systemClock } from "../base/clock";
import { errorLine } from "../base/errorLine";
import { printable } from "../base/textWidth";
import { impactOf } from "../checks/disruption/impact";
import type { Impact } from "../cluster/impact";
import { gatherImpactFacts } from "../facts/disruption/gatherImpactFacts";
import { impactText } from "../report/impactText";

/** Fields of `quorate doctor -o json`: the impact, or why it is unknown. */
export interface RebootImpact {
    readonly impact?: readonly Impact[];
    readonly impactError?: string;
}

/** What users would notice in a reboot of all nodes in service. Changes nothing, and never throws. */
export async function rebootImpact(inventory: ClusterInventory, api: ApiCaller): Promise<RebootImpact> {
    const nodes = inService(inventory)
        .hosts.filter(isNode)
        .map(({ name }) => name);
    const reads = sharedReads(freshReads(api), systemClock);
    const ports = { pods: openPodControl(api, reads), rollouts: openRolloutControl(api, reads) };
    return gatherImpactFacts(nodes, ports).then(
        (facts) => ({ impact: impactOf(facts, nodes, { surge: true }) }),
        (error: unknown) => ({ impactError: errorLine(error) }),
    );
}

/** The reboot impact as terminal text, without a final newline; empty if there is none. */
export function rebootImpactText({ impact = [], impactError }: RebootImpact): string {
    const title = "What users would notice in a reboot:";
    return impactError ? `${title} not checked (${printable(impactError)})` : impactText(impact, title, "-o json");
}

import type { V1Pod } from "@kubernetes/client-node";
import { KUBEADM_REMEDIES } from "../../model/remedies";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { freshReads } from "../adapters/kubernetes/client/freshReads";
import { partialReads } from "../adapters/kubernetes/client/partialReads";
import { errorLine } from "../base/errors";
import { warningEvents } from "../drain/objects/warningEvents";
import { podDiagnoses, uncreatedPods } from "./diagnose";
import { type Diagnosis, subjectOf, withoutSecrets } from "./diagnosis";
import { readLog, readWorkloads } from "./examination";
import type { NotChecked } from "./workloadVerdict";

/** Why pods fail now, as far as the API shows it. */
export interface FailingPods {
    readonly findings: readonly Diagnosis[];
    readonly notChecked: readonly NotChecked[];
}

/**
 * Diagnoses pods with only a kubeconfig. Never throws.
 * @param isNamed the operator asked about these pods, so their logs are quoted, and no other pod is looked for
 */
export async function failingPods(
    api: ApiCaller,
    pods: readonly V1Pod[],
    { namespace, isNamed = false }: { readonly namespace: string | undefined; readonly isNamed?: boolean },
): Promise<FailingPods> {
    const reads = partialReads(freshReads(api), namespace);
    const events = await warningEvents(reads);
    const notChecked = [...reads.failures.values()].map((why) => ({ what: "causes that only events show", why }));
    const workloads =
        !isNamed && events.some(({ reason }) => reason === "FailedCreate")
            ? await readWorkloads(api, namespace).catch((error: unknown) => {
                  notChecked.push({ what: "pods that the API refuses", why: errorLine(error) });
                  return [];
              })
            : [];
    // These need nothing but kubectl.
    const remedies = KUBEADM_REMEDIES;
    const focus = isNamed && {
        scope: pods.map((pod) => subjectOf("pod", pod)),
        log: (pod: V1Pod, container: string) => readLog(api, pod, container),
    };
    const found = await podDiagnoses({ pods, events, now: Date.now() }, { remedies, ...focus });
    return { findings: [...found, ...uncreatedPods({ events, workloads }, remedies)].map(withoutSecrets), notChecked };
}

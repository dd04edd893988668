import type { HostScope } from "../hostScope";
import { evictedBefore } from "./evictedPods";
import { isBack } from "./evictPods";
import { evictable } from "../../drain/evictablePods";

/**
 * Describes the pods that arrived on the host after its drain: bound just before the cordon, or after an operator
 * uncordoned it. A reboot would stop them without regard to their PDBs. Skips pods that were already reported
 * (abandoned, or tolerating the cordon), and those that kubelet has not started yet.
 */
export async function podsSinceDrain(scope: HostScope): Promise<string[]> {
    const { host, ports } = scope;
    const known = new Set(evictedBefore(scope).map(({ uid }) => uid));
    const pods = await evictable(ports.reads, [host.name]);
    return pods
        .filter((pod) => pod.started && !known.has(pod.uid) && !isBack(scope, pod))
        .map(({ namespace, name }) => `pod ${namespace}/${name} arrived on ${host.name} after the drain`);
}

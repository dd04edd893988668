import type { Api } from "./api";
import type { Observed, Operator } from "./manager";
import { isReady, ownedPod } from "./objects";

const BROKER = { apiVersion: "quorate.test/v1", kind: "Broker" };

/** Like Strimzi with its Drain Cleaner: a webhook denies every eviction, and the operator then moves the pod itself. */
export class Broker implements Operator {
    readonly namespace = "broker";
    readonly kinds = [BROKER];
    /** The nodes that its pod was moved away from. */
    readonly movedFrom: string[] = [];
    private handled = 0;

    /** @param denials how many evictions the webhook has denied, not counting dry runs */
    constructor(
        private readonly firstNode: string,
        private readonly denials: () => number,
    ) {}

    async reconcile(api: Api, { pods: [pod], cordoned }: Observed): Promise<boolean> {
        if (pod === undefined) {
            const owner = await api.apply({ ...BROKER, metadata: { namespace: this.namespace, name: "broker-0" } });
            await api.apply(ownedPod(owner, this.movedFrom.length === 0 ? { nodeName: this.firstNode } : {}));
            this.handled = this.denials();
            return false;
        }
        const node = String(pod.spec?.["nodeName"]);
        if (isReady(pod) && cordoned.includes(node) && this.denials() > this.handled) {
            await api.delete({ ...pod, apiVersion: "v1", kind: "Pod" });
            this.movedFrom.push(node);
        }
        return isReady(pod);
    }
}

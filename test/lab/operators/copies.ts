import type { ApiObject } from "./api";
import { isReady } from "./objects";

/** One copy of some data on each node. A copy is down from the loss of its pod until it has been rebuilt in a new one. */
export class Copies {
    /** By node: how long a rebuild takes once the pod is ready. Default: no time. */
    rebuildMs: Readonly<Record<string, number>> = {};
    /** Each set of copies that has been down at the same time, such as "w1" or "w1 w2", in order. */
    outages: string[] = [];
    private readonly readySince = new Map<string, number>();
    private readonly rebuilt = new Set<string>();

    constructor(readonly nodes: readonly string[]) {}

    /** @returns the nodes whose copy is down */
    observe(pods: readonly ApiObject[]): string[] {
        const down = this.nodes.filter((node) => !this.isUp(node, pods));
        if (down.length > 0 && this.outages.at(-1) !== down.join(" ")) this.outages.push(down.join(" "));
        return down;
    }

    private isUp(node: string, pods: readonly ApiObject[]): boolean {
        const uid = pods.find((pod) => pod.spec?.["nodeName"] === node && isReady(pod))?.metadata.uid;
        if (uid === undefined) return false;
        const since = this.readySince.get(uid) ?? Date.now();
        this.readySince.set(uid, since);
        if (Date.now() - since >= (this.rebuildMs[node] ?? 0)) this.rebuilt.add(uid);
        return this.rebuilt.has(uid);
    }
}

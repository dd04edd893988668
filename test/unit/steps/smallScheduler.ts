/** What a scheduler reads of a node. */
export interface SimNode {
    readonly name: string;
    readonly taints: readonly { readonly key: string; readonly effect: string }[];
}

/** A pod's hard scheduling constraints. */
interface PodTemplate {
    readonly metadata: { readonly labels?: Readonly<Record<string, string>> };
    readonly spec: {
        readonly tolerations?: readonly { readonly key?: string; readonly effect?: string }[];
        readonly topologySpreadConstraints?: readonly {
            readonly topologyKey: string;
            readonly maxSkew: number;
            readonly whenUnsatisfiable: string;
            readonly minDomains?: number;
            readonly nodeTaintsPolicy?: string;
        }[];
    };
}

/** The parts of a workload that control scheduling and how many pods may be evicted at a time. */
export interface Replicas {
    readonly template: PodTemplate;
    readonly replicas: number;
    readonly maxUnavailable: number;
}

/** The taint of a cordoned node. It also stands for that of a node that is not Ready. */
const CORDON = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
const HOSTNAME = "kubernetes.io/hostname";

/**
 * Schedules replicas by kube-scheduler's filters for taints and topology spread, with unlimited capacity
 * (kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints). Selectors are assumed to match the
 * workload's own pods.
 */
export class SmallScheduler {
    private readonly placed: string[] = [];
    private readonly cordoned: Set<string>;

    /** @param notReady nodes that take pods only once they are uncordoned */
    constructor(
        private readonly nodes: readonly SimNode[],
        private readonly workload: Replicas,
        notReady: readonly string[] = [],
    ) {
        this.cordoned = new Set(notReady);
        this.schedule();
    }

    /** The nodes on which replicas are running. */
    get places(): readonly string[] {
        return [...this.placed].sort();
    }

    /** Cordons a node, and evicts as many pods as the PDB allows. @returns whether all its pods were rescheduled */
    drain(node: string): boolean {
        this.cordoned.add(node);
        const { replicas, maxUnavailable } = this.workload;
        while (this.placed.includes(node)) {
            if (replicas - this.placed.length >= maxUnavailable) return false;
            this.placed.splice(this.placed.indexOf(node), 1);
            this.schedule();
        }
        return this.placed.length === replicas;
    }

    /** Makes the node schedulable again. */
    uncordon(node: string): void {
        this.cordoned.delete(node);
        this.schedule();
    }

    private schedule(): void {
        while (this.placed.length < this.workload.replicas) {
            const [best] = this.nodes
                .filter((node) => this.tolerates(node) && this.keepsSpread(node))
                .sort((one, other) => this.on(one) - this.on(other));
            if (best === undefined) return;
            this.placed.push(best.name);
        }
    }

    private on({ name }: SimNode): number {
        return this.placed.filter((place) => place === name).length;
    }

    private tolerates({ name, taints }: SimNode): boolean {
        const { tolerations = [] } = this.workload.template.spec;
        return [...taints, ...(this.cordoned.has(name) ? [CORDON] : [])]
            .filter(({ effect }) => effect !== "PreferNoSchedule")
            .every((taint) =>
                tolerations.some(
                    ({ key, effect }) => (key ?? taint.key) === taint.key && (effect ?? taint.effect) === taint.effect,
                ),
            );
    }

    private keepsSpread(node: SimNode): boolean {
        return (this.workload.template.spec.topologySpreadConstraints ?? [])
            .filter((rule) => rule.topologyKey === HOSTNAME && rule.whenUnsatisfiable === "DoNotSchedule")
            .every(({ maxSkew, minDomains = 1, nodeTaintsPolicy }) => {
                const counted = this.nodes.filter((other) => nodeTaintsPolicy !== "Honor" || this.tolerates(other));
                const fewest = counted.length < minDomains ? 0 : Math.min(...counted.map((other) => this.on(other)));
                return this.on(node) + 1 - fewest <= maxSkew;
            });
    }
}

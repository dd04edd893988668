import type { Api } from "./api";
import { Copies } from "./copies";
import type { Observed, Operator } from "./manager";
import { ownedPod, pdb } from "./objects";

const VOLUME = { apiVersion: "longhorn.io/v1beta2", kind: "Volume" };
const INSTANCE_MANAGER = { ...VOLUME, kind: "InstanceManager" };

/**
 * Like Longhorn: one instance manager on each node, whose own PDB allows no disruption. That PDB is deleted after a cordon,
 * unless the node has a volume's last replica, so it does not protect the second of three replicas.
 */
export class Longhorn implements Operator {
    readonly namespace = "longhorn-system";
    readonly kinds = [VOLUME, INSTANCE_MANAGER];
    readonly copies: Copies;
    /** A node that also has the only replica of another volume. */
    onlyReplicaOn: string | undefined;

    constructor(nodes: readonly string[]) {
        this.copies = new Copies(nodes);
    }

    async reconcile(api: Api, { pods, cordoned }: Observed): Promise<boolean> {
        const { namespace } = this;
        const down = this.copies.observe(pods);
        const up = this.copies.nodes.filter((node) => !down.includes(node));
        const volumes = { attached: down.length === 0 ? "healthy" : "degraded", detached: "unknown" };
        for (const [state, robustness] of Object.entries(volumes)) {
            await api.ensure({
                ...VOLUME,
                metadata: { namespace, name: state },
                spec: {},
                status: { state, robustness },
            });
        }
        for (const nodeName of this.copies.nodes) {
            const name = `instance-manager-${nodeName}`;
            const isSchedulable = !cordoned.includes(nodeName);
            const hasLastReplica = nodeName === this.onlyReplicaOn || up.join() === nodeName;
            await api.ensure(pdb(namespace, name, { app: name }, { minAvailable: 1 }), isSchedulable || hasLastReplica);
            if (!isSchedulable || pods.some(({ metadata }) => metadata.name === name)) continue;
            const owner = await api.apply({ ...INSTANCE_MANAGER, metadata: { namespace, name } });
            await api.apply(ownedPod(owner, { nodeName }));
        }
        return down.length === 0;
    }
}

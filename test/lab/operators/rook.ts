import type { Api } from "./api";
import { Copies } from "./copies";
import type { Observed, Operator } from "./manager";
import { pdb, pinnedDeployment } from "./objects";

const CEPH_CLUSTER = { apiVersion: "ceph.rook.io/v1", kind: "CephCluster" };
const OSD = "rook-ceph-osd";
/** How often the status is refreshed. The real Rook does it every 60 s. */
const STATUS_INTERVAL_MS = 5_000;

/**
 * Like Rook: one pinned OSD on each node, under one PDB that allows one disruption. While a copy is down, that PDB is replaced
 * by one for each other node, which allows none. The status is refreshed only periodically.
 */
export class Rook implements Operator {
    readonly namespace = "rook-ceph";
    readonly kinds = [CEPH_CLUSTER];
    readonly copies: Copies;
    private ceph = { health: "HEALTH_WARN", lastChecked: new Date(0).toISOString() };

    constructor(nodes: readonly string[]) {
        this.copies = new Copies(nodes);
    }

    async reconcile(api: Api, { pods }: Observed): Promise<boolean> {
        const { namespace } = this;
        const [down] = this.copies.observe(pods);
        const common = pdb(namespace, OSD, { app: OSD }, { maxUnavailable: 1 });
        if (down === undefined) await api.ensure(common);
        for (const node of this.copies.nodes) {
            await api.ensure(pinnedDeployment(namespace, OSD, node));
            const blocking = pdb(namespace, `${OSD}-host-${node}`, { node }, { maxUnavailable: 0 });
            await api.ensure(blocking, down !== undefined && down !== node);
        }
        if (down !== undefined) await api.ensure(common, false);
        if (Date.now() - Date.parse(this.ceph.lastChecked) >= STATUS_INTERVAL_MS) {
            const lastChecked = new Date().toISOString().replace(/\.\d+/, "");
            this.ceph = { health: down === undefined ? "HEALTH_OK" : "HEALTH_WARN", lastChecked };
        }
        await api.ensure({
            ...CEPH_CLUSTER,
            metadata: { namespace, name: "ceph" },
            spec: {},
            status: { ceph: this.ceph },
        });
        return down === undefined && this.ceph.health === "HEALTH_OK";
    }
}

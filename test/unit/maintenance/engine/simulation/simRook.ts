import type { HealthResult } from "../../../../../maintenance/ports/health";
import { resourceChecks } from "../../../../../model/resourceChecks";
import type { SimPod, World } from "./world";
import { degradedCopies } from "./worldRules";

const NAMESPACE = "rook-ceph";
const OSD = "rook-ceph-osd";
const DOMAIN_LABEL = "topology-location-zone";

/** How long Rook takes, in milliseconds. */
export interface RookDelays {
    /** The delay from a change in Ceph's health until Rook updates the PDBs. */
    readonly reconcile: number;
    /** The interval between updates of the CephCluster's status. */
    readonly status: number;
}

/**
 * One OSD on each worker, under one PDB that allows one disruption. While a failure domain is degraded, that PDB is replaced by one
 * for each other domain, which allows none.
 */
export class SimRook {
    readonly pools = [{ metadata: { namespace: NAMESPACE, name: "blocks" }, spec: { failureDomain: "zone" } }];
    private readonly osds: SimPod[] = [];
    private draining: string | undefined;
    private changedAt: number | undefined;
    private status = { updated: "", isHealthy: true };

    constructor(
        private readonly world: World,
        domainOf: (worker: string) => string,
        private readonly delays: RookDelays,
    ) {
        for (const { name: node } of world.inventory.hosts.filter(({ role }) => role === "worker")) {
            const uid = `osd-${node}`;
            const place = { node, pinnedTo: node, domain: domainOf(node) };
            const labels = { app: OSD, [DOMAIN_LABEL]: place.domain };
            const osd = { uid, owner: uid, namespace: NAMESPACE, labels, storage: false, readyAt: 0, ...place };
            this.osds.push(osd);
            world.pods.set(uid, osd);
        }
    }

    /** The PDBs that Rook has now. */
    budgets(): object[] {
        const degraded = this.reconcile();
        const budget = (name: string, labels: object, disruptionsAllowed: number) => ({
            metadata: { namespace: NAMESPACE, name, ownerReferences: [{ kind: "CephCluster", name: "ceph" }] },
            spec: { selector: { matchLabels: { app: OSD, ...labels } } },
            status: { disruptionsAllowed },
        });
        if (this.draining === undefined) return [budget(OSD, {}, degraded === undefined ? 1 : 0)];
        const others = new Set(this.osds.map(({ domain }) => domain).filter((domain) => domain !== this.draining));
        return [...others].map((domain) => budget(`${OSD}-${domain}`, { [DOMAIN_LABEL]: domain }, 0));
    }

    /** The result of the built-in health check. */
    health(): HealthResult[] {
        const isHealthy = this.reconcile() === undefined;
        const updated = String(Math.floor(this.world.now / this.delays.status));
        if (updated !== this.status.updated) this.status = { updated, isHealthy };
        const failure = this.status.isHealthy ? undefined : "is degraded";
        return resourceChecks()
            .filter(({ name }) => name === "rook-ceph")
            .map((check) => ({ check, object: "CephCluster rook-ceph/ceph", failure, updated }));
    }

    /** Returns a degraded domain. */
    private reconcile(): string | undefined {
        const degraded = degradedCopies(this.world).find(({ domain }) => domain !== undefined)?.domain;
        const wanted = degraded && (this.draining ?? degraded);
        this.changedAt = wanted === this.draining ? undefined : (this.changedAt ?? this.world.now);
        if (this.world.now >= (this.changedAt ?? Infinity) + this.delays.reconcile) this.draining = wanted;
        return degraded;
    }
}

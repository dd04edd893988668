import type { HealthResult } from "../../../../../maintenance/ports/health";
import type { BudgetView, StorageLayout } from "../../../../../maintenance/ports/pods";
import { resourceChecks } from "../../../../../model/resourceChecks";
import type { SimPod, World } from "./world";
import { degradedCopies } from "./worldRules";

const NAMESPACE = "rook-ceph";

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
            const osd = { uid, owner: uid, namespace: NAMESPACE, storage: false, readyAt: 0, ...place };
            this.osds.push(osd);
            world.pods.set(uid, osd);
        }
    }

    layout(): StorageLayout {
        return { domains: Object.fromEntries(this.osds.map(({ uid, domain = "" }) => [uid, domain])), dataless: [] };
    }

    budgets(): BudgetView[] {
        const degraded = this.reconcile();
        const budget = (name: string, osds: readonly SimPod[], disruptionsAllowed: number): BudgetView => ({
            namespace: NAMESPACE,
            name,
            disruptionsAllowed,
            isManaged: true,
            pods: osds.map(({ uid }) => uid),
        });
        if (this.draining === undefined) return [budget("rook-ceph-osd", this.osds, degraded === undefined ? 1 : 0)];
        const others = this.osds.filter(({ domain }) => domain !== this.draining);
        return [...Map.groupBy(others, ({ domain }) => domain)].map(([domain, osds]) =>
            budget(`rook-ceph-osd-${domain}`, osds, 0),
        );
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

import type { ClusterInventory } from "../../../model/inventory";
import type { BalancerControl } from "../../cluster/balancers";
import type { EtcdControl } from "../../cluster/etcd";
import type { EtcdUpkeep } from "../../cluster/etcdUpkeep";
import type { Report } from "../../cluster/report";
import type { Clock } from "../../base/clock";

/** A cluster whose etcd is looked after. */
export interface Keeping {
    readonly inventory: ClusterInventory;
    readonly etcd: EtcdControl;
    readonly upkeep: EtcdUpkeep;
    readonly balancers: BalancerControl;
    readonly clock: Clock;
    /** Told what is done, and what is waited for. */
    readonly report: Report;
}

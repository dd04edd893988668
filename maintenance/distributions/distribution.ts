import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import type { Remedies } from "../../model/remedies";
import { KUBEADM } from "./kubeadm";
import { KUBESPRAY } from "./kubespray";
import { QUORATE } from "./quorate";

/** All that depends on the tool that created a cluster. What differs in host scripts is in steps/hostProfile.ts. */
export interface Distribution {
    readonly name: "quorate" | "kubeadm" | "kubespray";
    readonly remedies: Remedies;
    /** Why a command is refused, and what to do instead; undefined if it works. */
    limitOf(command: string): { readonly reason: string; readonly instead: string } | undefined;
    /** A stack issues the kubeconfig, and stores the inventory in the cluster. */
    readonly hasStack: boolean;
    /** The inventory determines each host's key and name. Otherwise hosts are identified, and compared with the cluster file. */
    readonly pinsHosts: boolean;
    /** Otherwise any version may change at any time, and upgrades come from packages. */
    readonly declaresVersions: boolean;
    /** Others have configured the API servers and load balancers, so maintenance may fail requests. */
    readonly hasAvailabilityGaps: boolean;
    /** kured and the like cause a warning instead of a refusal. */
    readonly toleratesRebooters: boolean;
    /** Its configuration has no priority that quorate can lower, so it is stopped to move the VIP. */
    readonly stopsVipDaemon: boolean;
    /** quorate writes the API servers' manifests, so a recovery can change their --etcd-servers. */
    readonly writesManifests: boolean;
    readonly defaultsToNodeProxies: boolean;
    /** The name or address that nodes use for the endpoint, and a second name that must work from anywhere. */
    endpointNames(endpoint: ClusterInventory["endpoint"]): readonly [string, (string | undefined)?];
    readonly snapshots: {
        /** The hosts have the snapshot program and its policy. Otherwise each call carries the program. */
        readonly areInstalled: boolean;
        /** @throws ConfigError for a cluster that takes no snapshots */
        require(inventory: ClusterInventory): void;
        /** The script for one call. @throws ConfigError for a new snapshot that nobody could decrypt */
        call(words: readonly string[], inventory: ClusterInventory, host: InventoryHost): string;
    };
    readonly restore: {
        /** Prints a control plane's Kubernetes version while its API server may be down. */
        readonly versionScript: string;
        /** Why no snapshot is restored from or to another cluster. */
        readonly otherClusterBlockers: readonly string[];
        /** @throws RefusedError if the members' data cannot be replaced safely */
        require(inventory: ClusterInventory): void;
    };
}

/** The only reader of `installer`. */
export function distributionOf({ installer }: Pick<ClusterInventory, "installer">): Distribution {
    return { quorate: QUORATE, kubeadm: KUBEADM, kubespray: KUBESPRAY }[installer ?? "quorate"];
}

/** Advice that works on this cluster. */
export const remediesFor = (cluster: Pick<ClusterInventory, "installer">): Remedies => distributionOf(cluster).remedies;

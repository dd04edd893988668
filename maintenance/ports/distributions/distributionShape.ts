import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import type { Remedies } from "../../../model/remedies";

/** All that depends on the tool that created a cluster. What differs in host scripts is in steps/hostProfile.ts. */
export interface Distribution {
    readonly name: "quorate" | "kubeadm" | "kubespray";
    readonly remedies: Remedies;
    /** Why a command is refused, and what to do instead; undefined if it works. */
    limitOf(command: string): { readonly reason: string; readonly instead: string } | undefined;
    /** Whether a Pulumi stack issues the kubeconfig, and stores the inventory in the cluster. */
    readonly hasStack: boolean;
    /**
     * Whether the inventory pins each host's SSH key and name. Otherwise each machine is identified, and compared with
     * the cluster file.
     */
    readonly pinsHosts: boolean;
    /**
     * Whether the inventory declares component versions. Otherwise they may change at any time, and upgrades come from
     * packages.
     */
    readonly declaresVersions: boolean;
    /**
     * Whether another installer has configured the API servers and load balancers, so that maintenance may fail
     * requests.
     */
    readonly hasAvailabilityGaps: boolean;
    /**
     * Whether keepalived is stopped to move the VIP, because its configuration has no priority that quorate can lower.
     */
    readonly stopsVipDaemon: boolean;
    /** Whether quorate writes the API servers' manifests, so that a recovery can change their --etcd-servers. */
    readonly writesManifests: boolean;
    readonly defaultsToNodeProxies: boolean;
    /**
     * The name or address that nodes use for the endpoint, and optionally a second name that must work from anywhere.
     */
    endpointNames(endpoint: ClusterInventory["endpoint"]): readonly [string, (string | undefined)?];
    readonly snapshots: {
        /**
         * Whether the snapshot script and its policy are installed on the hosts. Otherwise the script is sent with each
         * call.
         */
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

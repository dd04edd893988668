import { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryMembers } from "../../../model/inventory";
import { etcdctlScript } from "../../../steps/etcd/etcdctlCommand";
import { profileOf } from "../../../steps/hostProfile";
import { hasDataScript } from "../../../steps/recover/recoverScripts";
import type { EtcdHealth } from "../../ports/etcd";
import { execOk, type Remote, RemoteError, type RemoteHost } from "../ssh/remote";
import { type Etcd, openEtcd } from "./etcdctl";
import { parseMemberList } from "./etcdOutput";

/** What is wrong with such a member, for messages. */
export const EMPTY_CLUSTER = "its etcd member has lost its data, and has started an empty cluster";

/** Short, because a leader with a slow disk must not delay its own status for long. */
const DATA_TIMEOUT = Duration.seconds(5);

/** {@link Etcd} for the members of one cluster. */
export interface ClusterEtcd extends Etcd {
    /** False too for a host whose member does not respond. */
    runsEmptyCluster(host: RemoteHost): Promise<boolean>;
}

/**
 * Like {@link openEtcd}, but a member that has started an empty cluster counts as failed. kubeadm's first member does that after it
 * has lost its data. It then looks healthy, and has the same cluster ID and member ID as before, because both are hashes of its flags.
 * So it is recognized by listing only itself, and by its data: after a recovery, the real cluster has one member too.
 */
export function openClusterEtcd(remote: Remote, inventory: ClusterInventory): ClusterEtcd {
    const etcd = openEtcd(remote);
    const hosts = inventoryMembers(inventory).filter((host) => !profileOf(host).hasManagedMember);
    if (hosts.length < 2) return { ...etcd, runsEmptyCluster: () => Promise.resolve(false) };

    // Whether a member has lost the cluster's data. If this check fails, the member list alone decides.
    const lacksData = async (name: string) => {
        const host = hosts.find((each) => each.name === name);
        if (host === undefined) return false;
        const script = hasDataScript(inventory, host);
        return (await execOk(remote, host, script, { timeout: DATA_TIMEOUT }).catch(() => "")) === "";
    };
    const isAlone = (on: RemoteHost, url?: string) =>
        execOk(remote, on, etcdctlScript(on, "member list -w json", url === undefined ? undefined : [url]))
            .then((output) => parseMemberList(output).length === 1)
            .catch(() => false);
    const runsEmptyCluster = async (on: RemoteHost) => (await lacksData(on.name)) && isAlone(on);
    const failed: EtcdHealth = { healthy: false, reason: EMPTY_CLUSTER };
    return {
        ...etcd,
        runsEmptyCluster,
        async members(on, options) {
            const members = await etcd.members(on, options);
            if (members.length === 1 && (await lacksData(on.name))) throw new RemoteError(on.name, EMPTY_CLUSTER);
            return members;
        },
        async status(on, options) {
            const status = await etcd.status(on, options);
            if (status.id === status.leaderId && (await runsEmptyCluster(on)))
                throw new RemoteError(on.name, EMPTY_CLUSTER);
            return status;
        },
        async health(on) {
            const health = await etcd.health(on);
            return health.healthy && (await runsEmptyCluster(on)) ? failed : health;
        },
        async healthAt(on, clientUrls) {
            // A cluster with one member, as after a recovery, cannot have a member outside it.
            if (clientUrls.length < 2) return etcd.healthAt(on, clientUrls);
            const checks = [...(await etcd.healthAt(on, clientUrls))].map(async ([url, health]) => {
                const host = inventory.etcd.members.find(({ clientUrl }) => clientUrl === url)?.host;
                // `on` lists these members, so a member that lists only itself is in another cluster, whatever data it
                // has.
                const isOutside = health.healthy && host !== on.name && (await isAlone(on, url));
                return [url, isOutside ? failed : health] as const;
            });
            return new Map(await Promise.all(checks));
        },
    };
}

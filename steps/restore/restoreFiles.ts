import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import type { ClusterInventory } from "../../model/inventory";
import type { ApiServerHost } from "../apiServer/apiServerScripts";
import { profileOf } from "../hostProfile";
import { loadScript, type ShellSettings } from "../hostScript";
import { WRITE_MANIFESTS } from "../manifests/manifestScripts";
import { layoutClients } from "../members/layoutClients";
import type { MemberHost } from "../members/memberProcess";

/** What the scripts of a restore share. */

/** The functions `api` and `store`. */
export const CLIENTS = loadScript(__dirname, "clients.sh");

/** The shell functions `api` and `store` for a control plane; by default, for one that quorate has created. */
export function clientsOf(host: ApiServerHost | undefined): string {
    return host === undefined || profileOf(host).hasEtcdctl ? CLIENTS : layoutClients(host);
}

/**
 * The functions `hold_manifest` and `release_manifest`. Another installer's manifest becomes a hidden file, which kubelet
 * ignores: its host has no directory of quorate's in /etc, and a move to another file system is not atomic.
 */
export function manifestFunctions(host: MemberHost | undefined): string {
    if (profileOf(host).hasManagedMember) return WRITE_MANIFESTS;
    return `${WRITE_MANIFESTS}\nheld_manifest() { printf '%s/.%s.yaml.held' "$manifests" "$1"; }`;
}

/** The function `install_keys`. */
export const OTHER_KEYS = loadScript(__dirname, "otherKeys.sh");

/** The etcd endpoints that `store` uses on a control plane. */
export function storeOf({ etcd }: Pick<ClusterInventory, "etcd">): ShellSettings {
    return etcd.topology === "external" ? { members: etcd.members.map(({ clientUrl }) => clientUrl).join(",") } : {};
}

/** The add-on manifests that `pulumi up` last applied. */
export const ADDONS = { addons: `${SETTINGS_DIRECTORY}/addons.yaml` };

/** The host lock: a file on every control plane and etcd host, because no API server responds during a restore. */
export const HOST_LOCK = { file: "/var/lib/quorate/restore" };
/** The file that saves the nodes' state before a restore. */
export const nodesOf = (run: string) => ({ nodes_file: `/var/lib/quorate/nodes-before-${run}` });
/** A snapshot's database, on the control plane from which external etcd members get it. */
export const databaseOf = (run: string) => ({ database: `/var/lib/quorate/database-${run}` });
/** External etcd: the encryption configuration for another cluster's data, on each control plane. */
export const stagedKeysOf = (run: string) => ({ staged_keys: `/var/lib/quorate/keys-${run}` });
/** The file that saves this cluster's own objects during the restore of another cluster's snapshot. */
export const ownOf = (run: string) => ({ own_file: `/var/lib/quorate/own-before-${run}` });

/**
 * The API servers' encryption configuration. Before another cluster's keys are added, it is saved with the suffix
 * `.own`.
 */
export const KEYS = { keys: `${SETTINGS_DIRECTORY}/encryption.yaml` };

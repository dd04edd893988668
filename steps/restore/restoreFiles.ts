import { layoutOf } from "../../model/hostLayout";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import type { ClusterInventory } from "../../model/inventory";
import type { ApiServerHost } from "../apiServer/apiServerScripts";
import { FIND_ETCD_TOOL } from "../etcd/etcdctlCommand";
import { profileOf } from "../hostProfile";
import { loadScript, renderSettings, type ShellSettings } from "../hostScript";
import { OWN_SERVERS } from "../maintenanceScript";

/** What the scripts of a restore share. */

/** The functions `api` and `store`. */
export const CLIENTS = loadScript(__dirname, "clients.sh");

/** The same for any control plane; one of quorate's own when left out. */
export function clientsOf(host: ApiServerHost | undefined): string {
    if (host === undefined || profileOf(host).hasEtcdctl) return CLIENTS;
    const { apiPort, etcdEndpoint, etcdCaFile, etcdCertFile, etcdKeyFile } = layoutOf(host);
    const settings = renderSettings({
        api_server: `https://${host.address}:${apiPort}`,
        etcd_flags: [
            `--endpoints=${etcdEndpoint}`,
            `--cacert=${etcdCaFile}`,
            `--cert=${etcdCertFile}`,
            `--key=${etcdKeyFile}`,
        ],
    });
    return `${settings.join("\n")}\n${OWN_SERVERS}${FIND_ETCD_TOOL}${loadScript(__dirname, "layoutClients.sh")}`;
}

/** The function `install_keys`. */
export const OTHER_KEYS = loadScript(__dirname, "otherKeys.sh");

/** Whom `store` asks on a control plane. */
export function storeOf({ etcd }: Pick<ClusterInventory, "etcd">): ShellSettings {
    return etcd.topology === "external" ? { members: etcd.members.map(({ clientUrl }) => clientUrl).join(",") } : {};
}

/** What `pulumi up` has told the cluster's add-ons last. */
export const ADDONS = { addons: `${SETTINGS_DIRECTORY}/addons.yaml` };

/** Who restores: a file on every control plane and host of etcd, for no API server answers meanwhile. */
export const CLAIM = { file: "/var/lib/quorate/restore" };
/** What the nodes were called before a restore. */
export const nodesOf = (run: string) => ({ nodes_file: `/var/lib/quorate/nodes-before-${run}` });
/** Of a snapshot, on the control plane from which members get it that have hosts of their own. */
export const databaseOf = (run: string) => ({ database: `/var/lib/quorate/database-${run}` });
/** External etcd: the encryption configuration for another cluster's data, on each control plane. */
export const stagedKeysOf = (run: string) => ({ staged_keys: `/var/lib/quorate/keys-${run}` });
/** What etcd had of the cluster's own, when it gets the state of another one. */
export const ownOf = (run: string) => ({ own_file: `/var/lib/quorate/own-before-${run}` });

/** The encryption configuration of API servers. What it was before they also got another cluster's keys lies beside it, as `.own`. */
export const KEYS = { keys: `${SETTINGS_DIRECTORY}/encryption.yaml` };

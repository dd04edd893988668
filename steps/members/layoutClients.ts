import { layoutOf } from "../../model/hostLayout";
import type { ApiServerHost } from "../apiServer/apiServerScripts";
import { FIND_ETCD_TOOL } from "../etcd/etcdctlCommand";
import { loadScript, renderSettings } from "../hostScript";
import { OWN_SERVERS } from "../maintenanceScript";

/** The shell functions `api` and `store`, which call the API server and etcd on another installer's control plane. */
export function layoutClients(host: ApiServerHost): string {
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

import { layoutOf } from "../../model/hostLayout";
import type { ApiServerHost } from "../apiServer/apiServerScripts";
import { loadScript, renderSettings } from "../hostScript";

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
    return `${settings.join("\n")}\n${loadScript(__dirname, "layoutClients.sh")}`;
}

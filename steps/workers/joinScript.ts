import type { ClusterConfig, HostConfig, PoolConfig } from "../../model/clusterConfig";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { renderJoinConfig } from "../controlPlane/kubeadmConfig";
import { type HostScript, loadScript } from "../hostScript";

const SHARED = ["secrets.sh", "joining.sh"].map((name) => loadScript(`${__dirname}/../controlPlane`, name));

/** The step that joins a worker. It gets a short-lived token and the CA's certificate, but no key. */
export function renderWorkerJoin(config: ClusterConfig, host: HostConfig, pool: PoolConfig): HostScript {
    return {
        step: "join",
        usesRelease: true,
        settings: { name: host.name, endpoint: `${config.endpoint.address}:${config.endpoint.port}` },
        files: [
            {
                path: `${SETTINGS_DIRECTORY}/join.yaml`,
                mode: "0600",
                content: renderJoinConfig(config, host, pool.taints),
            },
        ],
        body: [...SHARED, loadScript(__dirname, "join.sh")].join("\n"),
    };
}

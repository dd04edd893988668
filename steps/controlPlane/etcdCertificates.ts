import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { PORTS } from "../../model/ports";
import { API_VERSION, CRI_SOCKET, ENCRYPTION_ALGORITHM } from "./kubeadmConfig";
import { type HostFile, loadScript } from "../hostScript";
import { yamlDocuments } from "../yaml";

/** Below /etc/kubernetes, on hosts of etcd and on control planes beside them. */
export const ETCD_CONFIG = "quorate/etcd.yaml";

/** The function that makes some of etcd's certificates by that file. */
export const MAKE_ETCD_CERTIFICATES = loadScript(__dirname, "etcdCertificates.sh");

/**
 * By what kubeadm makes certificates where etcd has hosts of its own. It makes none of etcd's by a configuration that says so
 * (kubernetes/kubernetes, cmd/kubeadm/app/cmd/phases/init/certs.go), so this one does not say it.
 */
export function etcdConfigFile({ versions }: Pick<ClusterConfig, "versions">, host: HostConfig): HostFile {
    const documents = [
        {
            apiVersion: API_VERSION,
            kind: "InitConfiguration",
            localAPIEndpoint: { advertiseAddress: host.address, bindPort: PORTS.apiServer },
            nodeRegistration: { name: host.name, criSocket: CRI_SOCKET },
        },
        {
            apiVersion: API_VERSION,
            kind: "ClusterConfiguration",
            kubernetesVersion: versions.kubernetes.toString(),
            encryptionAlgorithm: ENCRYPTION_ALGORITHM,
        },
    ];
    return {
        path: `/etc/kubernetes/${ETCD_CONFIG}`,
        mode: "0600",
        content: yamlDocuments(documents),
        isVersioned: true,
    };
}

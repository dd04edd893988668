import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { PORTS } from "../../model/ports";
import { API_VERSION, CRI_SOCKET, ENCRYPTION_ALGORITHM } from "./kubeadmConfig";
import { type HostFile, loadScript } from "../hostScript";
import { yamlDocuments } from "../yaml";

/** The path below /etc/kubernetes, on external etcd hosts and their control planes. */
export const ETCD_CONFIG = "quorate/etcd.yaml";

/** The shell function that creates etcd's certificates from that file. */
export const MAKE_ETCD_CERTIFICATES = loadScript(__dirname, "etcdCertificates.sh");

/**
 * The kubeadm configuration for the certificates of external etcd. It does not declare etcd as external, because
 * kubeadm would then create none of them (kubernetes/kubernetes, cmd/kubeadm/app/cmd/phases/init/certs.go).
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

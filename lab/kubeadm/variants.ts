import { randomBytes } from "node:crypto";
import { type ClusterConfig, type HostConfig, hostsWithRole, nodeHosts } from "../../model/clusterConfig";
import { kubectl } from "../cluster/kubectl";
import { onHost, putFile } from "./hostShell";
import { documents, type InitChanges } from "./kubeadmConfig";
import { etcdClient, startEtcdUnits } from "./etcdUnits";

/** What one installer does differently. */
export interface Variant {
    /** Runs on prepared nodes, and returns its settings for `kubeadm init`. @param bundle the binaries' directory on hosts */
    beforeInit(config: ClusterConfig, bundle: string): Promise<InitChanges>;
    /** Runs once the API responds. */
    afterInit?(): Promise<void>;
}

const KUBESPRAY_PKI = "/etc/kubernetes/ssl";
const KUBESPRAY_SERVICES = "10.233.0.0/18";
const KUBESPRAY_DNS = "10.233.0.3";

const kubeadm: Variant = {
    async beforeInit(config) {
        const directory = "/etc/kubernetes/enc";
        const extraArgs = await encryptSecrets(
            hostsWithRole(config, "control-plane"),
            `${directory}/enc.yaml`,
            "aescbc",
        );
        const extraVolumes = [{ name: "enc", hostPath: directory, mountPath: directory, readOnly: true }];
        return { cluster: { apiServer: { extraArgs, extraVolumes } } };
    },
};

const kubespray: Variant = {
    async beforeInit(config, bundle) {
        const members = hostsWithRole(config, "control-plane");
        const link = `mkdir ${KUBESPRAY_PKI}; ln -s ${KUBESPRAY_PKI} /etc/kubernetes/pki`;
        await Promise.all(nodeHosts(config).map((host) => onHost(host, link)));
        await startEtcdUnits(members, bundle);
        const extraArgs = await encryptSecrets(members, `${KUBESPRAY_PKI}/secrets_encryption.yaml`, "secretbox");
        const cluster = {
            clusterName: "cluster.local",
            certificatesDir: KUBESPRAY_PKI,
            networking: { podSubnet: config.network.pods.toString(), serviceSubnet: KUBESPRAY_SERVICES },
            etcd: { external: etcdClient(members) },
            apiServer: { extraArgs },
        };
        return { cluster, kubelet: { clusterDNS: [KUBESPRAY_DNS] } };
    },

    async afterInit() {
        const labels = { "k8s-app": "kube-dns" };
        const ports = ["UDP", "TCP"].map((protocol) => ({ name: `dns-${protocol.toLowerCase()}`, port: 53, protocol }));
        const metadata = { name: "coredns", namespace: "kube-system", labels };
        const spec = { clusterIP: KUBESPRAY_DNS, selector: labels, ports };
        const input = documents({ apiVersion: "v1", kind: "Service", metadata, spec });
        await kubectl(["apply", "--filename", "-"], { input });
        await kubectl(["--namespace", "kube-system", "delete", "service", "kube-dns", "--ignore-not-found"]);
    },
};

/** By a profile's `installer`. */
export const VARIANTS = { kubeadm, kubespray } as const;

/** Gives the control planes a new key, and returns the API server's arguments for it. */
async function encryptSecrets(hosts: readonly HostConfig[], file: string, provider: string): Promise<object[]> {
    const keys = [{ name: "key1", secret: randomBytes(32).toString("base64") }];
    const content = documents({
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "EncryptionConfiguration",
        resources: [{ resources: ["secrets"], providers: [{ [provider]: { keys } }, { identity: {} }] }],
    });
    await Promise.all(hosts.map((host) => onHost(host, putFile(file, content, "0600"))));
    return [{ name: "encryption-provider-config", value: file }];
}

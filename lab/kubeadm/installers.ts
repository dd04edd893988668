import { randomBytes } from "node:crypto";
import { type HostConfig, hostsWithRole, nodeHosts } from "../../model/clusterConfig";
import { kubectl } from "../cluster/kubectl";
import { onHost, putFile } from "./hostShell";
import { documents } from "./kubeadmConfig";
import type { Part } from "./part";

const KUBESPRAY_PKI = "/etc/kubernetes/ssl";
const KUBESPRAY_SERVICES = "10.233.0.0/18";
const KUBESPRAY_DNS = "10.233.0.3";

/** Ansible capitalizes Booleans. */
const KUBESPRAY_FLAGS = Object.entries({
    "anonymous-auth": "True",
    "bind-address": "::",
    "endpoint-reconciler-type": "lease",
    profiling: "False",
}).map(([name, value]) => ({ name, value }));

/** API server flags that a key rotation must follow. The issuer is served only by the test that needs it. */
export const OWN_FLAGS = { "etcd-prefix": "/clusters/lab", "service-account-issuer": "https://127.0.0.1:9444" };

/** kubeadm's defaults, with encryption at rest and these flags of the API server. */
export function kubeadmWith(flags: Readonly<Record<string, string>>): Part {
    return {
        async beforeInit({ config }) {
            const directory = "/etc/kubernetes/enc";
            const extraArgs = [
                ...(await encryptSecrets(hostsWithRole(config, "control-plane"), `${directory}/enc.yaml`, "aescbc")),
                ...Object.entries(flags).map(([name, value]) => ({ name, value })),
            ];
            const extraVolumes = [{ name: "enc", hostPath: directory, mountPath: directory, readOnly: true }];
            return { cluster: { apiServer: { extraArgs, extraVolumes } } };
        },
    };
}

/** kubeadm's defaults, with encryption at rest. */
export const kubeadm = kubeadmWith({});

/** Kubespray's paths, flags and DNS Service. */
export const kubespray: Part = {
    async beforeInit({ config }) {
        const controlPlanes = hostsWithRole(config, "control-plane");
        const link = `mkdir ${KUBESPRAY_PKI}; ln -s ${KUBESPRAY_PKI} /etc/kubernetes/pki`;
        await Promise.all(nodeHosts(config).map((host) => onHost(host, link)));
        const certSANs = ["localhost", "127.0.0.1", ...controlPlanes.map(({ address }) => address)];
        const encryption = await encryptSecrets(controlPlanes, `${KUBESPRAY_PKI}/secrets_encryption.yaml`, "secretbox");
        const cluster = {
            clusterName: "cluster.local",
            certificatesDir: KUBESPRAY_PKI,
            networking: { podSubnet: config.network.pods.toString(), serviceSubnet: KUBESPRAY_SERVICES },
            apiServer: { certSANs, extraArgs: [...KUBESPRAY_FLAGS, ...encryption] },
        };
        return { cluster, kubelet: { clusterDNS: [KUBESPRAY_DNS] } };
    },

    async afterJoin() {
        const labels = { "k8s-app": "kube-dns" };
        const ports = ["UDP", "TCP"].map((protocol) => ({ name: `dns-${protocol.toLowerCase()}`, port: 53, protocol }));
        const metadata = { name: "coredns", namespace: "kube-system", labels };
        const spec = { clusterIP: KUBESPRAY_DNS, selector: labels, ports };
        const input = documents({ apiVersion: "v1", kind: "Service", metadata, spec });
        await kubectl(["apply", "--filename", "-"], { input });
        await kubectl(["--namespace", "kube-system", "delete", "service", "kube-dns", "--ignore-not-found"]);
    },
};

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

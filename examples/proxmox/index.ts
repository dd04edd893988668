// Virtual machines on Proxmox VE, and a cluster on them. See docs/guide/package.md.
import * as proxmox from "@muhlba91/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { HaCluster } from "quorate/components";

/** `node` is the Proxmox node. Each control plane has its own, so that the cluster survives the loss of one. */
const machines = [
    { name: "cp1", role: "control-plane", node: "pve1", address: "192.0.2.21" },
    { name: "cp2", role: "control-plane", node: "pve2", address: "192.0.2.22" },
    { name: "cp3", role: "control-plane", node: "pve3", address: "192.0.2.23" },
    { name: "w1", role: "worker", node: "pve1", address: "192.0.2.31" },
    { name: "w2", role: "worker", node: "pve2", address: "192.0.2.32" },
    { name: "w3", role: "worker", node: "pve3", address: "192.0.2.33" },
] as const;

const network = { address: "192.0.2.0", prefixLength: 24, gateway: "192.0.2.1", dns: "192.0.2.1", vip: "192.0.2.20" };
const imageUrl = "https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2";
const user = "quorate";
/** The SSH agent must hold its private key. */
const sshPublicKey = new pulumi.Config().require("sshPublicKey");

const images = new Map<string, proxmox.download.File>();

/** The cloud image, downloaded once to each Proxmox node. */
function imageOn(nodeName: string): proxmox.download.File {
    const image =
        images.get(nodeName) ??
        new proxmox.download.File(`${nodeName}-image`, {
            nodeName,
            datastoreId: "local",
            contentType: "import",
            url: imageUrl,
            // The provider refuses a file that another stack has downloaded.
            fileName: `${pulumi.getProject()}-${pulumi.getStack()}-debian-13.qcow2`,
            overwrite: false,
        });
    images.set(nodeName, image);
    return image;
}

/** cloud-init installs the generated host key, so the program knows it without trusting a first connection. */
function cloudConfig(name: string, nodeName: string, hostKey: tls.PrivateKey): proxmox.FileLegacy {
    const settings = pulumi.jsonStringify({
        hostname: name,
        users: [{ name: user, sudo: "ALL=(ALL) NOPASSWD:ALL", ssh_authorized_keys: [sshPublicKey] }],
        ssh_keys: { ed25519_private: hostKey.privateKeyOpenssh, ed25519_public: hostKey.publicKeyOpenssh },
    });
    return new proxmox.FileLegacy(
        `${name}-cloud-config`,
        {
            nodeName,
            datastoreId: "local",
            contentType: "snippets",
            sourceRaw: {
                fileName: `${pulumi.getStack()}-${name}.yaml`,
                data: pulumi.interpolate`#cloud-config\n${settings}\n`,
            },
        },
        // The replacement has the same file name.
        { deleteBeforeReplace: true },
    );
}

/** Creates a VM, and returns its entry for `hosts`. */
function createHost({ name, role, node, address }: (typeof machines)[number]) {
    const hostKey = new tls.PrivateKey(`${name}-host-key`, { algorithm: "ED25519" });
    const vm = new proxmox.VmLegacy(
        name,
        {
            name,
            nodeName: node,
            cpu: { cores: 2, type: "x86-64-v2-AES" },
            memory: { dedicated: 4096 },
            disks: [{ interface: "scsi0", datastoreId: "local-lvm", importFrom: imageOn(node).id, size: 40 }],
            networkDevices: [{ bridge: "vmbr0" }],
            serialDevices: [{ device: "socket" }],
            operatingSystem: { type: "l26" },
            initialization: {
                datastoreId: "local-lvm",
                dns: { servers: [network.dns] },
                ipConfigs: [{ ipv4: { address: `${address}/${network.prefixLength}`, gateway: network.gateway } }],
                userDataFileId: cloudConfig(name, node, hostKey).id,
            },
            // Otherwise a change of the hardware reboots all VMs simultaneously.
            rebootAfterUpdate: false,
        },
        // The replacement has the same address. Without ignoreChanges, an edit of the cloud-config would replace every VM,
        // and the provider would report a changed disk speed in every preview
        // (https://github.com/muhlba91/pulumi-proxmoxve/issues/664). If you set a speed limit, remove `disks[0].speed`.
        { deleteBeforeReplace: true, ignoreChanges: ["initialization.userDataFileId", "disks[0].speed"] },
    );
    return {
        name,
        role,
        address,
        zone: node,
        hostKey: hostKey.publicKeyOpenssh.apply((key) => key.trim()),
        // Proxmox reuses VM IDs, but generates a MAC address for each new VM. This Output also makes the host depend on its VM.
        instanceId: vm.networkDevices.apply((devices) => devices.map(({ macAddress }) => macAddress).join()),
    };
}

const cluster = new HaCluster("prod", {
    versions: { kubernetes: "v1.36.5", etcd: "v3.6.13", containerd: "v2.3.9", runc: "v1.5.2" },
    hosts: machines.map(createHost),
    ssh: { user },
    // The load balancers run on the control planes. See Pulumi.compact.yaml for an ingress frontend.
    endpoint: { placement: "control-planes", address: network.vip, port: 8443, ingress: [] },
    network: { hosts: `${network.address}/${network.prefixLength}` },
    artifacts: { source: "release" },
    // The public key from `age-keygen -o ~/snapshots.key`.
    snapshots: { recipients: [new pulumi.Config().require("snapshotRecipient")] },
});

/** Describes the cluster; contains no secret. */
export const inventory = cluster.inventory;
/** The admin kubeconfig; a secret. */
export const kubeconfig = cluster.kubeconfig;

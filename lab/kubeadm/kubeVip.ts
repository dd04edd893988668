import { copyFile, readFile } from "node:fs/promises";
import path from "node:path";
import { hostsWithRole } from "../../model/clusterConfig";
import { ensureArtifact } from "../artifacts/artifact";
import { ensureImageArchive, sha256OfFile } from "../artifacts/imageArchive";
import { ensureLayer, ensureSkeletonLayer } from "../artifacts/imageLayers";
import { importImage } from "../hosts/upload";
import type { Progress } from "../progress";
import { labNetwork } from "../topology";
import { onHost, putFile } from "./hostShell";
import { documents } from "./kubeadmConfig";
import type { Part, Site } from "./part";

const NAME = "kube-vip";
const IMAGE = { name: NAME, reference: "lab.test/kube-vip:lab", programs: {}, entrypoint: [`/${NAME}`] };
const KUBECONFIG = "/etc/kubernetes/admin.conf";

/** The endpoint is a VIP that a static pod announces from one of the control planes. */
export const kubeVip: Part = { download: ensureImage, beforeInit: install };

/** The path of the static binary that QUORATE_LAB_KUBE_VIP names, or else of the stand-in. */
async function kubeVipBinary(progress: Progress): Promise<string> {
    const real = process.env["QUORATE_LAB_KUBE_VIP"];
    if (real) return path.resolve(real);
    const sources = { "main.go": await readFile(path.join(__dirname, "kubeVipStandIn.go"), "utf8") };
    const artifact = { name: NAME, version: "stand-in", programs: [NAME], build: { packages: ["lab"], sources } };
    return path.join(await ensureArtifact(artifact, progress), NAME);
}

/** The variables for ARP mode, with kube-vip's default timings. */
function kubeVipVariables(address: string, server: string): Record<string, string> {
    return {
        address,
        vip_interface: labNetwork.hostInterface,
        vip_subnet: "32",
        vip_arp: "true",
        cp_enable: "true",
        svc_enable: "true",
        vip_leaderelection: "true",
        vip_leaseduration: "15",
        vip_renewdeadline: "10",
        vip_retryperiod: "2",
        kubernetes_addr: server,
        k8s_config_file: KUBECONFIG,
    };
}

async function ensureImage(progress: Progress): Promise<string> {
    const binary = await kubeVipBinary(progress);
    const fill = (stage: string): Promise<void> => copyFile(binary, path.join(stage, NAME));
    const layers = [await ensureSkeletonLayer(), await ensureLayer(NAME, [await sha256OfFile(binary)], fill)];
    return ensureImageArchive(IMAGE, layers);
}

async function install({ config, progress }: Site): Promise<void> {
    const archive = await ensureImage(progress);
    for (const [index, host] of hostsWithRole(config, "control-plane").entries()) {
        await importImage(host, archive);
        // The first host uses super-admin.conf: admin.conf gets its RBAC permissions only after `kubeadm init` has
        // reached the VIP.
        const kubeconfig = index === 0 ? "/etc/kubernetes/super-admin.conf" : KUBECONFIG;
        const variables = kubeVipVariables(config.endpoint.address, `https://${host.address}:6443`);
        await onHost(host, putFile(`/etc/kubernetes/manifests/${NAME}.yaml`, staticPod(variables, kubeconfig)));
    }
}

function staticPod(variables: Readonly<Record<string, string>>, kubeconfig: string): string {
    const container = {
        name: NAME,
        image: IMAGE.reference,
        args: ["manager"],
        env: Object.entries(variables).map(([name, value]) => ({ name, value })),
        securityContext: { capabilities: { add: ["NET_ADMIN", "NET_RAW"] } },
        volumeMounts: [{ name: "kubeconfig", mountPath: KUBECONFIG }],
    };
    const volumes = [{ name: "kubeconfig", hostPath: { path: kubeconfig, type: "File" } }];
    return documents({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: NAME, namespace: "kube-system" },
        spec: { hostNetwork: true, containers: [container], volumes },
    });
}

import type { V1ConfigMap } from "@kubernetes/client-node";
import { z } from "zod";
import { type Addon, ADDONS } from "../../../steps/release/releaseScripts";
import { type KubeadmAddon, type KubeadmCluster, tagVersion } from "../../ports/kubeadm";
import { parseYaml, type AddonObject } from "./edits";

/** Reads an object from the Kubernetes API; undefined if it does not exist. */
export type ReadObject = (path: string) => Promise<unknown>;

const configurationSchema = z.looseObject({
    apiVersion: z.string(),
    kubernetesVersion: z.string(),
    controlPlaneEndpoint: z.string().optional(),
    etcd: z.looseObject({ local: z.looseObject({}).nullish(), external: z.looseObject({}).nullish() }).nullish(),
});

/** kubeadm's ClusterConfiguration, with all of its fields. It may contain secrets. */
export type ClusterConfiguration = z.output<typeof configurationSchema>;

/** A key of one of kubeadm's ConfigMaps. @throws Error if it is missing */
export async function readConfigMap(read: ReadObject, name: string, key: string): Promise<string> {
    const found = (await read(`/api/v1/namespaces/kube-system/configmaps/${name}`)) as V1ConfigMap | undefined;
    const text = found?.data?.[key];
    if (text !== undefined) return text;
    const next = "upload it with `kubeadm init phase upload-config all --config FILE`";
    throw new Error(`the ConfigMap kube-system/${name} is missing, or has no ${key}; ${next}`);
}

/** @throws Error if it is missing or invalid */
export async function readConfiguration(read: ReadObject): Promise<ClusterConfiguration> {
    const subject = "the ConfigMap kube-system/kubeadm-config";
    const text = await readConfigMap(read, "kubeadm-config", "ClusterConfiguration");
    const { data, error } = configurationSchema.safeParse(parseYaml(text, subject));
    if (data !== undefined && tagVersion(data.kubernetesVersion) !== undefined) return data;
    throw new Error(`${subject} has no valid ${error?.issues[0]?.path.join(".") || "kubernetesVersion"}; fix it`);
}

/** Undefined if the cluster does not have the add-on. */
export async function readWorkload(read: ReadObject, addon: Addon): Promise<AddonObject | undefined> {
    return (await read(`/apis/apps/v1/namespaces/kube-system/${ADDONS[addon]}s/${addon}`)) as AddonObject | undefined;
}

/** The recorded version and the add-ons. */
export async function readCluster(read: ReadObject): Promise<KubeadmCluster> {
    const { kubernetesVersion } = await readConfiguration(read);
    const addons: KubeadmAddon[] = [];
    for (const name of ["kube-proxy", "coredns"] as const) {
        const workload = await readWorkload(read, name);
        if (workload === undefined) continue;
        const pod = workload.spec.template.spec;
        const [image, hasPullSecrets] = [pod?.containers[0]?.image ?? "", Boolean(pod?.imagePullSecrets?.length)];
        addons.push({ name, image, hasPullSecrets, leftAlone: whyLeftAlone(name, workload) });
    }
    return { version: tagVersion(kubernetesVersion) ?? "", addons };
}

function whyLeftAlone(name: Addon, { metadata, spec }: AddonObject): string | undefined {
    const marks = { ...metadata?.annotations, ...metadata?.labels };
    const manager =
        marks["app.kubernetes.io/managed-by"] ??
        metadata?.ownerReferences?.[0]?.kind ??
        (marks["argocd.argoproj.io/tracking-id"] && "Argo CD") ??
        (marks["kustomize.toolkit.fluxcd.io/name"] && "Flux");
    if (manager) return `${manager} manages it`;
    if (spec.updateStrategy?.type === "OnDelete") return "its update strategy is OnDelete";
    return spec.template.spec?.containers[0]?.name === name ? undefined : `its first container is not named ${name}`;
}

import type { V1ConfigMap } from "@kubernetes/client-node";
import { parse } from "yaml";
import { z } from "zod";
import type { KubeadmSettings } from "../../../steps/certificates/certificateScripts";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRequests";

/** Drops every other field: the extra arguments of components may contain secrets. */
const schema = z.object({
    encryptionAlgorithm: z.string().optional(),
    certificateValidityPeriod: z.string().optional(),
    caCertificateValidityPeriod: z.string().optional(),
    featureGates: z.object({ PublicKeysECDSA: z.boolean().optional() }).optional(),
});

/** What the cluster's ClusterConfiguration sets for new certificates; nothing without that ConfigMap. @throws ApiError, NoAnswerError */
export async function readKubeadmSettings(api: ApiCaller): Promise<KubeadmSettings> {
    const path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";
    const found = await orUndefined(readJson<V1ConfigMap>(api, path));
    return parseKubeadmSettings(found?.data?.["ClusterConfiguration"] ?? "");
}

/** Parses the certificate settings from the text of a ClusterConfiguration. */
export function parseKubeadmSettings(text: string): KubeadmSettings {
    return schema.parse(parse(text) ?? {});
}

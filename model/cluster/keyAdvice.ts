import { SNAPSHOT_SECRETS } from "../snapshotSecrets";
import { EXTENSIBLE } from "./extraSettings";
import { similarKubeletField } from "./kubeletFields";
import { similarKubeProxyField } from "./kubeProxy";
import { REGISTRY_PASSWORDS } from "./registries";

/** For each section, the stack secret in which its credentials belong. */
const SECRETS: readonly (readonly [section: RegExp, secret: string])[] = [
    [/^(registries|artifacts)\b/, REGISTRY_PASSWORDS],
    [/^snapshots\b/, SNAPSHOT_SECRETS],
    [/^(ssh|hosts)\b/, "quorate:sshPrivateKey"],
];

/** Keys that other installers have. The first match counts. */
const FOREIGN_KEYS: readonly (readonly [section: RegExp, key: RegExp, advice: string])[] = [
    [/^$/, /^core-?dns$/i, "did you mean dns, or versions.coredns?"],
    [
        /^$/,
        /^cloud[-_]?provider$/i,
        "set cloud-provider: external in pools[].kubeletExtraArgs and controlPlanes.kubeletExtraArgs",
    ],
    [/^dns$/, /^stub|zones?$/i, "did you mean dns.forwardZones?"],
    [/^kubelet$/, /^(extraArgs|flags)$/i, "did you mean pools[].kubeletExtraArgs or controlPlanes.kubeletExtraArgs?"],
    [/^kubeProxy$/, /^mode$/i, "kube-proxy always runs in nftables mode; remove it"],
    [/^kubeProxy$/, /^(extraArgs|flags)$/i, "set fields of KubeProxyConfiguration in kubeProxy.extraConfig"],
    [/^network$/, /^(plugin|cni)$/i, "to install your own CNI plugin, set network.mode: none"],
    [/^hosts\[\d+\]$/, /^(ssh|ansible)_?host$/i, "did you mean sshAddress?"],
];

/** Advice for an unknown key that has another name here, or belongs in a secret of the stack or a map of fields or flags. */
export function clusterKeyAdvice(section: string, key: string): string | undefined {
    const [, secret] = SECRETS.find(([pattern]) => pattern.test(section)) ?? [];
    if (secret !== undefined && /password|token|secret|private_?key|webhook/i.test(key))
        return `credentials belong in the secret ${secret}`;
    const [, , advice] = FOREIGN_KEYS.find(([where, name]) => where.test(section) && name.test(key)) ?? [];
    if (advice !== undefined) return advice;
    const proxyField = section === "kubeProxy" ? similarKubeProxyField(key) : undefined;
    if (proxyField !== undefined) return `did you mean kubeProxy.extraConfig.${proxyField}?`;
    const field = similarKubeletField(key);
    if (field !== undefined && section === "kubelet") return `did you mean kubelet.extraConfig.${field}?`;
    if (field !== undefined && /^pools\[\d+\]$/.test(section)) return `did you mean ${section}.kubelet.${field}?`;
    const isFlag = EXTENSIBLE.some((component) => component === section) && /^[a-z0-9-]*-[a-z0-9]+$/.test(key);
    return isFlag ? `did you mean ${section}.extraArgs.${key.replace(/^-+/, "")}?` : undefined;
}

import type { ClusterInventory } from "../../../model/inventory";
import { REPLACE_KUBECONFIGS, type RotationProgress } from "../../ports/rotation";
import { remediesFor } from "../../ports/distributions/distribution";
import type { Step } from "../../engine/plan";
import { hostLines, hostsText, roundLines, stepLines } from "../../engine/planLines";
import { type ActionWords, possibleSteps } from "../../rolling/planText";
import type { Pass } from "./settings";

/** The wording of a rotation, from that of a renewal. */
export function rotationWords(renewal: ActionWords): ActionWords {
    const { "load-balancer": _, ...sequences } = renewal.sequences;
    return {
        ...renewal,
        sequences,
        would: "Would rotate keys",
        finished: "every host has completed this stage of the rotation; `quorate status` names any next step",
        left: "not at this stage yet",
    };
}

const AFTER = { trust: [], switch: ["kubelets"], retire: ["publish"], clean: ["clean"] } as const;

/** The steps of a stage, around those that restart the hosts. A journal needs each to name its sequence. */
export function passSteps({ stage }: Pass, hosts: readonly Step[]): Step[] {
    const forCluster = (sequence: string): Step => ({ sequence, hosts: [] });
    const named = hosts.map((step) => ({ ...step, sequence: step.role ?? "" }));
    return [forCluster(stage === "clean" ? "publish" : "prepare"), ...named, ...AFTER[stage].map(forCluster)];
}

const STAGE_TEXT: Readonly<Record<Pass["stage"], string>> = {
    trust: "Stage trust: each host also trusts the new keys. The stage switch follows, with the same steps.",
    switch: "Stage switch: each host uses the new keys, and still trusts the old ones.",
    retire: "Stage retire: Secrets are re-encrypted, and each host drops the old keys. This cannot be undone.",
    clean: "Every host has retired the old keys.",
};

const REJECTED =
    "Every kubeconfig, client certificate and service account token from before the rotation is then rejected, also by etcd. Token Secrets get new tokens.";

/** Added after the kubeconfig has changed, the identifier no longer helps. */
const PROVIDERS =
    "Before you continue, give each Pulumi Kubernetes provider in your own programs a `clusterIdentifier`, and run `pulumi up` there. Otherwise the new CA makes Pulumi replace all of its objects, with their volumes.";

/** The plan of a stage as text. */
export function passText(
    { stage, scope, snapshot }: Pass,
    steps: readonly Step[],
    { words }: { readonly words: ActionWords },
    inventory: ClusterInventory,
): string {
    const withSnapshot = snapshot ? "take a snapshot, and " : "";
    const forCluster: Readonly<Record<string, string>> = {
        prepare: `${withSnapshot}give the new keys to the hosts that lack them`,
        kubelets: scope === "all" ? "renew the kubelets of the control planes once more" : "record the switch",
        publish: scope === "all" ? "remove the old CAs from the cluster's ConfigMaps" : "record the retirement",
        clean: `${withSnapshot}delete the old keys from the hosts`,
    };
    return [
        ...stepLines(steps, (step) => forCluster[step.sequence ?? ""] ?? hostsText(step, step.role ?? "")),
        ...roundLines(steps),
        ...hostLines(steps, possibleSteps(words.sequences, inventory)),
        `Keys: ${scope === "all" ? "the three CAs, the service account key, and any encryption key" : "the encryption key"}`,
        STAGE_TEXT[stage],
        ...(stage === "trust" && scope === "all" ? [PROVIDERS] : []),
        ...(stage === "retire" && scope === "all" ? [REJECTED] : []),
    ].join("\n");
}

/** The plan's line for a CA that another has signed. */
export function intermediateText(file: string): string {
    return `${file} is an intermediate CA, but the new CA is self-signed: clients that trust only the issuer need the new CA. After --finish, ask the issuer to revoke the old one.`;
}

/** What the operator does between the stages `trust` and `switch` for an issuer outside the cluster. */
export const PUBLISH_KEYS =
    "publish the output of `kubectl get --raw /openid/v1/jwks` there, and wait until the verifiers' caches have expired";

/** The plan's line for an issuer whose verifiers have a copy of the keys. */
export function issuerText(issuer: string, pass: Pass | undefined): string[] {
    if (pass?.stage === "trust")
        return [`The command stops before the switch, because ${issuer} needs the new key first.`];
    if (pass?.stage === "switch") return [`Continue only if the verifiers' cached keys of ${issuer} have expired.`];
    return pass?.stage === "retire" ? [`Afterwards, publish the keys at ${issuer} again, without the old one.`] : [];
}

/** What the operator does after the switch. */
export function switchedText(progress: RotationProgress, inventory: ClusterInventory): string {
    if (progress.applied === "retire") return "the old keys are being retired; continue with `quorate rotate --finish`";
    if (progress.scope !== "all")
        return "new Secrets get the new key; retire the old one with `quorate rotate --finish`";
    return [
        "every host uses the new keys, and the old ones still work. Next:",
        `  - ${remediesFor(inventory).fetchRotatedKeys(progress.generation)}`,
        `  - ${REPLACE_KUBECONFIGS}`,
        "  - give etcd's other clients, such as Prometheus or a backup job, the new etcd/ca.crt and a new certificate",
        "  - restart scrapers that verify kubelets, such as Prometheus",
        "  - retire the old keys with `quorate rotate --finish`",
    ].join("\n");
}

/** What is left to the operator after a rotation. */
export function finishedText(scope: Pass["scope"], inventory: ClusterInventory): string {
    if (scope !== "all") return "the old encryption key is retired";
    return `the old keys are retired; for a kubeconfig without the old CA, ${remediesFor(inventory).renewKubeconfig}. Other kubeconfigs trust that CA until you replace them, and pods until they restart: after a compromise, add each user again, and run \`quorate reboot\``;
}

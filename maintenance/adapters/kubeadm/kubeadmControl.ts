import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { listImagesScript, pullScript, renderAddonScript } from "../../../steps/kubeadmUpgrade/upgradeScripts";
import { ADDONS } from "../../../steps/release/releaseScripts";
import { RefusedError } from "../../base/errors";
import { imageParts, type KubeadmControl, type KubeadmTarget, type NodePreview } from "../../ports/kubeadm";
import { runDetached } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import { type Remote, RemoteError } from "../ssh/remote";
import { readCluster, readConfigMap, type ReadObject, readWorkload } from "./clusterObjects";
import { KUBELET_CONFIG, kubeletEdits, type AddonObject, workloadEdits } from "./edits";
import { NodeFiles } from "./nodeFiles";
import { checkSettings } from "./settingsCheck";

const PULL = { unit: "quorate-pull-images", what: "pulling images", deadline: Duration.parse("1h") };

/** kubeadm's files over SSH, and its objects through the API. */
export function openKubeadmControl(remote: Remote, inventory: ClusterInventory, read: ReadObject): KubeadmControl {
    const filesOf = (host: string) => NodeFiles.read(remote, read, inventoryHost(inventory, host));
    return {
        cluster: () => readCluster(read),
        manifestVersions: async (host) => (await filesOf(host)).versions(),
        async imageTags(host, kubernetes) {
            const node = await filesOf(host);
            const list = await node
                .run(listImagesScript(kubernetes), "listing images", node.configuration({ kubernetes }))
                .catch(refuseConfiguration(kubernetes));
            const images = list.trim().split("\n").map(imageParts);
            return Object.fromEntries(images.map(({ repository, tag }) => [repository.replace(/.*\//, ""), tag]));
        },
        preview: async (host, target) =>
            preview(await filesOf(host), target, await readConfigMap(read, "kubelet-config", "kubelet")),
        checkSettings: async (host, target) => checkSettings(await filesOf(host), target),
        async addonEdits(host, addon) {
            const [node, live] = await Promise.all([filesOf(host), readWorkload(read, addon)]);
            if (live === undefined) return [];
            const rendered = await node.run(renderAddonScript(addon), `rendering ${addon}`, node.configuration());
            return workloadEdits(`${ADDONS[addon]}/${addon}`, addon, JSON.parse(rendered) as AddonObject, live);
        },
        async pull(host, images, report) {
            await runDetached(
                remote,
                inventoryHost(inventory, host),
                { ...PULL, script: pullScript(images) },
                { report },
            );
        },
    };
}

/**
 * An error handler for the new kubeadm's first use of the cluster's configuration: turns a rejection into a refusal
 * with advice.
 */
function refuseConfiguration(version: string): (error: unknown) => never {
    return (error) => {
        if (!(error instanceof RemoteError && error.exit === 1)) throw error;
        const remedy = "remove or correct it with `kubectl -n kube-system edit configmap kubeadm-config`";
        const reason = `kubeadm ${version} rejects a setting in the ConfigMap kube-system/kubeadm-config (${error.stderrTail}): ${remedy}`;
        throw new RefusedError("upgrade", [reason], "then run again");
    };
}

async function preview(node: NodeFiles, target: KubeadmTarget, sharedKubelet: string): Promise<NodePreview> {
    const manifests = await node.manifests(target);
    const changed = manifests.filter(({ text }) => text !== undefined);
    return {
        edits: [
            ...manifests.flatMap(({ edits }) => edits),
            ...kubeletEdits(sharedKubelet, String(node.content(KUBELET_CONFIG))),
        ],
        manifestDiff: changed.flatMap(({ component, changes, image }) =>
            changes.map(
                ({ field, change }) => `${component}.yaml: ${field === "image.tag" ? image : `${field} (${change})`}`,
            ),
        ),
        images: changed.map(({ image }) => image),
        changesEtcd: changed.some(({ component }) => component === "etcd"),
        blockers: node.blockers(manifests, target),
        warnings: node.warnings(target),
    };
}

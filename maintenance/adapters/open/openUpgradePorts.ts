import type { ClusterPorts } from "../../ports/clusterPorts";
import { distributionOf } from "../../ports/distributions/distribution";
import { openKubernetesPackages } from "../host/kubernetesPackages";
import { openAddonControl, openReleaseControl } from "../host/releaseControl";
import type { SnapshotCallerOptions } from "../host/snapshotCaller";
import type { ReadObject } from "../kubeadm/clusterObjects";
import { openKubeadmControl } from "../kubeadm/kubeadmControl";
import { kubeadmAddons, kubeadmReleases } from "../kubeadm/kubeadmReleases";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readJson } from "../kubernetes/client/apiRead";
import type { Remote } from "../ssh/remote";

/** The ports that change a cluster's version: to the release that its stack declares, or else to one from packages. */
export function openUpgradePorts(
    remote: Remote,
    context: SnapshotCallerOptions,
    api: ApiCaller,
): Pick<ClusterPorts, "releases" | "addons" | "kubeadm" | "kubernetesPackages"> {
    const { inventory } = context;
    const read: ReadObject = (path) => orUndefined(readJson(api, path));
    const access = { remote, inventory, read, packages: openKubernetesPackages(remote, inventory) };
    const [releases, addons] = [openReleaseControl(remote, context, api), openAddonControl(remote, inventory)];
    return {
        kubeadm: openKubeadmControl(remote, inventory, read),
        kubernetesPackages: access.packages,
        ...(distributionOf(inventory).declaresVersions
            ? { releases, addons }
            : { releases: kubeadmReleases(releases, access), addons: kubeadmAddons(addons, access) }),
    };
}

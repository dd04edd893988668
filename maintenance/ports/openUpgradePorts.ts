import type { ClusterPorts } from "../cluster/clusterPorts";
import { distributionOf } from "../distributions/distribution";
import { openKubernetesPackages } from "../adapters/host/kubernetesPackages";
import { openAddonControl, openReleaseControl } from "../adapters/host/releaseControl";
import type { SnapshotCallerOptions } from "../adapters/host/snapshotCaller";
import type { ReadObject } from "../adapters/kubeadm/clusterObjects";
import { openKubeadmControl } from "../adapters/kubeadm/kubeadmControl";
import { kubeadmAddons, kubeadmReleases } from "../adapters/kubeadm/kubeadmReleases";
import { type ApiCaller, orUndefined } from "../adapters/kubernetes/apiCaller";
import { readJson } from "../adapters/kubernetes/apiRead";
import type { Remote } from "../adapters/ssh/remote";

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

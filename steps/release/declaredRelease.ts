import type { ClusterConfig } from "../../model/clusterConfig";
import { type Release, RELEASE_KEYS } from "../../model/release";
import { STORED_FORMATS } from "../../model/storedFormat";
import { etcdSettingsHash } from "../controlPlane/componentArgs";
import { hashOf } from "../controlPlane/componentFiles";
import { kubeletConfiguration } from "../controlPlane/kubeadmConfig";

/** The release that a configuration declares. */
export function declaredRelease(config: ClusterConfig): Release {
    const { kubernetes, etcd, containerd, runc, cniPlugins, pause, coredns, flannel } = config.versions;
    return {
        kubernetes: kubernetes.bare,
        etcd: etcd.bare,
        containerd: containerd.bare,
        runc: runc.bare,
        cniPlugins: cniPlugins.bare,
        pause,
        coredns: coredns.bare,
        flannel: flannel.bare,
        kubeletSettings: hashOf(JSON.stringify(kubeletConfiguration(config))),
        etcdSettings: etcdSettingsHash(config),
    };
}

/** The lines of a release's file on a host. */
export function releaseLines(release: Release): readonly string[] {
    return [`format=${STORED_FORMATS.release.version}`, ...RELEASE_KEYS.map((key) => `${key}=${release[key]}`)];
}

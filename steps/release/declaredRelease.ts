import { createHash } from "node:crypto";
import type { ClusterConfig } from "../../model/clusterConfig";
import { type Release, RELEASE_KEYS } from "../../model/release";
import { STORED_FORMATS } from "../../model/storedFormat";
import { etcdArgs } from "../controlPlane/componentArgs";
import { extraFiles } from "../controlPlane/componentFiles";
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
        kubeletSettings: hashOf(kubeletConfiguration(config)),
        etcdSettings: hashOf([...etcdArgs(config), ...(extraFiles(config, "etcd")?.files ?? [])]),
    };
}

/** The lines of a release's file on a host. */
export function releaseLines(release: Release): readonly string[] {
    return [`format=${STORED_FORMATS.release.version}`, ...RELEASE_KEYS.map((key) => `${key}=${release[key]}`)];
}

function hashOf(settings: object): string {
    return createHash("sha256").update(JSON.stringify(settings)).digest("hex").slice(0, 12);
}

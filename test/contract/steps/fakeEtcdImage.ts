import type { BashHost } from "../../unit/steps/bashHost";

/**
 * Sets up a control plane with an etcd manifest, and a fake `ctr` that mounts an image with this binary. No process is
 * listed as the static pod.
 */
export function fakeEtcdImage(host: BashHost, binary: string): void {
    const manifest = "/etc/kubernetes/manifests/etcd.yaml";
    if (!host.exists(manifest)) host.write(manifest, "    image: registry.k8s.io/etcd:3.6.10-0\n");
    host.fake("pgrep", "exit 1");
    host.fake(
        "ctr",
        `[ "$4" != mount ] || { mkdir -p "$6/usr/local/bin" && ln -s ${binary} "$6/usr/local/bin/etcd"; }
        [ "$4" != unmount ] || rm -rf "$6/usr"`,
    );
}

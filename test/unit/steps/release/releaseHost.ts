import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { etcdPrograms, programs } from "../../../../steps/artifacts/catalogue";
import type { HostScript } from "../../../../steps/hostScript";
import { declaredRelease, releaseLines } from "../../../../steps/release/declaredRelease";
import { renderEtcdInstall, renderInstall } from "../../../../steps/release/installScript";
import { configWith } from "../../model/sampleConfig";
import type { BashHost } from "../bashHost";

export const ACTIVE = "/var/lib/quorate/release";
export const STAGED = "/usr/local/lib/quorate/staged";

export type Versions = ClusterConfigInput["versions"];

export const OLD: Versions = {
    kubernetes: "v1.35.8",
    etcd: "3.6.9",
    containerd: "2.3.3",
    pause: "3.10",
    coredns: "1.13.1",
    flannel: "0.27.4",
};
export const NEW: Versions = { kubernetes: "v1.36.3" };

export const sha256 = (content: string) => createHash("sha256").update(content).digest("hex");

/** A configuration with an artifact bundle, so that its versions need not be in the catalogue. */
export const configOf = (versions: Versions, change?: (input: ClusterConfigInput) => void) =>
    configWith((input) => {
        input.versions = versions;
        input.artifacts = { source: "bundle", directory: "/opt/bundle", sha256sums: "a".repeat(64) };
        change?.(input);
    });
export const releaseOf = (versions: Versions) => declaredRelease(configOf(versions));
export const releaseFile = (versions: Versions) => `${releaseLines(releaseOf(versions)).join("\n")}\n`;

/** Where a binary is staged. The scripts append its path on the test machine. */
export const stagedPath = (host: BashHost, file: string) => `${STAGED}/files${host.at(file)}`;

/** Files with their modes and contents, except those that match. */
export const filesOf = (host: BashHost, except: RegExp) =>
    Object.fromEntries([...host.tree()].filter(([path, content]) => !except.test(path) && !content.endsWith("folder")));

/** `sync -f` would flush the test machine's whole file system. */
export function withoutSync(host: BashHost): void {
    host.write("/fakes/sync", "#!/bin/sh\n", 0o755);
}

/** A fake kubeadm that prints its version, and writes the manifests and kubelet's files. */
const kubeadm = (host: BashHost, version: string) => `#!/bin/bash
case "$*" in
    version*) echo ${version} ;;
    "init phase control-plane all --dry-run "*)
        for pod in kube-apiserver kube-controller-manager kube-scheduler; do
            echo "    image: $pod:$(sed -n 's/^kubernetesVersion: //p' "\${!#}")" >"$KUBEADM_INIT_DRYRUN_DIR/$pod.yaml"
        done
        [ -z "$https_proxy" ] || echo "      value: $https_proxy" >>"$KUBEADM_INIT_DRYRUN_DIR/kube-apiserver.yaml" ;;
    "init phase etcd local --dry-run "*)
        printf '    - --initial-cluster=cp1=alone\\n    image: etcd:%s\\n' "$(sed -n 's/^ *imageTag: //p' "\${!#}")" \\
            >"$KUBEADM_INIT_DRYRUN_DIR/etcd.yaml" ;;
    "upgrade node phase kubelet-config") echo ${version} >"${host.at("/var/lib/kubelet/config.yaml")}" ;;
    "upgrade node phase post-upgrade") echo ${version} >"${host.at("/var/lib/kubelet/kubeadm-flags.env")}" ;;
    *) exit 1 ;;
esac
`;

export interface BundleOptions {
    readonly change?: (input: ClusterConfigInput) => void;
    readonly role?: "control-plane" | "etcd";
    /** Additional or replaced files, by their path in the bundle. */
    readonly files?: Readonly<Record<string, string>>;
}

/** Writes a bundle with a few binaries of these versions, and renders the step that installs them. */
export function installStep(
    host: BashHost,
    versions: Versions,
    { role, files, change }: BundleOptions = {},
): HostScript {
    const { kubernetes, etcd, containerd } = releaseOf(versions);
    const versionScript = (version: string) => `#!/bin/sh\necho ${version}\n`;
    const contents = Object.entries({
        "bin/kubeadm": kubeadm(host, kubernetes),
        "bin/kubelet": versionScript(kubernetes),
        "bin/containerd": versionScript(containerd),
        "bin/etcdctl": versionScript(etcd),
        "bin/etcd": versionScript(etcd),
        "cni/bridge": versionScript("1.9.1"),
        ...files,
    });
    for (const [file, content] of contents) host.write(`/opt/bundle/${file}`, content);
    const sums = contents.map(([file, content]) => `${sha256(content)}  ${file}\n`).join("");
    host.write("/opt/bundle/SHA256SUMS", sums);
    host.fake("runc");
    const config = configWith((input) => {
        input.versions = versions;
        input.artifacts = { source: "bundle", directory: "/opt/bundle", sha256sums: sha256(sums) };
        change?.(input);
    });
    const step = role === "etcd" ? renderEtcdInstall(config, config.hosts[2]!) : renderInstall("control-plane", config);
    const absent = [...programs(), ...etcdPrograms()].filter(({ inBundle }) => !sums.includes(` ${inBundle}\n`));
    const lines = step.body.split("\n");
    const kept = lines.filter((line) => !absent.some(({ inBundle }) => line.startsWith(`from_bundle ${inBundle} `)));
    assert.notEqual(kept.length, lines.length);
    return { ...step, body: kept.join("\n") };
}

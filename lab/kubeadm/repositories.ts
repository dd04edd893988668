import { type ReleaseName, releaseVersions, upgradePath } from "../artifacts/labReleases";
import { ensureCached } from "../cache";
import { releaseOnHost } from "../image/hostImage";
import { REPOSITORY_FUNCTIONS } from "../image/signedRepository";
import { run } from "../process";
import { recipeHash } from "../settings";
import { putFile } from "./hostShell";

const ROOT = "/srv/kubernetes";
const KEYRING = "/etc/apt/keyrings/kubernetes.asc";

/** The file that names a node's repository. */
export const KUBERNETES_SOURCE = "/etc/apt/sources.list.d/kubernetes.list";

/** The files and variables are kubeadm's interface to the unit. */
const KUBELET_UNIT = `[Unit]
Wants=network-online.target
After=network-online.target containerd.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target`;

/** The directory on the hosts of the repository for a release's minor version. */
export function repositoryOf(release: ReleaseName): string {
    return `${ROOT}/core:/stable:/v${releaseVersions(release).kubernetes.replace(/\.\d+$/, "")}/deb`;
}

/** The packages contain links to the bundle, so that all hosts share one copy on disk and in memory. */
const publish = (release: ReleaseName): string => `mkdir -p "$layer${repositoryOf(release)}"
cd "$layer${repositoryOf(release)}"
${putFile("kubelet/usr/lib/systemd/system/kubelet.service", KUBELET_UNIT)}
for name in kubelet kubeadm kubectl; do
    mkdir -p $name/usr/bin
    ln -s ${releaseOnHost(release)}/bin/$name $name/usr/bin/
    for revision in 1.1 2.1; do build_deb $name $name ${releaseVersions(release).kubernetes}-$revision; done
    rm -r $name
done
rm -f InRelease
index_debs`;

/** A layer of the hosts' image with signed repositories for this release and those that follow it. */
export function ensureRepositoryLayer(release: ReleaseName): Promise<string> {
    const byVersion = new Map(upgradePath(release).map((each) => [releaseVersions(each).kubernetes, publish(each)]));
    const key = `mkdir -p "$layer${ROOT}"\nnew_key "$layer${ROOT}/Release.key"`;
    const script = [REPOSITORY_FUNCTIONS, key, ...byVersion.values()].join("\n");
    return ensureCached(`kubernetes-repositories-${recipeHash(script)}`, async (layer) => {
        await run("bash", ["-c", script], { env: { layer } });
    });
}

/** Commands that add the release's repository, and install the first of its two revisions without a hold. */
export function installPackages(release: ReleaseName): string {
    return `install -D -m 0644 ${ROOT}/Release.key ${KEYRING}
echo 'deb [signed-by=${KEYRING}] file:${repositoryOf(release)}/ /' >${KUBERNETES_SOURCE}
dpkg --install ${repositoryOf(release)}/*_${releaseVersions(release).kubernetes}-1.1.deb`;
}

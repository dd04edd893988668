import { releaseVersions } from "../../lab/artifacts/labReleases";
import { nodeName } from "../../lab/kubeadm/hostShell";
import { KUBERNETES_SOURCE, repositoryOf } from "../../lab/kubeadm/repositories";
import { untilSucceeds } from "../../lab/wait";
import { kubectlOk } from "../../test/lab/cluster/pods";
import type { ClusterLab } from "../../test/lab/clusterLab";
import { NODES } from "../../test/lab/existing/hosts";

const { kubernetes } = releaseVersions("current");

/** These checks fail on a machine with cgroup v1, or with little CPU time. */
const OPTIONS = "--ignore-preflight-errors=SystemVerification,CreateJob";
const FIRST = `kubeadm upgrade plan v${kubernetes} ${OPTIONS}\nkubeadm upgrade apply v${kubernetes} --yes ${OPTIONS}`;
const SWITCH = `sed -i 's|${repositoryOf("older")}|${repositoryOf("current")}|' ${KUBERNETES_SOURCE}`;

const install = (...names: readonly string[]): string => `apt-mark unhold ${names.join(" ")}
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes ${names.map((name) => `${name}='${kubernetes}-*'`).join(" ")}
apt-mark hold ${names.join(" ")}`;

/** The steps of "Upgrading kubeadm clusters" on kubernetes.io, one node at a time and without pauses. A failed kubectl is repeated. */
export async function followDocumentedProcedure(lab: ClusterLab, stop: AbortSignal): Promise<void> {
    const kubectl = (...words: readonly string[]): Promise<string> =>
        untilSucceeds(`kubectl ${words.join(" ")}`, 600_000, () => kubectlOk(lab, ...words));
    for (const [index, name] of NODES.entries()) {
        stop.throwIfAborted();
        const node = nodeName({ name });
        const run = (...lines: readonly string[]): Promise<string> => lab.on(name, ["set -e", ...lines].join("\n"));
        await run(SWITCH, install("kubeadm"), index === 0 ? FIRST : `kubeadm upgrade node ${OPTIONS}`);
        await kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=5m");
        await run(install("kubelet", "kubectl"), "systemctl daemon-reload", "systemctl restart kubelet");
        await kubectl("uncordon", node);
        await kubectl("wait", `node/${node}`, `--for=jsonpath={.status.nodeInfo.kubeletVersion}=v${kubernetes}`);
        await kubectl("wait", `node/${node}`, "--for=condition=Ready");
    }
}

import { releaseVersions } from "../../lab/artifacts/labReleases";
import { bundleOnHost } from "../../lab/image/hostImage";
import { execOk } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { type InventoryHost, inventoryHosts } from "../../model/inventory";
import { PATCHES_DIRECTORY } from "../../steps/controlPlane/componentArgs";
import { abortableClock } from "../reboot/abortableClock";
import { during, type EventLog } from "../reboot/eventLog";
import { handLoop } from "../reboot/handLoop";
import type { LabCluster } from "../reboot/labCluster";
import type { HandStep } from "../reboot/ways";

const { kubernetes, etcd } = releaseVersions("current");
const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system";
const install = (...binaries: readonly string[]): string =>
    `install ${binaries.map((name) => `${bundleOnHost}/bin/${name}`).join(" ")} /usr/local/bin`;

/** The preflight checks fail on the lab, on cgroup v1 and in their Job. Skipping them saves kubeadm time. */
const OPTIONS = `--patches ${PATCHES_DIRECTORY} --skip-phases=preflight`;
const APPLY = `${KUBECTL} get configmap kubeadm-config -o yaml | sed 's/imageTag: .*/imageTag: ${etcd}-0/' | ${KUBECTL} replace -f -
${install("kubeadm")}
kubeadm upgrade apply v${kubernetes} --yes ${OPTIONS}`;
const NODE = `${install("kubeadm")}
mkdir -p ${PATCHES_DIRECTORY}
kubeadm upgrade node ${OPTIONS}`;
const BINARIES_AND_PACKAGES = `${install("kubelet", "kubectl", "containerd", "containerd-shim-runc-v2", "ctr")}
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get upgrade --yes`;

/**
 * The order of "Upgrading kubeadm clusters" on kubernetes.io, one node at a time: kubeadm, drain, kubelet, uncordon. containerd, package
 * updates and the reboot share that drain. Load balancers and CoreDNS are left out.
 */
export async function upgradeWithKubeadm(cluster: LabCluster, log: EventLog, stop: AbortSignal): Promise<void> {
    const { inventory, remote } = cluster;
    const { balancers, hosts, nodes } = cluster.ports;
    const kubectl = (args: readonly string[]): Promise<void> => cluster.kubectl(args, { stop });
    const ports = { kubectl, balancers, hosts, nodes, clock: abortableClock(stop), uninterruptibleClock: systemClock };
    const loop = ({ name }: InventoryHost, ...steps: readonly HandStep[]): Promise<unknown> =>
        handLoop({ steps, hosts: [name], pause: Duration.seconds(0) }, ports, log);
    const run = (host: InventoryHost, what: string, script: string): Promise<string> =>
        during(log, host.name, what, () =>
            execOk(remote, host, `set -eo pipefail\n${script}`, { what, timeout: Duration.parse("15m") }),
        );
    const order = [...inventoryHosts(inventory, "control-plane"), ...inventoryHosts(inventory, "worker")];
    for (const [index, host] of order.entries()) {
        await run(host, "kubeadm", index === 0 ? APPLY : NODE);
        await loop(host, "drain");
        await run(host, "install", BINARIES_AND_PACKAGES);
        await loop(host, "reboot", "await-node", "uncordon");
    }
}

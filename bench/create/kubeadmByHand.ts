import { caHashFrom, newSecrets, podNetwork, renderInit, renderJoin } from "../../lab/kubeadm/kubeadmConfig";
import { throwIfStopping } from "../../lab/process";
import { execOk, type Remote } from "../../maintenance/adapters/ssh/remote";
import { type ClusterConfig, type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { Duration } from "../../model/duration";
import { nodeNames, remoteHost, withSsh } from "./labHosts";
import { awaitComplete } from "./readiness";
import { type Creation, Stopwatch } from "./stopwatch";

const DEADLINE = Duration.parse("10m");
const CONFIG_FILE = "/root/kubeadm.yaml";
const withConfig = (command: string): string =>
    `umask 077; cat >${CONFIG_FILE} && ${command} --config ${CONFIG_FILE}; status=$?; rm -f ${CONFIG_FILE}; exit $status`;

/**
 * Creates a cluster on prepared hosts as kubeadm's documentation says: init on the first control plane, the pod
 * network, and then the other hosts join one at a time.
 * @throws RemoteError with the tail of kubeadm's output
 */
export async function createByHand(config: ClusterConfig): Promise<Creation> {
    const [first, ...controlPlanes] = hostsWithRole(config, "control-plane");
    if (first === undefined) throw new Error("no control plane in the lab's configuration; expected at least one");
    const secrets = newSecrets();
    return withSsh(async (remote) => {
        const watch = new Stopwatch();
        const on = (host: HostConfig, command: string, stdin: string): Promise<string> => {
            throwIfStopping();
            return execOk(remote, remoteHost(host, config), command, { stdin, timeout: DEADLINE });
        };
        const printed = await watch.phase("init", () =>
            on(first, withConfig("kubeadm init --upload-certs"), renderInit(config, first, secrets)),
        );
        const caHash = caHashFrom(printed);
        await watch.phase("network", () => on(first, APPLY, podNetwork(config)));
        for (const host of [...controlPlanes, ...hostsWithRole(config, "worker")]) {
            const join = renderJoin(config, host, secrets, caHash);
            await watch.phase(`join ${host.name}`, () => on(host, withConfig("kubeadm join"), join));
        }
        await watch.phase("ready", () => complete(remote, first, config));
        return watch.creation();
    });
}

const APPLY = "kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f -";

function complete(remote: Remote, first: HostConfig, config: ClusterConfig): Promise<void> {
    return awaitComplete(remote, remoteHost(first, config), nodeNames(config));
}

import { isHealthy } from "../../../lab/cluster/health";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";

const RECOVERY_MS = 180_000;

/**
 * Waits until `quorate status` has no findings.
 * @throws Error with the findings, and the last log lines of the hosts that they name
 */
export async function healthy(lab: ClusterLab): Promise<void> {
    await healthyStatus(lab);
}

/** Waits until `quorate status` has no findings. @returns its output */
export async function healthyStatus(lab: ClusterLab): Promise<string> {
    try {
        const { stdout } = await until({
            what: "the cluster to be healthy again",
            deadlineMs: RECOVERY_MS,
            intervalMs: 500,
            observe: () => lab.quorate("status", "--verbose"),
            satisfied: isHealthy,
            describe: ({ status, stdout, stderr }) => `status ${status}: ${stdout}${stderr}`,
        });
        return stdout;
    } catch (error) {
        const { stdout } = await lab.quorate("status");
        const findings = stdout.slice(stdout.indexOf("Findings"));
        const named = ["cp1", "cp2", "cp3"].filter((host) => findings.includes(`PROBLEM ${host}:`));
        const logs = await Promise.all(named.map((host) => lastLogLines(lab, host)));
        throw new Error(["the cluster is not healthy again", findings, ...logs].join("\n"), { cause: error });
    }
}

/** The last log lines of a control plane's components, which show why one does not respond. */
async function lastLogLines(lab: ClusterLab, host: string): Promise<string> {
    const pods = "/var/log/pods/kube-system";
    const logs = `${pods}_etcd-*/etcd/*.log ${pods}_kube-apiserver-*/kube-apiserver/*.log`;
    const command = `tail -n 10 ${logs} | cut -c 1-300; journalctl --unit kubelet --lines 10 --no-pager | cut -c 1-300`;
    return `${host}:\n${await lab.on(host, command).catch((error: unknown) => String(error))}`;
}

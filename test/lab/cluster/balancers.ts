import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { SHOW_STATE } from "./traces";

/**
 * Waits until both balancers send the API's requests to the others, and to all of them: then questions are answered in time. While
 * etcd elects a leader all may be out, and requests go to any.
 */
export async function untilDown(lab: ClusterLab, host: string): Promise<void> {
    const down = (balancer: string) =>
        lab.on(balancer, `${SHOW_STATE} | awk '$2 == "k8s-api" && $6 == 0 { print $4 }'`);
    await until({
        what: `the API server of ${host} alone to be out of both balancers`,
        deadlineMs: 60_000,
        intervalMs: 500,
        observe: () => Promise.all(["lb1", "lb2"].map(down)),
        satisfied: (servers) => servers.every((out) => out === host),
        describe: (servers) => `out: ${JSON.stringify(servers)}`,
    });
}

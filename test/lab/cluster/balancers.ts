import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { SHOW_STATE } from "./traces";

/**
 * Waits until both load balancers send API requests to all the other control planes, and only to them. During an etcd
 * election all servers may fail their checks, and requests then go to any of them.
 */
export async function untilDown(lab: ClusterLab, host: string): Promise<void> {
    const downServers = (balancer: string) =>
        lab.on(balancer, `${SHOW_STATE} | awk '$2 == "k8s-api" && $6 == 0 { print $4 }'`);
    await until({
        what: `the API server of ${host} alone to be out of both balancers`,
        deadlineMs: 60_000,
        intervalMs: 500,
        observe: () => Promise.all(["lb1", "lb2"].map(downServers)),
        satisfied: (servers) => servers.every((out) => out === host),
        describe: (servers) => `out: ${JSON.stringify(servers)}`,
    });
}

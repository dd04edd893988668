import { errorLine } from "../../maintenance/base/errorLine";
import type { Clock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { Duration } from "../../model/duration";
import { handHosts } from "./ways";
import { awaitNodes } from "./whole";
import type { LabCluster } from "./labCluster";

const DEADLINE = Duration.parse("10m");

/** Everything that a way may have left changed, as it was: ingress servers ready, nodes uncordoned; then waits for the nodes. */
export async function putBack(cluster: LabCluster, clock: Clock): Promise<void> {
    const nodes = handHosts(cluster.inventory);
    const servers = cluster.inventory.hosts.filter(({ ingress }) => ingress);
    await again("ingress servers to be set to ready", clock, async () => {
        for (const { name } of servers) await cluster.ports.balancers.setIngress(name, "ready");
    });
    await again("kubectl uncordon to succeed", clock, () => cluster.kubectl(["uncordon", ...nodes]));
    await awaitNodes(cluster, clock);
}

/** Does something until it succeeds, for 10 minutes. @throws DeadlineError with its last failure */
export async function again(what: string, clock: Clock, work: () => Promise<void>): Promise<void> {
    await until({
        what,
        deadline: DEADLINE,
        clock,
        observe: () => work().then(() => "", errorLine),
        satisfied: (failure) => failure === "",
        describe: (failure) => failure,
    });
}

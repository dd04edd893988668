import { errorLine } from "../../maintenance/base/errors";
import type { Clock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { Duration } from "../../model/duration";
import { handHosts } from "./ways";
import { awaitNodes } from "./whole";
import type { LabCluster } from "./labCluster";

const DEADLINE = Duration.parse("10m");

/** Reverts what a method may have left: returns ingress servers to rotation, uncordons nodes, and waits for them. */
export async function putBack(cluster: LabCluster, clock: Clock): Promise<void> {
    const nodes = handHosts(cluster.inventory);
    const servers = cluster.inventory.hosts.filter(({ ingress }) => ingress);
    await again("ingress servers to be set to ready", clock, async () => {
        for (const { name } of servers) await cluster.ports.balancers.setIngress(name, "ready");
    });
    await again("kubectl uncordon to succeed", clock, () => cluster.kubectl(["uncordon", ...nodes]));
    await awaitNodes(cluster, clock);
}

/** Retries for up to 10 minutes. @throws DeadlineError with the last failure */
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

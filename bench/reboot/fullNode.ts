import { applyObjects, kubectl } from "../../lab/cluster/kubectl";
import { ordinaryObjects } from "../../lab/cluster/ordinaryApplication";
import { whileLocked } from "../../lab/lock";
import { Progress } from "../../lab/progress";
import { SIGTERM_DELAY } from "../../maintenance/ports/kubelets";
import { interruption } from "../rounds";
import { spreadText, table } from "../table";
import { ensureUp } from "./benchmark";
import { emptyNode, evictionSeconds, labWorkers } from "./evictionTime";

const NAMESPACE = "full-node";
const WORKLOADS = 15;
/** Such a small workload loses one pod at a time, so this is also the number of rounds of evictions. */
const REPLICAS = 2;

/** Times the evictions from a node with 30 pods that have no preStop hook, with and without the SIGTERM delay. @returns the report */
export async function compareFullNode(rounds: number): Promise<string> {
    const [progress, stop] = [new Progress(), interruption()];
    await ensureUp(progress);
    const { node, others } = await labWorkers();
    const seconds = (delay: string): Promise<number> =>
        progress.during(`${node} with --sigterm-delay ${delay}`, async (detail) => {
            try {
                await fill(node, others);
                return await evictionSeconds({ stop, detail }, [node, "--sigterm-delay", delay]);
            } finally {
                await kubectl(["delete", "namespace", NAMESPACE, "--ignore-not-found", "--timeout=300s"]);
            }
        });
    const times: number[][] = [];
    await whileLocked(async () => {
        for (let round = 0; round < rounds; round++) {
            const [without, delayed] = [await seconds("0s"), await seconds(`${SIGTERM_DELAY}`)];
            times.push([without, delayed, (delayed - without) / REPLICAS, delayed / without]);
        }
    });
    const titles = ["without the delay, s", `with ${SIGTERM_DELAY}, s`, "more for each round of evictions, s", "ratio"];
    return table(
        ["", `${WORKLOADS * REPLICAS} pods of ${WORKLOADS} workloads`],
        titles.map((title, index) => [
            title,
            spreadText(
                times.flatMap((round) => round[index] ?? []),
                2,
            ),
        ]),
    );
}

/** Afterwards the node has these pods to evict, and no others. */
async function fill(node: string, others: readonly string[]): Promise<void> {
    const names = Array.from({ length: WORKLOADS }, (_, index) => `app-${index}`);
    const objects = names.flatMap((name) =>
        ordinaryObjects({ namespace: NAMESPACE, name, host: `${name}.lab.test` }, { replicas: REPLICAS }),
    );
    await emptyNode(node);
    try {
        await kubectl(["cordon", ...others]);
        await applyObjects(objects);
        await kubectl(["--namespace", NAMESPACE, "rollout", "status", "deployments", "--timeout=300s"]);
    } finally {
        await kubectl(["uncordon", ...others]);
    }
}

import { kubectl } from "../../lab/cluster/kubectl";
import { MANY, MANY_PODS, placeMany } from "../../lab/cluster/manyReplicas";
import { whileLocked } from "../../lab/lock";
import { Progress } from "../../lab/progress";
import { interruption } from "../rounds";
import { spreadText, table } from "../table";
import { ensureUp } from "./benchmark";
import { emptyNode, evictionSeconds, labWorkers } from "./evictionTime";

/** Times the eviction of 12 of a Deployment's 40 pods, with a PDB that allows 25% and with one that allows 1. @returns the report */
export async function compareManyReplicas(rounds: number): Promise<string> {
    const [progress, stop] = [new Progress(), interruption()];
    await ensureUp(progress);
    const { node, others } = await labWorkers();
    const seconds = (maxUnavailable: number | string): Promise<number> =>
        progress.during(`${node} with maxUnavailable: ${maxUnavailable}`, async (detail) => {
            await emptyNode(node);
            await placeMany(kubectl, { node, others, maxUnavailable });
            return evictionSeconds({ stop, detail }, [node]);
        });
    const times: { readonly share: number; readonly single: number }[] = [];
    await whileLocked(async () => {
        try {
            for (let round = 0; round < rounds; round++)
                times.push({ share: await seconds("25%"), single: await seconds(1) });
        } finally {
            await kubectl(["delete", "namespace", MANY.namespace, "--ignore-not-found", "--timeout=300s"]);
        }
    });
    const shares = times.map(({ share }) => share);
    const singles = times.map(({ single }) => single);
    const ratios = times.map(({ share, single }) => share / single);
    return table(
        [`${MANY_PODS.onNode} of ${MANY_PODS.all} pods`, "PDB of 25%", "one at a time", "ratio"],
        [["evictions, s", spreadText(shares, 1), spreadText(singles, 1), spreadText(ratios, 2)]],
    );
}

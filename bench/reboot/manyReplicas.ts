import { kubectl } from "../../lab/cluster/kubectl";
import {
    MANY,
    MANY_PODS,
    placeMany,
    readyIn,
    type Replicas,
    SLOW_PODS,
    WATCH_READY,
} from "../../lab/cluster/manyReplicas";
import { LabError } from "../../lab/errors";
import { whileLocked } from "../../lab/lock";
import { Progress } from "../../lab/progress";
import { interruption } from "../rounds";
import { spreadText, table } from "../table";
import { ensureUp } from "./benchmark";
import { emptyNode, labWorkers } from "./evictionTime";
import { openKubectl } from "./kubectl";
import { quorate } from "./quorateProgram";

interface Drain {
    readonly seconds: number;
    readonly fewestReady: number;
}

/** Drains a node with many replicas and a PDB of one, with `kubectl drain` and with `quorate drain`. @returns the report */
export async function compareManyReplicas(rounds: number): Promise<string> {
    const [progress, stop] = [new Progress(), interruption()];
    await ensureUp(progress);
    const [{ node, others }, program] = [await labWorkers(), await openKubectl()];
    const ours = async (command: string): Promise<void> => {
        const { status, stderr } = await quorate(command, [node, "--no-probe"], { stop });
        if (status !== 0) throw new LabError(`quorate ${command} ended with status ${status}: ${stderr}`);
    };
    const ways = {
        kubectl: {
            drain: () => program(["drain", node, "--ignore-daemonsets", "--delete-emptydir-data"], { stop }),
            undo: () => program(["uncordon", node]),
        },
        quorate: { drain: () => ours("drain"), undo: () => ours("undrain") },
    };
    const measure = (pods: Replicas, way: keyof typeof ways): Promise<Drain> =>
        progress.during(`${way} drain with ${pods.onNode} of ${pods.all} pods`, async () => {
            const [counts, watching] = [[] as number[], new AbortController()];
            try {
                await emptyNode(node);
                await placeMany(kubectl, { node, others, maxUnavailable: 1, pods });
                const onStdoutLine = (line: string): void => void counts.push(readyIn(line));
                program(WATCH_READY, { stop: watching.signal, onStdoutLine }).catch(() => undefined);
                const start = performance.now();
                await ways[way].drain();
                const drain = { seconds: (performance.now() - start) / 1000, fewestReady: Math.min(...counts) };
                await ways[way].undo();
                return drain;
            } finally {
                watching.abort();
                await kubectl(["delete", "namespace", MANY.namespace, "--ignore-not-found", "--timeout=300s"]);
            }
        });
    const rows: string[][] = [];
    await whileLocked(async () => {
        for (const pods of [SLOW_PODS, MANY_PODS]) {
            const pairs: (readonly [Drain, Drain])[] = [];
            for (let round = 0; round < rounds; round++)
                pairs.push([await measure(pods, "kubectl"), await measure(pods, "quorate")]);
            const columns = (key: keyof Drain) =>
                ([0, 1] as const).map((way) =>
                    spreadText(
                        pairs.map((pair) => pair[way][key]),
                        0,
                    ),
                );
            const ratios = pairs.map(([theirs, own]) => own.seconds / theirs.seconds);
            const title = `${pods.onNode} of ${pods.all} pods that start in ${pods.startSeconds} s or more`;
            rows.push(
                [`${title}, s`, ...columns("seconds"), spreadText(ratios, 2)],
                ["fewest ready", ...columns("fewestReady"), ""],
            );
        }
    });
    return table(["with a PDB of one", "kubectl drain", "quorate drain", "ratio"], rows);
}

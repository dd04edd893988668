import { writeFile } from "node:fs/promises";
import { Command } from "commander";
import { LabError } from "../../lab/errors";
import { tail } from "../../maintenance/adapters/ssh/remote";
import { EXIT } from "../../maintenance/base/exitCodes";
import { circumstances } from "../circumstances";
import { roundCount, runComparison } from "../command";
import { median } from "../create/statistics";
import { openKubectl } from "../reboot/kubectl";
import { quorate } from "../reboot/quorateProgram";
import { spreadText, table } from "../table";

interface Options {
    readonly rounds: number;
    readonly json?: string;
}

const DESCRIPTION =
    "Compares the wall time of `kubectl get nodes` and `quorate status --outputs`, run alternately on a lab that is up and healthy. " +
    "Measures the compiled CLI, so run `npm run build` first.";

/** @throws LabError unless the cluster is healthy: timeouts would be measured otherwise */
async function quorateStatus(): Promise<void> {
    const { status, stdout, stderr } = await quorate("status", []);
    if (status === EXIT.ok) return;
    throw new LabError(`quorate status exited with ${status}; expected a healthy lab:\n${tail(stderr || stdout)}`);
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
    const start = performance.now();
    await work();
    return (performance.now() - start) / 1000;
}

async function bench({ rounds, json }: Options): Promise<void> {
    const runKubectl = await openKubectl();
    const measure = async () => ({
        kubectl: await secondsOf(() => runKubectl(["get", "nodes"])),
        status: await secondsOf(quorateStatus),
    });
    await measure();
    const measured = [];
    for (let round = 0; round < rounds; round++) measured.push(await measure());
    const kubectl = measured.map((round) => round.kubectl);
    const status = measured.map((round) => round.status);
    const ratio = median(status) / median(kubectl);
    if (json !== undefined) {
        const results = { ...circumstances(), unit: "seconds", kubectl, status, ratio };
        await writeFile(json, `${JSON.stringify(results, undefined, 4)}\n`);
    }
    const rows = [
        ["kubectl get nodes", spreadText(kubectl, 2)],
        ["quorate status --outputs", spreadText(status, 2)],
        ["ratio of the medians", ratio.toFixed(1)],
    ];
    process.stdout.write(`${table(["", "wall time, s"], rows)}\nMedian and range, after a warm-up round.\n`);
}

function main(): Promise<number> {
    const program = new Command("npm run bench:status --").description(DESCRIPTION);
    program
        .option("--rounds <number>", "how often each is measured", roundCount, 7)
        .option("--json <file>", "also write the results to this file")
        .action(bench);
    return runComparison(program);
}

void main().then((status) => process.exit(status));

import { writeFile } from "node:fs/promises";
import { Command } from "commander";
import { LabError } from "../../lab/errors";
import { tail } from "../../maintenance/adapters/ssh/remote";
import { EXIT } from "../../maintenance/base/exitCodes";
import { circumstances } from "../circumstances";
import { roundCount, runComparison } from "../command";
import { median } from "../create/statistics";
import { openKubectl } from "../reboot/kubectl";
import { quorate, type Quorate, quorateAt } from "../reboot/quorateProgram";
import { withInstalledCli } from "../installedCli";
import { spreadText, table } from "../table";

interface Options {
    readonly rounds: number;
    readonly json?: string;
}

const DESCRIPTION =
    "Compares the wall time of `kubectl get nodes` and `quorate status --outputs`, run alternately on a lab that is up and healthy. " +
    "Measures the CLI as `npm run install:cli` installs it, and the npm package's, so run `npm run build` first.";

/** @throws LabError unless the cluster is healthy: timeouts would be measured otherwise */
async function quorateStatus(run: Quorate): Promise<void> {
    const { status, stdout, stderr } = await run("status", []);
    if (status === EXIT.ok) return;
    throw new LabError(`quorate status exited with ${status}; expected a healthy lab:\n${tail(stderr || stdout)}`);
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
    const start = performance.now();
    await work();
    return (performance.now() - start) / 1000;
}

async function bench({ rounds, json }: Options, installed: Quorate): Promise<void> {
    const runKubectl = await openKubectl();
    const measure = async () => ({
        kubectl: await secondsOf(() => runKubectl(["get", "nodes"])),
        status: await secondsOf(() => quorateStatus(installed)),
        packaged: await secondsOf(() => quorateStatus(quorate)),
    });
    await measure();
    const measured = [];
    for (let round = 0; round < rounds; round++) measured.push(await measure());
    const kubectl = measured.map((round) => round.kubectl);
    const status = measured.map((round) => round.status);
    const packaged = measured.map((round) => round.packaged);
    const ratio = median(status) / median(kubectl);
    if (json !== undefined) {
        const results = { ...circumstances(), unit: "seconds", kubectl, status, packaged, ratio };
        await writeFile(json, `${JSON.stringify(results, undefined, 4)}\n`);
    }
    const rows = Object.entries({
        "kubectl get nodes": kubectl,
        "quorate status --outputs": status,
        "the same from the npm package": packaged,
    }).map(([name, seconds]) => [name, spreadText(seconds, 2), (median(seconds) / median(kubectl)).toFixed(1)]);
    process.stdout.write(`${table(["", "wall time, s", "ratio"], rows)}\nMedian and range, after a warm-up round.\n`);
}

function main(): Promise<number> {
    const program = new Command("npm run bench:status --").description(DESCRIPTION);
    program
        .option("--rounds <number>", "how often each is measured", roundCount, 7)
        .option("--json <file>", "also write the results to this file")
        .action((options: Options) => withInstalledCli((program) => bench(options, quorateAt(program))));
    return runComparison(program);
}

void main().then((status) => process.exit(status));

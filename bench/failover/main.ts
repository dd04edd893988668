import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { Command } from "commander";
import { format, resolveConfig } from "prettier";
import { probeOptions } from "../../lab/cluster/workloadsConfig";
import { LabError } from "../../lab/errors";
import { whileLocked } from "../../lab/lock";
import { labProfileName } from "../../lab/profiles";
import { Progress } from "../../lab/progress";
import { type DrillReport, drillTable } from "../../maintenance/report/drillReport";
import { noColours } from "../../maintenance/report/paint";
import { roundCount, runComparison } from "../command";
import { summarise } from "../create/statistics";
import { ensureUp } from "../reboot/benchmark";
import { quorate } from "../reboot/quorateProgram";
import { interruption } from "../rounds";

interface Options {
    readonly rounds: number;
    readonly record: boolean;
    readonly json?: string;
}

const RESULTS = path.join(__dirname, "../../docs/generate/failoverTimes.json");

async function bench(names: readonly string[], { rounds, record, json }: Options): Promise<void> {
    const stop = interruption();
    const progress = new Progress();
    await ensureUp(progress);
    const words = [...names, ...probeOptions(20), "--repeat", String(rounds), "--yes", "-o", "json"];
    const { status, stdout, stderr } = await whileLocked(() =>
        progress.during("quorate drill", (detail) => quorate("drill", words, { stop, onStderrLine: detail })),
    );
    if (stdout === "") throw new LabError(`quorate drill exited with ${status}:\n${stderr}`);
    const report = JSON.parse(stdout) as DrillReport;
    process.stdout.write(`${drillTable(report, noColours)}\n`);
    if (json !== undefined) await writeFile(json, stdout);
    if (record) await recordMedians(report, await labProfileName());
    if (status !== 0) throw new LabError(`quorate drill exited with ${status}`);
}

/** Replaces the profile's outage times for the drills that were measured. */
async function recordMedians({ drills }: DrillReport, profile: string): Promise<void> {
    const all = JSON.parse(await readFile(RESULTS, "utf8")) as Record<string, Record<string, number[]>>;
    const measured = drills.filter(({ verdict }) => verdict === "passed" || verdict === "failed");
    for (const { name } of measured) {
        const rounds = measured.flatMap((drill) => (drill.name === name ? (drill.figures ?? []) : []));
        const median = (client: "api" | "ingress") =>
            summarise(rounds.map((each) => each[client].outageSeconds)).median;
        (all[profile] ??= {})[name] = [median("api"), median("ingress")];
    }
    await writeFile(
        RESULTS,
        await format(JSON.stringify(all), { ...(await resolveConfig(RESULTS)), filepath: RESULTS }),
    );
}

const program = new Command("npm run bench:failover --")
    .description("Runs `quorate drill` on the lab, in any profile.")
    .argument("[drill...]", "only these drills")
    .option("--rounds <number>", "how often each drill runs", roundCount, 1)
    .option("--json <file>", "also write the results to this file")
    .option("--record", "update the topology page's times; then run `npm run docs`", false)
    .action(bench);

void runComparison(program).then((status) => process.exit(status));

import { writeFile } from "node:fs/promises";
import { Command } from "commander";
import { buildScript } from "../../tools/singleFile/script";
import { circumstances } from "../circumstances";
import { roundCount, runComparison } from "../command";
import { startApiChild, type ApiChild } from "./apiChild";
import { addDoctorCommand, DOCTOR_TARGET, doctorCost } from "./doctor";
import { firstPlanCost } from "./firstPlan";
import { drainCost, labKubectl } from "./kubectlDrain";
import { costOf, type Cost } from "./measure";
import { addPackCommand } from "./pack";
import { recordedCaller, recordedInventory, recordedPorts } from "./recordedPorts";
import { renderReport, type ReportRow } from "./report";
import { SIZE } from "./size";
import { addUpCommand } from "./up/command";
import { PLAN_TARGET, works } from "./works";

interface Options {
    readonly rounds: number;
    readonly kubectl?: string;
    readonly json?: string;
}

const DESCRIPTION =
    "Measures what quorate reboot and quorate doctor cost this machine in a cluster of 300 nodes, 9,000 pods and 6,000 ReplicaSets, whose API is recorded " +
    "and served on loopback by a process of its own. Hosts, etcd and balancers are not asked.";
const KUBECTL = "kubectl drain --dry-run=server of one node";

async function bench({ rounds, json, kubectl }: Options): Promise<void> {
    const api = await startApiChild();
    try {
        const program = kubectl ?? (await labKubectl());
        const rows = await measure(api, rounds, program);
        if (json !== undefined) await writeFile(json, renderJson(rows));
        const without =
            program === undefined ? `Without "${KUBECTL}": the lab has no kubectl yet; make it: npm run lab` : "";
        process.stdout.write(`${renderReport(rows, without)}\n`);
    } finally {
        api.close();
    }
}

async function measure(api: ApiChild, rounds: number, kubectl: string | undefined): Promise<ReportRow[]> {
    const ports = recordedPorts(recordedCaller(api.kubeconfig));
    const inventory = recordedInventory();
    const script = await buildScript();
    const rows = [
        ...works(ports, inventory).map(({ title, target, run }) => ({
            title,
            target,
            measure: () => costOf(api, run),
        })),
        { title: `plan of ${inventory.hosts.length} hosts`, target: PLAN_TARGET, measure: () => firstPlanCost(api) },
        { title: "doctor with only a kubeconfig", target: DOCTOR_TARGET, measure: () => doctorCost(api, script) },
        ...(kubectl === undefined
            ? []
            : [{ title: KUBECTL, target: undefined, measure: () => drainCost(api, kubectl) }]),
    ];
    const costs = rows.map((): Cost[] => []);
    for (let round = 0; round <= rounds; round++) {
        for (const [index, row] of rows.entries()) {
            const cost = await row.measure();
            if (round > 0) costs[index]?.push(cost);
        }
    }
    return rows.map(({ title, target }, index) => ({ title, target, costs: costs[index] ?? [] }));
}

function renderJson(rows: readonly ReportRow[]): string {
    return `${JSON.stringify({ ...circumstances(), unit: "milliseconds", size: SIZE, rows }, undefined, 4)}\n`;
}

function main(): Promise<number> {
    const program = new Command("npm run bench:scale --")
        .description(DESCRIPTION)
        .enablePositionalOptions()
        .exitOverride();
    addUpCommand(program);
    addDoctorCommand(program);
    addPackCommand(program);
    program
        .option("--rounds <number>", "how often each is measured", roundCount, 5)
        .option("--kubectl <file>", "the kubectl to measure beside it; the lab's when left out")
        .option("--json <file>", "also write the results to this file")
        .action(bench);
    return runComparison(program);
}

void main().then((status) => process.exit(status));

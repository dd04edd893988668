import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Command } from "commander";
import { LabError } from "../../lab/errors";
import { tail } from "../../maintenance/adapters/ssh/remote";
import type { WorkloadReport } from "../../maintenance/doctor/workloadReport";
import { buildScript } from "../../tools/singleFile/script";
import { runProgram } from "../reboot/runProgram";
import { type ApiChild, startApiChild } from "./apiChild";
import type { Cost } from "./measure";

/** Milliseconds of CPU time. */
export const DOCTOR_TARGET = 5000;

/** The most that ten times as many workloads may cost. */
const GROWTH_TARGET = 12;
const DEPLOYMENTS = 2000;

const REPORT_USAGE = 'process.on("exit", () => console.error("usage", JSON.stringify(process.resourceUsage())));';

/**
 * `quorate doctor` with only a kubeconfig, from the start of its process to its exit.
 * @param script the CLI as one file
 * @throws LabError unless it has run every check
 */
export async function doctorCost(api: ApiChild, script: string): Promise<Cost> {
    const folder = await mkdtemp(path.join(tmpdir(), "quorate-scale-"));
    const write = async (name: string, text: string) => {
        await writeFile(path.join(folder, name), text, { mode: 0o600 });
        return path.join(folder, name);
    };
    try {
        const program = ["--require", await write("usage.cjs", REPORT_USAGE), await write("quorate.cjs", script)];
        const args = ["doctor", "--kubeconfig", await write("kubeconfig", api.kubeconfig), "--timeout=5m", "--json"];
        await api.traffic();
        const start = performance.now();
        const { stdout, stderr } = await runProgram(process.execPath, [...program, ...args]);
        const wall = performance.now() - start;
        const report = JSON.parse(stdout || "{}") as Partial<WorkloadReport>;
        if (!report.complete)
            throw new LabError(`quorate doctor: ${JSON.stringify(report.notChecked) ?? tail(stderr)}`);
        const usage = JSON.parse(/^usage (.*)$/m.exec(stderr)?.[1] ?? "") as NodeJS.ResourceUsage;
        const processor = (usage.userCPUTime + usage.systemCPUTime) / 1000;
        return { processor, wall, memory: usage.maxRSS / 1024, ...(await api.traffic()) };
    } finally {
        await rm(folder, { recursive: true });
    }
}

/** Adds `doctor`, which compares its cost at two sizes of one namespace. */
export function addDoctorCommand(program: Command): void {
    program
        .command("doctor")
        .description("compare quorate doctor on 2,000 and 20,000 Deployments, PDBs and Services in one namespace")
        .action(async () => {
            const script = await buildScript();
            const small = await costInOneNamespace(DEPLOYMENTS, script);
            const growth = (await costInOneNamespace(10 * DEPLOYMENTS, script)) / small;
            const verdict = `${GROWTH_TARGET} x: ${growth <= GROWTH_TARGET ? "met" : "missed"}`;
            process.stdout.write(`Ten times the size costs ${growth.toFixed(1)} x (target ${verdict})\n`);
        });
}

async function costInOneNamespace(deployments: number, script: string): Promise<number> {
    const api = await startApiChild(deployments);
    try {
        const { processor, memory = 0, requests } = await doctorCost(api, script);
        const cost = `${processor.toFixed(0)} ms of CPU time, ${memory.toFixed(0)} MiB, ${requests} requests`;
        process.stdout.write(`${deployments} Deployments: ${cost}\n`);
        return processor;
    } finally {
        api.close();
    }
}

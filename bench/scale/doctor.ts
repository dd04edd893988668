import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { LabError } from "../../lab/errors";
import { tail } from "../../maintenance/adapters/ssh/remote";
import type { WorkloadReport } from "../../maintenance/doctor/workloadReport";
import { runProgram } from "../reboot/runProgram";
import type { ApiChild } from "./apiChild";
import type { Cost } from "./measure";

/** Milliseconds of CPU time. */
export const DOCTOR_TARGET = 5000;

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

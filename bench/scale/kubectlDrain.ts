import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { bundleDirectory } from "../../lab/artifacts/bundle";
import { LabError } from "../../lab/errors";
import { tail } from "../../maintenance/adapters/ssh/remote";
import { runProgram } from "../reboot/runProgram";
import type { ApiChild } from "./apiChild";
import type { Cost } from "./measure";
import { WORKERS } from "./size";

/** Uses bash's `time`, because Node.js does not report a child's CPU time. */
const TIMED = 'TIMEFORMAT="processor %3U %3S"; time "$@"';

/** The lab's kubectl; undefined when the lab has made none yet. */
export async function labKubectl(): Promise<string | undefined> {
    const program = path.join((await bundleDirectory()) ?? "", "bin", "kubectl");
    return path.isAbsolute(program) && existsSync(program) ? program : undefined;
}

/** Tries to drain one full node of the recorded cluster. @throws LabError when kubectl does not succeed */
export async function drainCost(api: ApiChild, kubectl: string): Promise<Cost> {
    const folder = await mkdtemp(path.join(tmpdir(), "quorate-scale-"));
    try {
        const kubeconfig = path.join(folder, "kubeconfig");
        await writeFile(kubeconfig, api.kubeconfig, { mode: 0o600 });
        const options = ["--ignore-daemonsets", "--delete-emptydir-data", "--dry-run=server"];
        const drain = [kubectl, `--kubeconfig=${kubeconfig}`, `--cache-dir=${folder}`, "drain", ...options];
        await api.traffic();
        const start = performance.now();
        const ended = await runProgram("bash", ["-c", TIMED, "bash", ...drain, WORKERS[0] ?? ""]);
        const wall = performance.now() - start;
        const [, user, system] = /processor ([\d.]+) ([\d.]+)/.exec(ended.stderr) ?? [];
        if (ended.status !== 0 || user === undefined) throw new LabError(`${kubectl} drain: ${tail(ended.stderr)}`);
        return { processor: (Number(user) + Number(system)) * 1000, wall, ...(await api.traffic()) };
    } finally {
        await rm(folder, { recursive: true });
    }
}

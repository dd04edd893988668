import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Command, InvalidArgumentError } from "commander";
import { ensurePulumi } from "../../../lab/artifacts/bundle";
import { ensureCompiled } from "../../../lab/cluster/compiled";
import { installEngine } from "../../../lab/engine/install";
import { Progress } from "../../../lab/progress";
import { circumstances } from "../../circumstances";
import { HOSTS, clusterOf } from "./cluster";
import { Project } from "./project";
import { type SizeResult, renderUpReport } from "./report";
import { stateSize } from "./state";
import { usageOf } from "./usage";

interface Options {
    readonly hosts: readonly number[];
    readonly keep?: boolean;
    readonly json?: string;
}

/** Adds the subcommand `up`. */
export function addUpCommand(program: Command): void {
    program
        .command("up")
        .description("Measures pulumi up of the cluster stack on the real engine, with steps that return at once.")
        .option("--hosts <sizes>", "cluster sizes, separated by commas", parseSizes, [8, 30, 80, 300])
        .option("--keep", "keep the projects and their states, and print their directory")
        .option("--json <file>", "also write the results to this file")
        .action(bench);
}

/** Cluster sizes in ascending order, each once. @throws InvalidArgumentError */
export function parseSizes(text: string): number[] {
    const sizes = [...new Set(text.split(",").map(Number))].sort((a, b) => a - b);
    if (sizes.every((size) => Number.isInteger(size) && size >= HOSTS.least && size <= HOSTS.most)) return sizes;
    throw new InvalidArgumentError(`expected whole numbers from ${HOSTS.least} to ${HOSTS.most}, such as 8,30.`);
}

async function bench({ hosts, keep = false, json }: Options): Promise<void> {
    const progress = new Progress();
    await ensureCompiled(progress);
    const pulumiBinary = await ensurePulumi(progress);
    const directory = await mkdtemp(join(tmpdir(), "quorate-scale-"));
    if (keep) process.stderr.write(`The projects and their states are in ${directory}\n`);
    const results: SizeResult[] = [];
    try {
        const engine = await installEngine({
            pulumiBinary,
            directory: join(directory, "engine"),
            instantCommands: true,
        });
        for (const size of hosts) {
            const project = await Project.create(join(directory, String(size)), engine);
            results.push(await measure(project, size, progress));
            if (json !== undefined)
                await writeFile(json, `${JSON.stringify({ ...circumstances(), results }, undefined, 4)}\n`);
        }
    } finally {
        // The smaller sizes are reported even if a larger one fails or is interrupted.
        if (results.length > 0) process.stdout.write(`${renderUpReport(results)}\n`);
        if (!keep) await rm(directory, { recursive: true, force: true, maxRetries: 3 });
    }
}

async function measure(project: Project, hosts: number, progress: Progress): Promise<SizeResult> {
    await project.configure(clusterOf(hosts));
    const create = await progress.during(`${hosts} hosts created`, () => usageOf(() => project.up("create")));
    const state = stateSize(await project.checkpoint());
    await project.configure(clusterOf(hosts + 1));
    const addWorker = await progress.during("one worker added", () => usageOf(() => project.up("add-worker")));
    return { hosts, create, state, addWorker };
}

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command } from "commander";
import { ensurePulumi } from "../../lab/artifacts/bundle";
import { ensureCompiled } from "../../lab/cluster/compiled";
import { projectDirectory } from "../../lab/cluster/pulumi";
import { installEngine } from "../../lab/engine/install";
import { Progress } from "../../lab/progress";
import { table } from "../table";
import { application } from "./applications";
import { Project } from "./up/project";
import { usageOf } from "./up/usage";

const APPLICATIONS = [100, 1000];
const PACK = ["--policy-pack", join(projectDirectory, "dist/policies"), "--policy-pack-config", "advisory.json"];

/** The kubeconfig is unknown, as in the first preview of a stack that also creates its cluster. */
const PROGRAM = `
const k8s = require("@pulumi/kubernetes");
const pulumi = require("@pulumi/pulumi");
const provider = new k8s.Provider("cluster", { kubeconfig: pulumi.output(pulumi.unknown) });
for (const object of require("./objects.json")) {
    const [version, group = "core"] = object.apiVersion.split("/").reverse();
    new k8s[group.split(".")[0]][version][object.kind](object.metadata.name, object, { provider });
}
`;

/** Adds `pack`, which compares the cost of a preview with the policy pack at two sizes. */
export function addPackCommand(program: Command): void {
    program
        .command("pack")
        .description("compare pulumi preview of 500 and 5,000 objects, with and without the policy pack")
        .action(bench);
}

async function bench(): Promise<void> {
    const progress = new Progress();
    await ensureCompiled(progress);
    const pulumiBinary = await ensurePulumi(progress);
    const directory = await mkdtemp(join(tmpdir(), "quorate-scale-"));
    try {
        const engine = await installEngine({ pulumiBinary, directory: join(directory, "engine") });
        const project = await Project.create(join(directory, "project"), engine);
        await project.write("index.js", PROGRAM);
        await project.write("advisory.json", JSON.stringify({ all: "advisory" }));
        const costs: number[][] = [];
        for (const length of APPLICATIONS) {
            const objects = Array.from({ length }, (_, index) => application(`app${index}`)).flat();
            await project.write("objects.json", JSON.stringify(objects));
            const { cpuSeconds: alone } = await usageOf(() => project.preview([]));
            const { cpuSeconds: checked } = await usageOf(() => project.preview(PACK));
            costs.push([objects.length, alone, checked, checked - alone]);
        }
        const [small = [], large = []] = costs;
        const rows = [...costs, large.map((value, index) => value / (small[index] ?? 1))];
        const heading = ["objects", "CPU s without the pack", "with it", "difference"];
        const cells = rows.map((row, index) => row.map((value) => `${+value.toFixed(1)}${index > 1 ? " x" : ""}`));
        process.stdout.write(`${table(heading, cells)}\n`);
    } finally {
        await rm(directory, { recursive: true });
    }
}

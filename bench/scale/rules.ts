import { checkWorkloads } from "../../policies/checkWorkloads";
import { table } from "../table";
import { application, budget, deployment } from "./applications";

const ROUNDS = 3;
const FACTOR = 10;

/** The smaller number of units, and the objects of each unit. */
const SHAPES: Readonly<Record<string, readonly [units: number, unit: (name: string) => object[]]>> = {
    "applications in one namespace": [100, (name) => application(name)],
    "one application in each namespace": [100, (name) => application("web", name)],
    "PDBs, each for its own Deployment": [2000, (app) => [deployment(app), budget(app, { matchLabels: { app } })]],
    "PDBs, each for all Deployments": [2000, (app) => [deployment(app), budget(app, {})]],
};

/** The mean CPU time of an evaluation, in milliseconds. */
function cost(objects: readonly object[], times: number): number {
    const before = process.cpuUsage();
    for (let done = 0; done < times; done++) checkWorkloads(objects);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000 / times;
}

/** Measures the workload rules at two sizes. The smaller one runs more often, so that both pay for their garbage. */
function main(): void {
    const rows = Object.entries(SHAPES).map(([shape, [units, unit]]) => {
        const objectsOf = (length: number): object[] => Array.from({ length }, (_, i) => unit(`app${i}`)).flat();
        const [few, many] = [objectsOf(units), objectsOf(units * FACTOR)];
        const rounds = Array.from({ length: ROUNDS }, () => ({ small: cost(few, FACTOR), large: cost(many, 1) }));
        const small = Math.min(...rounds.map((round) => round.small));
        const large = Math.min(...rounds.map((round) => round.large));
        return [shape, `${few.length}, ${many.length}`, small.toFixed(0), large.toFixed(0), (large / small).toFixed(1)];
    });
    process.stdout.write(`${table(["", "objects", "ms", `ms at ${FACTOR} x`, "ratio"], rows)}\n`);
}

main();

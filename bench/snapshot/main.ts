import { writeFile } from "node:fs/promises";
import { Command, InvalidArgumentError } from "commander";
import { circumstances } from "../circumstances";
import { roundCount, runComparison } from "../command";
import { BenchMember } from "./benchMember";
import { measure, type SizeMeasurement } from "./measure";
import { renderReport } from "./report";

interface Options {
    readonly sizes: readonly number[];
    readonly rounds: number;
    readonly json?: string;
}

const DESCRIPTION =
    "Measures what it takes to snapshot and restore a real etcd on loopback, by etcd's own tools and by the scripts that control planes have, " +
    "in turns, and how long small requests to it take meanwhile. Needs room for six times the largest database in the folder for temporary files.";

async function bench({ sizes, rounds, json }: Options): Promise<void> {
    const member = await BenchMember.start();
    try {
        const measured: SizeMeasurement[] = [];
        for (const size of sizes) {
            process.stderr.write(`bench: ${size} MiB\n`);
            measured.push(await measure(member, size, rounds));
        }
        if (json !== undefined) await writeFile(json, renderJson(measured));
        process.stdout.write(`${renderReport(measured)}\n`);
    } finally {
        await member.stop();
    }
}

function renderJson(sizes: readonly SizeMeasurement[]): string {
    return `${JSON.stringify({ ...circumstances(), unit: "milliseconds", sizes }, undefined, 4)}\n`;
}

/** Sizes in MiB; the database only grows. @throws InvalidArgumentError */
function sizeList(text: string): readonly number[] {
    const sizes = text.split(",").map(Number);
    const isRising = sizes.every((size, index) => Number.isSafeInteger(size) && size > (sizes[index - 1] ?? 0));
    if (isRising) return sizes;
    throw new InvalidArgumentError("expected whole numbers of MiB, each larger than the one before, as in 10,100.");
}

function main(): Promise<number> {
    const program = new Command("npm run bench:snapshot --").description(DESCRIPTION);
    program
        .option("--sizes <list>", "of the database, in MiB", sizeList, [10, 100, 700])
        .option("--rounds <number>", "how often each is measured", roundCount, 5)
        .option("--json <file>", "also write the results to this file")
        .action(bench);
    return runComparison(program);
}

void main().then((status) => process.exit(status));

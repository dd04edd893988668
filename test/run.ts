import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { type Counts, conclude, sum } from "./runner/counts";
import { type Output, handleInterrupts, mochaFolder, runScript, wasInterrupted } from "./runner/programs";
import { type Step, missingForLab, performAll } from "./runner/steps";

const SELECTIONS = ["unit", "contract", "engine", "lab", "all"] as const;
type Selection = (typeof SELECTIONS)[number];

/** What goes in a lane, in a process of its own. */
interface Part {
    readonly title: string;
    readonly run: (output: Output) => Promise<Counts>;
}

const script = (name: string, title: string): Part => ({ title, run: (output) => runScript(name, title, output) });
const folder = (name: string): Part => ({ title: name, run: (output) => mochaFolder(name, output) });

/** The contract tests take longer than all of the other lane, and most of their time is waiting. */
const LANES: readonly (readonly Part[])[] = [
    [script("typecheck", "type check"), script("lint", "lint and format"), folder("unit"), folder("engine")],
    [folder("contract")],
];

/** The steps of `npm test` for a value of QUORATE_TEST. */
function stepsOf(selection: Selection): readonly Step[] {
    const steps: readonly (Step & { readonly selectedBy: readonly Selection[] })[] = [
        { title: "build", selectedBy: ["contract", "engine", "lab", "all"], run: (title) => runScript("build", title) },
        { title: "types, lint, unit, engine and contract tests", selectedBy: ["all"], run: () => sideBySide(LANES) },
        {
            title: `${selection} tests`,
            selectedBy: ["unit", "engine", "contract"],
            run: () => mochaFolder(selection),
        },
        { title: "lab tests", selectedBy: ["lab", "all"], missing: missingForLab, run: () => mochaFolder("lab") },
    ];
    return steps.filter(({ selectedBy }) => selectedBy.includes(selection));
}

/** Lanes go at the same time, the parts of each one after the other; each part shows its output as a whole when it ends. */
async function sideBySide(lanes: readonly (readonly Part[])[]): Promise<Counts> {
    const held = mkdtempSync(path.join(os.tmpdir(), "quorate-test-"));
    const run = async (part: Part): Promise<Counts> => {
        const output = path.join(held, part.title);
        const file = openSync(output, "w");
        const started = performance.now();
        const counts = await part.run(file);
        const seconds = ((performance.now() - started) / 1000).toFixed(1);
        closeSync(file);
        process.stdout.write(`\n-- ${part.title}: ${seconds} s\n${readFileSync(output, "utf8")}`);
        return counts;
    };
    try {
        const results = lanes.map(async (parts) => {
            const counts: Counts[] = [];
            for (const part of parts) if (!wasInterrupted()) counts.push(await run(part));
            return sum(counts);
        });
        return sum(await Promise.all(results));
    } finally {
        rmSync(held, { recursive: true, force: true });
    }
}

function selected(): Selection {
    const text = process.env["QUORATE_TEST"] ?? "all";
    const selection = SELECTIONS.find((item) => item === text);
    if (selection !== undefined) return selection;
    console.error(`QUORATE_TEST: ${text}; write one of ${SELECTIONS.join(", ")}`);
    return process.exit(2);
}

async function main(): Promise<void> {
    process.exitCode = conclude(await performAll(stepsOf(selected())));
}

handleInterrupts();
void main();

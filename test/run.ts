import { type Counts, conclude, sum } from "./runner/counts";
import { fileByFile, installPrograms, tests } from "./runner/fileByFile";
import { type Job, runJobs } from "./runner/jobs";
import { handleInterrupts, mocha, runScript, testFiles } from "./runner/programs";
import { type Step, missingForLab, performAll } from "./runner/steps";

const QUICK = ["checks", "unit", "contract"] as const;
const SLOW = ["simulation", "integration", "engine"] as const;
const PARTS = [...QUICK, ...SLOW, "lab"] as const;
type Part = (typeof PARTS)[number];

/** In the title of a unit test that is exhaustive: it kills its subject at many points, or tries thousands of inputs. */
const SIMULATION_TAG = "@simulation";

const script = (name: string, title: string): Job => ({ title, run: (output) => runScript(name, title, output) });

/** The tests of host scripts, which run bash, take longest. In several parts, they use the other tests' CPU once those have ended. */
const STEP_PARTS = 3;

/** Two processes at a time: in one, the unit tests would outlast everything else. */
function unitTests(title: string, ...filter: readonly string[]): Promise<Counts> {
    const files = testFiles("test/unit");
    const steps = files.filter((file) => file.startsWith("test/unit/steps/"));
    const parts = Array.from({ length: STEP_PARTS }, (_, part): [string, string[]] => [
        `${title}, steps ${part + 1}`,
        steps.filter((_, index) => index % STEP_PARTS === part),
    ]);
    const jobs = [[title, files.filter((file) => !steps.includes(file))] as const, ...parts]
        .filter(([, group]) => group.length > 0)
        .map(([name, group]) => tests(name, ["--fgrep", SIMULATION_TAG, ...filter, ...group]));
    return runJobs(jobs, 2);
}

/** The parts of one step run concurrently. */
const RUN: Readonly<Record<Part, (selected: ReadonlySet<Part>) => Promise<Counts>>> = {
    checks: () => runJobs([script("typecheck", "type check"), script("lint", "lint and format")], 2),
    unit: async (selected) => {
        // Unit tests try every login shell that is installed, and the contract tests install zsh and fish.
        if (selected.has("contract")) await installPrograms("contract");
        return unitTests("unit", "--invert");
    },
    contract: () => fileByFile("contract"),
    simulation: () => unitTests("simulation"),
    integration: () => fileByFile("integration"),
    engine: () => runJobs([tests("engine", testFiles("test/engine"))], 1),
    lab: () => mocha("lab", testFiles("test/lab")),
};

function stepsOf(parts: ReadonlySet<Part>): readonly Step[] {
    const step = (candidates: readonly Part[], more: Partial<Step> = {}): Step[] => {
        const chosen = candidates.filter((part) => parts.has(part));
        const run = async (): Promise<Counts> => sum(await Promise.all(chosen.map((part) => RUN[part](parts))));
        return chosen.length === 0 ? [] : [{ title: chosen.join(", "), run, ...more }];
    };
    return [
        ...step(["contract", "integration", "engine", "lab"], {
            title: "build",
            run: (title) => runScript("build", title),
        }),
        ...step(QUICK),
        ...step(SLOW),
        ...step(["lab"], { missing: missingForLab, isRequired: true }),
    ];
}

/** The parts that QUORATE_TEST names, separated by commas. Exits with 2 at an unknown one. */
function selected(): ReadonlySet<Part> {
    const text = process.env["QUORATE_TEST"] || QUICK.join(",");
    const words = text.split(",").flatMap((word) => (word.trim() === "all" ? PARTS : [word.trim()]));
    const parts = words.flatMap((word) => PARTS.filter((part) => part === word));
    if (parts.length === words.length) return new Set(parts);
    console.error(`QUORATE_TEST: ${text}; write one or more of ${PARTS.join(", ")}, all`);
    return process.exit(2);
}

async function main(): Promise<void> {
    process.exitCode = conclude(await performAll(stepsOf(selected())));
}

handleInterrupts();
void main();

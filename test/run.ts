import { conclude } from "./runner/counts";
import { runJobs } from "./runner/jobs";
import { jobsOf, type Part, PARTS, QUICK, SLOW } from "./runner/parts";
import { handleInterrupts, mocha, runProgram, runScript, testFiles } from "./runner/programs";
import { type Step, missingForLab, performAll } from "./runner/steps";

/** For each directory of `test`, the parts that need what its `installPrograms.ts` installs. `npm test` installs nothing. */
const PROGRAMS: Readonly<Record<string, readonly Part[]>> = {
    unit: ["slow", "simulation", "contract"],
    contract: ["contract"],
    integration: ["integration"],
};

function stepsOf(parts: ReadonlySet<Part>): readonly Step[] {
    const isRequired = Boolean(process.env["QUORATE_FORBID_SKIPS"]);
    const step = (candidates: readonly Part[], more: Partial<Step> = {}): Step[] => {
        const chosen = candidates.filter((part) => parts.has(part));
        if (chosen.length === 0) return [];
        return [{ title: chosen.join(", "), run: () => runJobs(jobsOf(chosen)), isRequired, ...more }];
    };
    return [
        ...step(QUICK),
        ...step(["contract", "integration", "engine", "lab"], {
            title: "build",
            run: (title) => runScript("build", title),
        }),
        ...Object.entries(PROGRAMS).flatMap(([directory, users]) =>
            step(users, {
                title: `programs for ${directory} tests`,
                run: (title) => runProgram(title, `test/${directory}/installPrograms.ts`),
            }),
        ),
        ...step(SLOW),
        // Alone: on a busy machine, the lab would fail requests.
        ...step(["lab"], { run: () => mocha("lab", testFiles("test/lab")), missing: missingForLab, isRequired: true }),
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

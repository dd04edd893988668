import type { Counts } from "./counts";
import type { Job } from "./jobs";
import { mocha, runScript, testFiles } from "./programs";
import { missingProgram } from "./requirements";

/** What `npm test` runs. */
export const QUICK = ["checks", "unit"] as const;
/** What `npm run test:lab` runs before the lab. */
export const SLOW = ["slow", "simulation", "contract", "integration", "engine"] as const;
/** What `QUORATE_TEST` can select. */
export const PARTS = [...QUICK, ...SLOW, "lab"] as const;
export type Part = (typeof PARTS)[number];

/** Patterns for a unit test's full title. Each title matches exactly one. */
const TITLES: Partial<Record<Part, string>> = {
    unit: "^(?![^]*@(slow|simulation))",
    slow: "^(?![^]*@simulation)[^]*@slow",
    simulation: "@simulation",
};

/** These tests never wait for I/O, and share a process because Pulumi's SDK takes seconds to load. */
const PULUMI_MOCKS = /^test\/contract\/(components|policies)\//;

/** Contract test files share processes, because most of them load much of the CLI, which takes a second. */
const CONTRACT_PROCESSES = 12;

/** The jobs of these parts, except the lab. Long jobs come first, so that no core is idle at the end. */
export function jobsOf(parts: readonly Part[]): Job[] {
    const filesOf = (part: Part): string[] => (parts.includes(part) ? testFiles(`test/${part}`) : []);
    const mocked = filesOf("contract").filter((file) => PULUMI_MOCKS.test(file));
    const contract = filesOf("contract").filter((file) => !mocked.includes(file));
    const waiting = [
        ...tests("engine", filesOf("engine")),
        ...split("contract", contract, CONTRACT_PROCESSES),
        ...filesOf("integration").flatMap((file) => tests(file, [file])),
    ];
    return [
        ...(parts.includes("checks") ? CHECKS : []),
        ...unitTests(parts.filter((part) => part in TITLES)),
        ...tests("components and policies", mocked),
        ...waiting.map((job) => ({ ...job, mostlyWaits: true })),
    ];
}

function script(name: string, title: string, program?: string): Job {
    const run: Job["run"] = async (output): Promise<Counts> => {
        const reason = program === undefined ? undefined : missingProgram(program);
        if (reason === undefined) return runScript(name, title, output);
        return { passed: 0, failed: [], skipped: [`${title} (${reason})`] };
    };
    return { title, run };
}

const CHECKS = [
    script("lint:code", "ESLint"),
    script("typecheck", "type check"),
    script("lint:format", "formatting"),
    script("lint:shell", "shellcheck", "shellcheck"),
];

/** One job for these files, or none if there is no file. */
function tests(title: string, files: readonly string[], ...options: readonly string[]): Job[] {
    return files.length === 0 ? [] : [{ title, run: (output) => mocha(title, [...options, ...files], output) }];
}

/** Distributes the files over at most `count` jobs. */
function split(title: string, files: readonly string[], count: number, ...options: readonly string[]): Job[] {
    const groups = Array.from({ length: count }, (_, group) => files.filter((_, index) => index % count === group));
    return groups.flatMap((group, index) => tests(`${title} ${index + 1}`, group, ...options));
}

/** The tests of host scripts get separate processes: they start bash thousands of times, and a small process forks faster. */
function unitTests(parts: readonly Part[]): Job[] {
    if (parts.length === 0) return [];
    const grep = ["--grep", parts.map((part) => TITLES[part]).join("|")];
    const files = testFiles("test/unit");
    const steps = files.filter((file) => file.startsWith("test/unit/steps/"));
    const others = files.filter((file) => !steps.includes(file));
    const title = parts.join(" and ");
    return [
        ...split(title, others, 2, ...grep),
        ...split(`${title}, steps`, steps, parts.includes("unit") ? 3 : 6, ...grep),
    ];
}

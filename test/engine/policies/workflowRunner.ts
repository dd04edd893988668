import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { Progress } from "../../../lab/progress";
import type { pulumiProject } from "../support/pulumiProject";

const root = path.resolve(__dirname, "../../..");

type Project = ReturnType<ReturnType<typeof pulumiProject>>;

interface Step {
    readonly run?: string;
    readonly if?: string;
    readonly env?: Record<string, string>;
}

const CONDA = {
    yq: ["4.53.2", "go-yq-4.53.2-h280c20c_0", "302739db1489198c5733df19a666086913f1d92d3d03ff14fee305424c016f51"],
    actionlint: [
        "1.7.12",
        "actionlint-1.7.12-h8bc977c_0",
        "1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209",
    ],
} as const;

/** The path of conda-forge's build of a program, for amd64. */
export async function condaProgram(name: keyof typeof CONDA): Promise<string> {
    const [version, file, sha256] = CONDA[name];
    const url = `https://conda.anaconda.org/conda-forge/linux-64/${file}.conda`;
    const release = { files: [{ url, sha256, members: [`bin/${name}`] }] };
    return path.join(await ensureArtifact({ name, version, programs: [name], release }, new Progress()), name);
}

/** Gives the project the `node_modules` that `npm ci` would, with this checkout as quorate. */
export function installQuorate({ program }: Project): void {
    const modules = path.join(program, "node_modules");
    rmSync(modules);
    mkdirSync(modules);
    for (const name of readdirSync(path.join(root, "node_modules")).filter((each) => each !== "quorate")) {
        symlinkSync(path.join(root, "node_modules", name), path.join(modules, name));
    }
    symlinkSync(root, path.join(modules, "quorate"));
}

/**
 * Runs the scripts of an example workflow as a runner would, except `npm ci`. `gh` only saves the comment.
 * @param variables replace the job's own, as a user would
 */
export async function runWorkflow(project: Project, file: string, variables: Record<string, string>) {
    const { jobs } = parse(readFileSync(path.join(root, "examples/policies", file), "utf8")) as {
        jobs: Record<string, { env: Record<string, string>; steps: Step[] }>;
    };
    const [job] = Object.values(jobs);
    assert.ok(job);
    const temp = mkdtempSync(path.join(project.directory, "runner-"));
    const shown = path.join(temp, "shown.md");
    const contexts: Record<string, string> = {
        "github.workspace": project.program,
        "github.token": "token",
        "github.event.pull_request.number": "7",
        "secrets.PULUMI_BACKEND_URL": `file://${project.backend}?metadata=skip`,
        "secrets.PULUMI_CONFIG_PASSPHRASE": "contract",
    };
    const expanded = (env: object) =>
        JSON.parse(
            JSON.stringify(env).replace(/\$\{\{ (\S+) \}\}/g, (_, name: string) => contexts[name] ?? assert.fail(name)),
        ) as Record<string, string>;
    const programs = `yq() { ${await condaProgram("yq")} "$@"; }; gh() { cp "\${@: -1}" ${shown}; }`;
    let isFailed = false;
    let output = "";
    for (const step of job.steps) {
        if (step.run === undefined || step.run === "npm ci" || (isFailed && step.if === undefined)) continue;
        const result = await project.startProgram("bash", ["-e", "-c", `${programs}\n${step.run}`], {
            ...{ PULUMI_BACKEND_URL: undefined, PULUMI_CONFIG_PASSPHRASE: undefined },
            ...{ RUNNER_TEMP: temp, GITHUB_STEP_SUMMARY: shown },
            ...expanded({ ...job.env, ...variables, ...step.env }),
        }).end;
        isFailed ||= result.code !== 0;
        output += result.output;
    }
    return { isFailed, output, shown: existsSync(shown) ? readFileSync(shown, "utf8") : "" };
}

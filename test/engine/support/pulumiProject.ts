import { ChildProcess, spawn } from "node:child_process";
import { readFileSync, readdirSync, rmSync, statSync, symlinkSync } from "node:fs";
import { mkdir, mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installEngine, pluginProgram } from "../../../lab/engine/install";
import { folderBackend } from "../../../model/stateBackend";
import { pulumiProgram } from "./pulumiProgram";
import { buildSubstitutePlugins } from "./substitutePlugins";

const root = join(__dirname, "../../..");

/** The files of a project whose program is `index.js`. Pulumi then does not load a compiler at each start. */
export const JAVASCRIPT: Readonly<Record<string, string>> = {
    "Pulumi.yaml": "name: contract\nruntime:\n  name: nodejs\n  options:\n    typescript: false\n",
    "package.json": JSON.stringify({ name: "contract", version: "0.0.1", main: "index.js" }),
};

/** The result of a `pulumi` command. */
export interface PulumiResult {
    readonly code: number | null;
    /** Standard output and error together. */
    readonly output: string;
}

/** A Pulumi project with its own state, driven through the real command line. */
class PulumiProject {
    private environment: NodeJS.ProcessEnv = {};

    private constructor(readonly directory: string) {}

    /** Builds the lab's substitute plugins, installs an engine, and creates a project from the given files. */
    static async create(
        pulumi: string,
        files: Readonly<Record<string, string>>,
        variables: NodeJS.ProcessEnv,
        instantCommands: boolean,
    ): Promise<PulumiProject> {
        buildSubstitutePlugins();
        const project = new PulumiProject(await mkdtemp(join(tmpdir(), "quorate-pulumi-")));
        const engine = await installEngine({
            pulumiBinary: pulumi,
            directory: join(project.directory, "engine"),
            instantCommands,
        });
        if (!instantCommands) project.replaceByReal(engine.PULUMI_HOME);
        await mkdir(project.backend);
        project.environment = {
            ...process.env,
            ...engine,
            PULUMI_BACKEND_URL: folderBackend(project.backend),
            PULUMI_CONFIG_PASSPHRASE: "contract",
            SSH_AUTH_SOCK: undefined,
            // A preview with the default provider would send its dry runs to the user's own cluster.
            KUBECONFIG: join(project.directory, "none"),
            ...variables,
        };
        const tsconfig = JSON.parse(readFileSync(join(root, "tsconfig.json"), "utf8").replace(/^\s*\/\/.*$/gm, ""));
        const { compilerOptions } = tsconfig as { compilerOptions: object };
        await project.write({
            "Pulumi.yaml": "name: contract\nruntime: nodejs\n",
            "package.json": JSON.stringify({ name: "contract", version: "0.0.1", main: "index.ts" }),
            "tsconfig.json": JSON.stringify({ compilerOptions: { ...compilerOptions, types: ["node"], rootDir: "/" } }),
            ...files,
        });
        symlinkSync(join(root, "node_modules"), join(project.program, "node_modules"));
        return project;
    }

    /** Replaces the substitute plugins with the real plugins that environment variables name. */
    private replaceByReal(home: string): void {
        const places = {
            QUORATE_COMMAND_PLUGIN: pluginProgram(home, { name: "command", version: "1.2.1" }),
            QUORATE_KUBERNETES_PLUGIN: pluginProgram(home, { name: "kubernetes", version: "4.34.2" }),
            QUORATE_LANGUAGE_HOST: join(this.directory, "engine/bin/pulumi-language-nodejs"),
        };
        for (const [variable, place] of Object.entries(places)) {
            const real = process.env[variable];
            if (real === undefined || real === "") continue;
            rmSync(place);
            symlinkSync(real, place);
        }
    }

    /** The program's directory. */
    get program(): string {
        return join(this.directory, "program");
    }

    /** The state backend's directory. */
    get backend(): string {
        return join(this.directory, "state");
    }

    /** Writes files of the program. */
    async write(files: Readonly<Record<string, string>>): Promise<void> {
        for (const [name, text] of Object.entries(files)) {
            const path = join(this.program, name);
            await mkdir(join(path, ".."), { recursive: true });
            await writeFile(path, text);
        }
    }

    /** Starts `pulumi` and collects its output. */
    start(...args: string[]): { child: ChildProcess; end: Promise<PulumiResult>; soFar: () => string } {
        return this.startProgram("pulumi", ["--non-interactive", "--color", "never", ...args]);
    }

    /** Starts a program in the program's directory, with `pulumi` on its PATH, and collects its output. */
    startProgram(program: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}) {
        const child = spawn(program, args, {
            cwd: this.program,
            env: { ...this.environment, ...variables },
            stdio: ["ignore", "pipe", "pipe"],
        });
        let output = "";
        child.stdout.on("data", (piece: Buffer) => (output += piece.toString()));
        child.stderr.on("data", (piece: Buffer) => (output += piece.toString()));
        const end = new Promise<PulumiResult>((resolve) => child.once("close", (code) => resolve({ code, output })));
        return { child, end, soFar: () => output };
    }

    /** Runs `pulumi` until it exits. */
    run(...args: string[]): Promise<PulumiResult> {
        return this.start(...args).end;
    }

    /** Runs `pulumi`. @throws with its whole output if it fails */
    async succeed(...args: string[]): Promise<string> {
        const { code, output } = await this.run(...args);
        if (code !== 0) throw new Error(`pulumi ${args.join(" ")} ended with ${code}:\n${output}`);
        return output;
    }

    /** The path of every file of the state backend, with checkpoints, history and backups. */
    stateFiles(): string[] {
        const files = readdirSync(this.backend, { recursive: true }) as string[];
        return files.map((name) => join(this.backend, name)).filter((path) => statSync(path).isFile());
    }

    /** The contents of all state files. */
    stateText(): string {
        return this.stateFiles()
            .map((path) => readFileSync(path, "utf8"))
            .join("\n");
    }

    /** The command lines of this project's Pulumi processes that are still running. */
    processes(): string[] {
        return readdirSync("/proc")
            .filter((name) => /^\d+$/.test(name))
            .map((pid) => {
                try {
                    const environment = readFileSync(`/proc/${pid}/environ`, "utf8");
                    return environment.includes(this.directory) ? readFileSync(`/proc/${pid}/cmdline`, "utf8") : "";
                } catch {
                    return "";
                }
            })
            .filter((line) => line !== "");
    }

    remove(): void {
        rmSync(this.directory, { recursive: true, force: true });
    }
}

/**
 * Creates one project for all tests of a suite, with a stack `dev` and optional environment variables for `pulumi`.
 * Skips the tests if `pulumi` is not available.
 * @param instantCommands no command runs, and each responds at once
 */
export function pulumiProject(
    files: Readonly<Record<string, string>>,
    variables: NodeJS.ProcessEnv = {},
    instantCommands = false,
): () => PulumiProject {
    let project: PulumiProject | undefined;
    before(async function () {
        this.timeout(0);
        const pulumi = await pulumiProgram();
        if ("missing" in pulumi) {
            console.log(`    skipped: ${pulumi.missing}`);
            return this.skip();
        }
        project = await PulumiProject.create(pulumi.path, files, variables, instantCommands);
        await project.succeed("stack", "init", "dev");
    });
    after(() => project?.remove());
    return () => {
        if (project === undefined) throw new Error("no project outside of a test");
        return project;
    };
}

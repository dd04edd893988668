import { copyFile, mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { projectDirectory } from "../../../lab/cluster/pulumi";
import type { EngineEnvironment } from "../../../lab/engine/install";
import { LabError } from "../../../lab/errors";
import { finish } from "../../../lab/process";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { folderBackend } from "../../../model/stateBackend";
import { testKey } from "../../../test/fakes/sshServer";

const STACK = "scale";

/** A project like the one that `quorate init` creates, with one stack and its own file backend. */
export class Project {
    private constructor(
        private readonly directory: string,
        private readonly engine: EngineEnvironment,
    ) {}

    /** Creates the project in a new directory, with this checkout as the installed package. */
    static async create(directory: string, engine: EngineEnvironment): Promise<Project> {
        await mkdir(join(directory, "node_modules"), { recursive: true });
        await mkdir(join(directory, "state"));
        await symlink(projectDirectory, join(directory, "node_modules/quorate"));
        await symlink(join(projectDirectory, "node_modules/@pulumi"), join(directory, "node_modules/@pulumi"));
        await copyFile(join(projectDirectory, "Pulumi.yaml"), join(directory, "Pulumi.yaml"));
        await writeFile(join(directory, "package.json"), JSON.stringify({ name: STACK, main: "index.js" }));
        await writeFile(join(directory, "index.js"), 'module.exports = require("quorate/stacks");\n');
        const project = new Project(directory, engine);
        await project.pulumi(["stack", "init", STACK]);
        await project.pulumi(["config", "set", "--secret", "quorate:sshPrivateKey"], testKey().privateKey);
        return project;
    }

    /** Sets `quorate:cluster`. */
    async configure(cluster: ClusterConfigInput): Promise<void> {
        const file = join(this.directory, `Pulumi.${STACK}.yaml`);
        const stack = parse(await readFile(file, "utf8")) as { config: object };
        await writeFile(file, stringify({ ...stack, config: { ...stack.config, "quorate:cluster": cluster } }));
    }

    /** Runs `pulumi up` with its preview, and writes its output to `NAME.log`. @throws LabError if it fails */
    async up(name: string): Promise<void> {
        await writeFile(join(this.directory, `${name}.log`), await this.pulumi(["up", "--yes"]));
    }

    /** Writes a file of the project. */
    write(name: string, text: string): Promise<void> {
        return writeFile(join(this.directory, name), text);
    }

    /** Runs `pulumi preview`. @throws LabError if it fails */
    async preview(options: readonly string[]): Promise<void> {
        await this.pulumi(["preview", ...options]);
    }

    /** The text of the stack's checkpoint file. */
    checkpoint(): Promise<string> {
        return readFile(join(this.directory, "state/.pulumi/stacks/quorate", `${STACK}.json`), "utf8");
    }

    private async pulumi(args: readonly string[], input = ""): Promise<string> {
        const env = {
            ...this.engine,
            PULUMI_BACKEND_URL: folderBackend(join(this.directory, "state")),
            PULUMI_CONFIG_PASSPHRASE: STACK,
            PULUMI_SKIP_CHECKPOINTS: undefined,
            PULUMI_STACK: undefined,
            SSH_AUTH_SOCK: undefined,
        };
        const options = { cwd: this.directory, env, input };
        const { status, stdout, stderr } = await finish("pulumi", [...args, "--non-interactive"], options);
        if (status === 0) return stdout;
        const tail = `${stdout}${stderr}`.trimEnd().split("\n").slice(-40).join("\n");
        throw new LabError(`pulumi ${args.join(" ")} exited with status ${status}:\n${tail}`);
    }
}

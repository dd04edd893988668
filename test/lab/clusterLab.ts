import assert from "node:assert/strict";
import { type ChildProcess } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Context } from "mocha";
import { parse, stringify } from "yaml";
import { stackConfigFile, stackName, workloadsStackName } from "../../lab/cluster/pulumi";
import { downloadVariant } from "../../lab/kubeadm/variants";
import { machineFacts, machineFindings } from "../../lab/machine";
import type { Finished } from "../../lab/process";
import { type Profile, profiles } from "../../lab/profiles";
import { Progress } from "../../lab/progress";
import { statePath } from "../../lab/settings";
import { type Wait, until } from "../../lab/wait";
import type { ClusterConfigInput } from "../../model/clusterConfig";
import type { WorkloadsConfigInput } from "../../model/workloadsConfig";
import { HostsLab, LAB } from "./hostsLab";

/** A lab with its cluster, operated as a user would: with `npm run lab`, `pulumi`, `kubectl` and `quorate`. */
export class ClusterLab extends HostsLab {
    private environment: Record<string, string> = {};

    /** Creates the cluster, unless it exists. */
    async up(...options: readonly string[]): Promise<Finished> {
        const result = await this.lab("up", ...options);
        await this.readEnvironment();
        return result;
    }

    /** The variables that `npm run lab -- env` prints; read again after each `up`. */
    async readEnvironment(): Promise<void> {
        const shown = await this.inNamespace(["sh", "-c", 'eval "$("$@" env)"; env -0', "sh", ...LAB]);
        const pairs = shown.stdout.split("\0").filter((line) => /^(PATH|PULUMI_\w+|KUBECONFIG)=/.test(line));
        this.environment = Object.fromEntries(
            pairs.map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
        );
    }

    /** Like `npm run lab -- ssh`, without its start-up time for each command. */
    override async on(host: string, command: string): Promise<string> {
        const result = await this.login("root", host, command);
        if (result.status !== 0) throw new Error(`${command} on ${host}: status ${result.status}: ${result.stderr}`);
        return result.stdout.trim();
    }

    /** Runs a local program, as in a shell after `eval "$(npm run lab -- env)"`. */
    program(...args: readonly string[]): Promise<Finished> {
        return this.inNamespace(["env", ...this.assignments(), ...args]);
    }

    pulumi(...args: readonly string[]): Promise<Finished> {
        return this.program(...pulumiWords(this.stack, args));
    }

    /** Runs `pulumi` on the workloads stack. */
    pulumiWorkloads(...args: readonly string[]): Promise<Finished> {
        return this.program(...pulumiWords(workloadsStackName(this.state), args));
    }

    kubectl(...args: readonly string[]): Promise<Finished> {
        return this.program("kubectl", "--request-timeout=5s", ...args);
    }

    quorate(...args: readonly string[]): Promise<Finished> {
        return this.program(...this.quorateArguments(args));
    }

    /** Starts `quorate` in the background. */
    startQuorate(...args: readonly string[]): ChildProcess {
        return this.startProgram(...this.quorateArguments(args));
    }

    /** Like `program`, but in the background. */
    startProgram(...args: readonly string[]): ChildProcess {
        return this.startInNamespace(["env", ...this.assignments(), ...args]);
    }

    /** Saves the stack outputs for `quorate`, and the kubeconfig for `kubectl`. */
    async saveOutputs(): Promise<void> {
        const { stdout } = await this.pulumi("stack", "output", "--json", "--show-secrets");
        writeFileSync(this.outputs, stdout, { mode: 0o600 });
        const { kubeconfig } = JSON.parse(stdout) as { kubeconfig?: string };
        if (kubeconfig !== undefined) writeFileSync(this.kubeconfig, kubeconfig, { mode: 0o600 });
        this.environment["KUBECONFIG"] = this.kubeconfig;
    }

    /** The administrator's credentials. */
    get kubeconfig(): string {
        return path.join(this.state, "kubeconfig");
    }

    /** The command line of `pulumi up` for the cluster's stack. */
    get upWords(): string[] {
        return pulumiWords(this.stack, ["up", "--yes", "--skip-preview"]);
    }

    /** Starts `pulumi up` in the background, so that a test can interrupt it. */
    startUp(): ChildProcess {
        return this.startProgram(...this.upWords);
    }

    /** Edits the cluster's configuration in the stack file. */
    configure(edit: (cluster: ClusterConfigInput) => ClusterConfigInput): void {
        editStackFile(this.stackFile(this.stack), "quorate:cluster", edit);
    }

    /** Edits the configuration of the workloads stack. */
    configureWorkloads(edit: (workloads: WorkloadsConfigInput) => WorkloadsConfigInput): void {
        editStackFile(this.stackFile(workloadsStackName(this.state)), "quorate:workloads", edit);
    }

    /** A stack's configuration in the checkout that operates the lab. */
    stackFile(stack: string): string {
        return path.join(this.checkout, path.basename(stackConfigFile(stack)));
    }

    get stack(): string {
        return stackName(this.state);
    }

    /** Where `quorate` keeps the runs of this lab's cluster. */
    get runs(): string {
        return path.join(this.state, "runs/quorate/lab/runs");
    }

    private get outputs(): string {
        return path.join(this.state, "outputs.json");
    }

    protected quorateArguments(args: readonly string[]): string[] {
        const outputs = ["--outputs", this.outputs, "--identity", path.join(this.state, "keys/id_ed25519")];
        return ["node", "dist/maintenance/cli/main.js", ...args, ...outputs];
    }

    /** The arguments of `env` for {@link program}. */
    assignments(): string[] {
        const runs = { XDG_STATE_HOME: path.join(this.state, "runs"), XDG_DATA_HOME: path.resolve(this.state, "data") };
        return Object.entries({ ...this.environment, ...runs }).map(([name, value]) => `${name}=${value}`);
    }
}

function editStackFile<T>(file: string, key: string, edit: (value: T) => T): void {
    const content = parse(readFileSync(file, "utf8")) as { config: Record<string, unknown> };
    content.config[key] = edit(content.config[key] as T);
    writeFileSync(file, stringify(content, { lineWidth: 0 }));
}

/** The command line of `pulumi` for a stack. */
export function pulumiWords(stack: string, args: readonly string[]): string[] {
    return ["pulumi", ...args, "--stack", stack, "--non-interactive"];
}

/** The first use of a lab builds all binaries and images for its hosts. */
export const COLD_BUILD_MS = 80 * 60_000;

/**
 * Call this in a `before` that starts a lab. It allows time for a first build, and skips the tests if no lab can run.
 */
export async function orSkip(context: Context): Promise<void> {
    context.timeout(COLD_BUILD_MS);
    const refusal = machineFindings(await machineFacts()).find(({ kind }) => kind === "refused");
    if (refusal === undefined) return;
    console.log(`    skipped: ${refusal.text}`);
    context.skip();
}

/** Creates the cluster with `npm run lab`. */
export async function createCluster(lab: ClusterLab, ...options: readonly string[]): Promise<void> {
    // The lab's network namespace cannot download anything.
    const byName = new Map<string | undefined, Profile>(Object.entries(profiles));
    const variant = byName.get(options[options.indexOf("--profile") + 1])?.variant;
    if (variant !== undefined) await downloadVariant(variant, new Progress());
    const { status, stdout, stderr } = await lab.up(...options);
    assert.equal(status, 0, stderr + stdout);
}

/**
 * Creates the lab's cluster before a suite's tests, and removes it afterwards. With `QUORATE_TEST_LAB=existing`, uses
 * the running lab.
 */
export function suiteCluster(...options: readonly string[]): ClusterLab {
    const lab = new ClusterLab(process.env["QUORATE_TEST_LAB"] === "existing");
    before(async function () {
        await orSkip(this);
        await lab.start();
        if (lab.isExisting) return lab.readEnvironment();
        await createCluster(lab, ...options);
    });
    after(async () => lab.stop());
    return lab;
}

/** Defines the suite for one profile. With `QUORATE_TEST_LAB=existing`, only the running lab's profile gets a suite. */
export function describeProfile(profile: string, timeoutMs: number, cases: () => void): void {
    const running = existsSync(statePath("profile")) ? readFileSync(statePath("profile"), "utf8") : "default";
    if (process.env["QUORATE_TEST_LAB"] === "existing" && running !== profile) return;
    describe(`profile ${profile}`, function () {
        this.timeout(timeoutMs);
        cases();
    });
}

/** Waits for a command to succeed and print something that matches. */
export function untilPrinted(
    what: string,
    deadlineMs: number,
    observe: () => Promise<Finished>,
    pattern: RegExp,
): Promise<Finished> {
    const wait: Wait<Finished> = {
        what,
        deadlineMs,
        intervalMs: 500,
        observe,
        satisfied: ({ status, stdout }) => status === 0 && pattern.test(stdout),
        describe: ({ status, stdout, stderr }) => `status ${status}: ${stdout}${stderr}`,
    };
    return until(wait);
}

import assert from "node:assert/strict";
import { readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { ensureCompiled } from "../../../lab/cluster/compiled";
import { labClusterConfig } from "../../../lab/cluster/stackConfig";
import { machineFacts } from "../../../lab/machine";
import { prepareLab } from "../../../lab/prepare";
import type { Finished } from "../../../lab/process";
import { Progress } from "../../../lab/progress";
import { TYPESCRIPT } from "../../runner/typescript";
import { ClusterLab } from "../clusterLab";
import { type Plan, planFile } from "./plan";

const ENSURE_KEYS = "require('./lab/hosts/keys').ensureKeys()";

/** A resource in the stack's state. */
export interface StateResource {
    readonly urn: string;
    /** Set if the program only reads it. */
    readonly external?: boolean;
}

/** A lab whose hosts and cluster are created by the Pulumi program in this directory. */
export class MachinesLab extends ClusterLab {
    /** Creates the lab's keys and an empty stack, but no host. */
    async initialize(hosts: Plan["hosts"]): Promise<void> {
        await ensureCompiled(new Progress());
        await this.readEnvironment();
        succeeded(await this.inNamespace(["node", ...TYPESCRIPT, "--eval", ENSURE_KEYS]));
        const plan: Plan = { settings: await settings(), hosts };
        writeFileSync(planFile(this.state), JSON.stringify(plan));
        succeeded(await this.pulumi("stack", "init"));
    }

    override async stop(): Promise<void> {
        rmSync(path.join(__dirname, `Pulumi.${this.stack}.yaml`), { force: true });
        await super.stop();
    }

    override pulumi(...args: readonly string[]): Promise<Finished> {
        return super.pulumi(...args, "--cwd", __dirname);
    }

    /** Reads the stack instead of a file of outputs. */
    protected override quorateArguments(args: readonly string[]): string[] {
        const stack = ["--stack", this.stack, "--cwd", __dirname];
        const identity = ["--identity", path.join(this.state, "keys/id_ed25519")];
        return ["node", "dist/maintenance/cli/main.js", ...args, ...stack, ...identity];
    }

    /** Edits the program's hosts. */
    planHosts(edit: (hosts: Plan["hosts"]) => Plan["hosts"]): void {
        const plan = JSON.parse(readFileSync(planFile(this.state), "utf8")) as Plan;
        writeFileSync(planFile(this.state), JSON.stringify({ ...plan, hosts: edit(plan.hosts) }));
    }

    /** One `pulumi up`, with its preview. */
    async deploy(): Promise<void> {
        succeeded(await this.pulumi("up", "--yes"));
        await this.saveOutputs();
    }

    async resources(): Promise<readonly StateResource[]> {
        const exported = succeeded(await this.pulumi("stack", "export"));
        return (JSON.parse(exported) as { deployment: { resources?: StateResource[] } }).deployment.resources ?? [];
    }

    /** Every file of the backend, including history and backups. */
    stateFiles(): string[] {
        return readdirSync(path.join(this.state, "pulumi/.pulumi"), { recursive: true, withFileTypes: true })
            .filter((entry) => entry.isFile())
            .map((entry) => path.join(entry.parentPath, entry.name));
    }

    /** The lab hosts that exist, running or not. */
    machines(): string[] {
        return readdirSync(this.state).includes("hosts") ? readdirSync(path.join(this.state, "hosts")).sort() : [];
    }
}

/** The command's standard output. @throws with all its output if it has failed */
export function succeeded({ status, stdout, stderr }: Finished): string {
    assert.ok(status === 0, `exit code ${status}:\n${stdout}${stderr}`);
    return stdout;
}

/** Load balancers on the control planes, and no ingress frontend, because the program has no ingress controller. */
async function settings(): Promise<Plan["settings"]> {
    const { bundle } = await prepareLab(new Progress());
    const { cgroupVersion } = await machineFacts();
    const { name, hosts, endpoint, ...rest } = labClusterConfig([], bundle.sha256sums, cgroupVersion === 1);
    return { ...rest, endpoint: { ...endpoint, placement: "control-planes", port: 8443, ingress: [] } };
}

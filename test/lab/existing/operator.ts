import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { apiBalancers, type VariantName } from "../../../lab/kubeadm/variants";
import type { Finished } from "../../../lab/process";
import { profiles } from "../../../lab/profiles";
import { type InstalledPackage, installPackage } from "../../contract/support/installedPackage";
import { type ClusterLab, untilPrinted } from "../clusterLab";

const FILE = "cluster.yaml";

/** An operator who has only the installed package, a kubeconfig and an SSH configuration. */
export class Operator {
    private readonly installed: InstalledPackage = installPackage();
    /** OpenSSH ignores HOME, so its configuration is named by a variable. */
    environment: Readonly<Record<string, string>>;

    /** The cluster's hosts. */
    readonly hosts: readonly string[];
    readonly balancers: readonly string[];

    constructor(
        readonly lab: ClusterLab,
        profile: VariantName = "kubeadm",
    ) {
        const { hosts } = profiles[profile];
        this.balancers = apiBalancers(profile, hosts);
        this.hosts = [...this.balancers, ...hosts.filter((host) => !host.startsWith("lb"))];
        const home = this.file("home");
        mkdirSync(path.join(home, ".kube"), { recursive: true });
        copyFileSync(lab.kubeconfig, path.join(home, ".kube/config"));
        this.environment = {
            HOME: home,
            PATH: `${this.file("node_modules/.bin")}:${path.dirname(process.execPath)}:/usr/bin:/bin`,
            QUORATE_SSH_CONFIG: path.join(lab.state, "keys/ssh_config"),
            XDG_STATE_HOME: path.join(lab.state, "runs"),
            npm_config_offline: "true",
        };
    }

    remove(): void {
        this.installed.remove();
    }

    /** The path of a file in the operator's directory. */
    file(name: string): string {
        return path.join(this.installed.folder, name);
    }

    get clusterFile(): string {
        return readFileSync(this.file(FILE), "utf8");
    }

    set clusterFile(text: string) {
        writeFileSync(this.file(FILE), text);
    }

    /** The lab's state directory. */
    get state(): string {
        return this.lab.state;
    }

    /** Where the cluster's runs are. */
    get runs(): string {
        const { name } = parse(this.clusterFile) as { name: string };
        return path.join(this.lab.state, "runs/quorate", name, "runs");
    }

    shell(commands: string): Promise<Finished> {
        return this.lab.inNamespace(this.words("bash", "-ec", commands));
    }

    /** Writes the cluster file, and returns what discovery has reported. */
    async discover(): Promise<string> {
        const words = this.words(
            "node_modules/.bin/quorate",
            "discover",
            ...this.balancers.flatMap((host) => ["--balancer", host]),
        );
        const { status, stdout, stderr } = await this.lab.inNamespace(words);
        assert.equal(status, 0, stderr);
        this.clusterFile = stdout;
        return stderr;
    }

    quorate(...words: readonly string[]): Promise<Finished> {
        return this.lab.inNamespace(this.quorateArguments(words));
    }

    /** Runs a command that must succeed. */
    async succeeds(...words: readonly string[]): Promise<Finished> {
        const result = await this.quorate(...words);
        assert.equal(result.status, 0, result.stderr + result.stdout);
        return result;
    }

    startQuorate(...words: readonly string[]): ChildProcess {
        return this.lab.startProgram(...this.quorateArguments(words));
    }

    async awaitHealthy(): Promise<void> {
        await untilPrinted("a healthy cluster", 300_000, () => this.quorate("status"), /./);
    }

    private quorateArguments(words: readonly string[]): string[] {
        return this.words("node_modules/.bin/quorate", ...words, "--cluster", FILE);
    }

    private words(...command: readonly string[]): string[] {
        const variables = Object.entries(this.environment).map(([name, value]) => `${name}=${value}`);
        return ["env", "-i", "-C", this.installed.folder, ...variables, ...command];
    }
}

import { type ChildProcess, spawn } from "node:child_process";
import { rmSync } from "node:fs";
import path from "node:path";
import { projectDirectory } from "../../lab/cluster/pulumi";
import { takeCpuShare } from "../../lab/hosts/cpuShares";
import { sshAddress } from "../../lab/hosts/traits";
import { importImage } from "../../lab/hosts/upload";
import { prepareLab } from "../../lab/prepare";
import { type Finished, finish, run, type RunOptions } from "../../lab/process";
import { Progress } from "../../lab/progress";
import { stateDirectory } from "../../lab/settings";
import { findHost } from "../../lab/topology";
import { labNamespace, newLabDirectory } from "../runner/abandonedLabs";
import { TYPESCRIPT } from "../runner/typescript";
import { saveFailedReports } from "./failedReports";

/** `npm run lab` without npm. */
export const LAB: readonly string[] = ["node", ...TYPESCRIPT, "lab/main.ts"];

/** A lab in a separate network namespace, so that it cannot disturb another lab on this machine. */
export class HostsLab {
    private readonly namespace = labNamespace(process.pid);
    private isStarted = false;
    private releaseCpuShare?: () => void;
    /** The option with which nsenter enters the lab's network. */
    private readonly network: string;
    readonly state: string;
    /** The version of quorate that operates the lab: all commands run in this directory. */
    checkout = projectDirectory;

    /** @param isExisting use the machine's running lab instead, and leave it running */
    constructor(readonly isExisting = false) {
        this.network = isExisting ? "--net=/proc/self/ns/net" : `--net=/run/netns/${this.namespace}`;
        this.state = isExisting ? stateDirectory() : path.join(newLabDirectory(), "state");
    }

    async start(): Promise<void> {
        // Downloads and builds first, because the namespace has no route to the outside.
        if (!this.isExisting) await prepareLab(new Progress());
        this.releaseCpuShare = takeCpuShare(this.state);
        if (this.isExisting) return;
        await run("ip", ["netns", "add", this.namespace]);
        this.isStarted = true;
        await run("ip", ["-n", this.namespace, "link", "set", "lo", "up"]);
    }

    async stop(): Promise<void> {
        this.releaseCpuShare?.();
        if (this.isExisting) return;
        try {
            for (const part of ["runs", "probes"]) {
                const copies = saveFailedReports(path.join(this.state, part), path.join(projectDirectory, "out", part));
                for (const copy of copies) console.log(`    saved a report that is over budget: ${copy}`);
            }
        } finally {
            await this.remove();
        }
    }

    private async remove(): Promise<void> {
        if (this.isStarted) {
            const { status, stderr } = await this.lab("down");
            // The directory stays, so that the runner finds the lab.
            if (status !== 0) throw new Error(`npm run lab -- down: status ${status}: ${stderr}`);
            await run("ip", ["netns", "del", this.namespace]);
        }
        rmSync(path.dirname(this.state), { recursive: true, force: true });
    }

    /** Runs `npm run lab -- ARGUMENTS` until it exits. */
    lab(...args: readonly string[]): Promise<Finished> {
        return this.inNamespace([...LAB, ...args]);
    }

    /** Starts `npm run lab -- ARGUMENTS` in the background, with another environment. */
    startLab(args: readonly string[], environment: NodeJS.ProcessEnv = {}): ChildProcess {
        return this.startInNamespace([...LAB, ...args], environment);
    }

    /** Runs a command on a host and returns its output, without the final newline. @throws Error when it fails */
    async on(host: string, command: string): Promise<string> {
        const result = await this.lab("ssh", host, command);
        if (result.status !== 0) throw new Error(`${command} on ${host}: status ${result.status}: ${result.stderr}`);
        return result.stdout.trim();
    }

    /** Installs packages on a host from its local repository. */
    async install(host: string, ...packages: readonly string[]): Promise<void> {
        await this.on(
            host,
            `apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes ${packages.join(" ")}`,
        );
    }

    /** Runs a command over SSH as the given user, optionally through a jump host with the same user name. */
    login(user: string, host: string, command: string, through?: string): Promise<Finished> {
        const destinationOf = (name: string) => `${user}@${sshAddress(findHost(name), this.state)}`;
        const ssh = ["ssh", ...this.sshOptions()];
        const hop = `ProxyCommand=${[...ssh, "-W", "%h:%p", destinationOf(through ?? host)].join(" ")}`;
        return this.inNamespace([...ssh, ...(through === undefined ? [] : ["-o", hop]), destinationOf(host), command]);
    }

    /** Copies a local file to a host. */
    copy(file: string, host: string, target: string): Promise<Finished> {
        return this.inNamespace([
            "scp",
            ...this.sshOptions(),
            file,
            `root@${sshAddress(findHost(host), this.state)}:${target}`,
        ]);
    }

    /** Imports a local image archive into a node's containerd. */
    async importImage(host: string, archive: string): Promise<void> {
        const address = sshAddress(findHost(host), this.state);
        await importImage({ address }, archive, ["nsenter", this.network, "ssh", ...this.sshOptions()]);
    }

    private sshOptions(): string[] {
        const keys = path.join(this.state, "keys");
        const files = ["-F", "none", "-i", path.join(keys, "id_ed25519")];
        return [...files, "-o", `UserKnownHostsFile=${path.join(keys, "known_hosts")}`, "-o", "BatchMode=yes"];
    }

    /** Runs a local command in the lab's network. */
    inNamespace(args: readonly string[], options: RunOptions = {}): Promise<Finished> {
        const environment = { QUORATE_LAB_STATE: this.state };
        return finish("nsenter", [this.network, ...args], {
            ...options,
            env: environment,
            cwd: this.checkout,
        });
    }

    /** A connection to a host's SSH server, watched by a process in the lab's network. */
    watchConnection(address: string): WatchedConnection {
        return new WatchedConnection(this.startInNamespace(["node", "-e", watcher(address)]));
    }

    protected startInNamespace(args: readonly string[], environment: NodeJS.ProcessEnv = {}): ChildProcess {
        const env = { ...process.env, QUORATE_LAB_STATE: this.state, ...environment };
        return spawn("nsenter", [this.network, ...args], { env, cwd: this.checkout });
    }
}

/**
 * The state of one TCP connection: `open` after the server's banner, `closed` once the server has closed or reset it.
 */
export class WatchedConnection {
    seen = "";

    constructor(private readonly child: ChildProcess) {
        child.stdout?.on("data", (data: Buffer) => (this.seen += data.toString()));
    }

    stop(): void {
        this.child.kill("SIGKILL");
    }
}

function watcher(address: string): string {
    return `
const socket = require("node:net").connect(22, ${JSON.stringify(address)});
socket.once("data", () => console.log("open"));
socket.on("error", () => undefined);
socket.on("close", () => console.log("closed"));
`;
}

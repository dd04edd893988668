import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { killAndWait } from "./killAndWait";

/** A real ssh-agent on a private socket, with a user CA. */
export class SshAgent {
    readonly socket: string;
    private readonly child: ChildProcess;
    private readonly root = mkdtempSync(path.join(os.tmpdir(), "quorate-agent-"));

    private constructor() {
        this.socket = path.join(this.root, "socket");
        for (const name of ["ca", "certified"]) this.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", name);
        this.child = spawn("ssh-agent", ["-D", "-a", this.socket], { stdio: ["ignore", "pipe", "ignore"] });
    }

    static async start(): Promise<SshAgent> {
        const agent = new SshAgent();
        // ssh-agent prints its environment variables once it is listening.
        await once(agent.child.stdout!, "data");
        return agent;
    }

    /** The line of `sshd_config` that trusts the CA. */
    get trustedCa(): string {
        this.run("chmod", "a+x", ".");
        this.run("chmod", "a+r", "ca.pub");
        return `TrustedUserCAKeys ${path.join(this.root, "ca.pub")}`;
    }

    /** Loads a certificate and, as `ssh-add` always does, its key, which no server lists in `authorized_keys`. */
    addCertificate(user: string): void {
        this.run("ssh-keygen", "-q", "-s", "ca", "-I", "test", "-n", user, "certified.pub");
        this.run("ssh-add", "certified");
    }

    addKey(privateKey: string): void {
        writeFileSync(path.join(this.root, "plain"), privateKey, { mode: 0o600 });
        this.run("ssh-add", "plain");
    }

    removeAll(): void {
        this.run("ssh-add", "-D");
    }

    async stop(): Promise<void> {
        await killAndWait(this.child);
        rmSync(this.root, { recursive: true, force: true });
    }

    private run(program: string, ...args: string[]): void {
        const env = { ...process.env, SSH_AUTH_SOCK: this.socket };
        execFileSync(program, args, { cwd: this.root, env, stdio: "pipe" });
    }
}

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import os from "node:os";
import path from "node:path";
import { until } from "../../../lab/wait";
import { freePort } from "./freePort";

/** An SFTP server on loopback that accepts one key. */
export class SftpServer {
    private constructor(
        private readonly child: ChildProcess,
        private readonly root: string,
        readonly port: number,
    ) {}

    static async start(): Promise<SftpServer> {
        const root = mkdtempSync(path.join(os.tmpdir(), "quorate-sftp-"));
        mkdirSync(path.join(root, "files"));
        for (const name of ["host", "client"]) {
            execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", path.join(root, name)]);
        }
        const port = await freePort();
        const keys = ["--key", path.join(root, "host"), "--authorized-keys", path.join(root, "client.pub")];
        const serve = ["serve", "sftp", "--addr", `127.0.0.1:${port}`, "--dir-cache-time", "0"];
        const args = [...serve, ...keys, path.join(root, "files")];
        const server = new SftpServer(spawn("rclone", args, { stdio: "ignore" }), root, port);
        await until({
            what: "the SFTP server to listen",
            deadlineMs: 60_000,
            observe: () => listens(port),
            satisfied: (listening) => listening,
            describe: () => `nobody at port ${port}, exit status ${server.child.exitCode}`,
        });
        return server;
    }

    get hostKey(): string {
        return readFileSync(path.join(this.root, "host.pub"), "utf8").split(" ", 2).join(" ");
    }

    get clientKey(): string {
        return readFileSync(path.join(this.root, "client"), "utf8");
    }

    /** The location of one of its directories on this machine. */
    at(directory: string): string {
        return path.join(this.root, "files", directory);
    }

    stop(): void {
        this.child.kill("SIGKILL");
        rmSync(this.root, { recursive: true, force: true });
    }
}

function listens(port: number): Promise<boolean> {
    return new Promise((resolve) => {
        const socket = connect(port, "127.0.0.1")
            .once("connect", () => resolve(true))
            .once("error", () => resolve(false));
        socket.once("connect", () => socket.destroy());
    });
}

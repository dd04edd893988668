import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import type { Artifact } from "../../../lab/artifacts/catalogue";
import { architecture } from "../../../lab/artifacts/versions";
import { Progress } from "../../../lab/progress";
import { until } from "../../../lab/wait";
import { freePort } from "./freePort";
import { killAndWait } from "./killAndWait";

/** The version of a third-party S3 server that stores objects in a directory. */
const VERSION = "1.12.0";
const DIRECTORY = `versitygw_v${VERSION}_Linux_${architecture === "amd64" ? "x86_64" : architecture}`;
const RELEASE = `https://github.com/versity/versitygw/releases/download/v${VERSION}`;
const versitygw: Artifact = {
    name: "versitygw",
    version: VERSION,
    programs: ["versitygw"],
    build: { module: "versitygw", packages: ["github.com/versity/versitygw/cmd/versitygw"] },
    release: {
        files: [
            {
                url: `${RELEASE}/${DIRECTORY}.tar.gz`,
                checksumUrl: `${RELEASE}/checksums.txt`,
                members: [`${DIRECTORY}/versitygw`],
            },
        ],
    },
};

/** The server's binary. Builds it if the cache lacks it. */
export async function ensureS3Server(): Promise<string> {
    return path.join(await ensureArtifact(versitygw, new Progress()), "versitygw");
}

/** A real S3 server on loopback with one bucket, `snapshots`. */
export class S3Server {
    readonly accessKeyId = "snapshots-key";
    readonly secretAccessKey = "snapshots/secret+0123456789";
    private child: ChildProcess | undefined;

    private constructor(
        private readonly program: string,
        private readonly folder: string,
        private readonly port: number,
    ) {}

    static async start(program: string): Promise<S3Server> {
        const directory = mkdtempSync(path.join(os.tmpdir(), "quorate-s3-"));
        const server = new S3Server(program, directory, await freePort());
        mkdirSync(server.bucket);
        await server.run();
        return server;
    }

    get endpoint(): string {
        return `http://127.0.0.1:${this.port}`;
    }

    /** The directory in which its objects are stored as files. */
    get bucket(): string {
        return path.join(this.folder, "snapshots");
    }

    /** Starts the server, or restarts it after `halt`. */
    async run(): Promise<void> {
        const keys = ["--access", this.accessKeyId, "--secret", this.secretAccessKey];
        const child = spawn(this.program, ["--port", `127.0.0.1:${this.port}`, ...keys, "posix", this.folder], {
            stdio: "ignore",
        });
        this.child = child;
        await until({
            what: "the S3 server to respond",
            deadlineMs: 60_000,
            intervalMs: 50,
            observe: () =>
                fetch(this.endpoint).then(
                    ({ status }) => `${status}`,
                    () => "",
                ),
            satisfied: (status) => status !== "",
            describe: () => `no answer at ${this.endpoint}, exit status ${child.exitCode}`,
        });
    }

    halt(): Promise<void> {
        return killAndWait(this.child);
    }

    async stop(): Promise<void> {
        await this.halt();
        rmSync(this.folder, { recursive: true, force: true });
    }
}

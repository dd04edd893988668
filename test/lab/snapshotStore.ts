import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { labNetwork } from "../../lab/topology";
import { ensureS3Server } from "../contract/steps/s3Server";
import { ageKeys } from "../contract/steps/snapshotHost";
import type { ClusterLab } from "./clusterLab";

const STORE = { kind: "s3", name: "offsite", bucket: "snapshots", accessKeyId: "lab" } as const;
const SECRET_KEY = "lab-secret";
const ADDRESS = `${labNetwork.gateway}:7070`;

/** A local S3 server for the snapshots of a lab's cluster. Its data outlives the hosts. */
export class SnapshotStore {
    private server: ChildProcess | undefined;

    constructor(private readonly lab: ClusterLab) {}

    /** The lab's hosts must be up. */
    async start(): Promise<void> {
        const program = await ensureS3Server();
        mkdirSync(this.folder, { recursive: true });
        const access = ["--access", STORE.accessKeyId, "--secret", SECRET_KEY];
        const args = ["--port", ADDRESS, ...access, "posix", path.dirname(this.folder)];
        this.server = this.lab.startProgram(program, ...args);
        this.server.stdout?.resume();
        this.server.stderr?.resume();
    }

    stop(): void {
        this.server?.kill("SIGKILL");
    }

    /** Configures the cluster to upload snapshots here, from the next `pulumi up` on. */
    async configure(): Promise<void> {
        await ensurePrograms(["age"], new Progress());
        const { identity, recipient } = ageKeys();
        writeFileSync(this.keyFile, identity, { mode: 0o600 });
        const store = { ...STORE, endpoint: `http://${ADDRESS}` };
        this.lab.configure((cluster) => ({ ...cluster, snapshots: { recipients: [recipient], stores: [store] } }));
        await this.setSecret();
    }

    /** The store as `quorate init` takes it. */
    get url(): string {
        return `http://${STORE.accessKeyId}@${ADDRESS}/${STORE.bucket}`;
    }

    /** Gives the stack the secret access key. */
    async setSecret(): Promise<void> {
        const secret = ["--secret", "--path", `quorate:snapshotSecrets.stores.${STORE.name}`, SECRET_KEY];
        const { status, stderr } = await this.lab.pulumi("config", "set", ...secret);
        assert.equal(status, 0, `storing the store's secret: ${stderr}`);
    }

    /** Includes the secret key that decrypts the snapshots. */
    get keyFile(): string {
        return path.join(this.lab.state, "snapshots.key");
    }

    /** The local directory of its files. */
    get folder(): string {
        return path.join(this.lab.state, "s3", STORE.bucket);
    }
}

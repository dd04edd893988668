import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { promisify } from "node:util";
import { readManifest } from "../../maintenance/ports/snapshots";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { SNAPSHOT_PROGRAM } from "../../steps/snapshot/snapshotScripts";
import { LabError } from "../../lab/errors";
import { remoteTo } from "../../test/contract/maintenance/remoteTo";
import { ageKeys, SnapshotHost, snapshotTools } from "../../test/contract/steps/snapshotHost";
import { BashHost } from "../../test/unit/steps/bashHost";
import { EtcdClient } from "./etcdClient";

const run = promisify(execFile);

/** The size of one object. It consists of hex digits, which compress to about half, as real objects do at least. */
const OBJECT_BYTES = 32 * 1024;
/** Concurrent writers that fill the database. */
const WRITERS = 32;
const OWN_DISK = "/var/backups/quorate";
const PLAIN = "/var/lib/plain.db";

/** A control plane in a directory, with a real etcd member on loopback and the snapshot script. */
export class BenchMember {
    readonly etcd: EtcdClient;
    private objects = 0;

    private constructor(
        private readonly host: BashHost,
        private readonly member: SnapshotHost,
        private readonly inventory: ClusterInventory,
        private readonly identity: string,
    ) {
        const file = (name: string) => readFileSync(host.at(`/etc/kubernetes/pki/etcd/${name}`), "utf8");
        const [cert, key] = [file("healthcheck-client.crt"), file("healthcheck-client.key")];
        this.etcd = new EtcdClient(member.url, { ca: file("ca.crt"), cert, key });
    }

    static async start(): Promise<BenchMember> {
        const tools = await snapshotTools();
        const host = new BashHost();
        const member = await SnapshotHost.start(host, tools);
        const { identity, recipient } = ageKeys();
        const inventory = member.install((input) => (input.snapshots = { recipients: [recipient] }));
        return new BenchMember(host, member, inventory, identity);
    }

    async stop(): Promise<void> {
        this.etcd.close();
        await this.member.stop();
        this.host.remove();
    }

    /** Writes objects until the database has so many bytes. */
    async fill(bytes: number): Promise<void> {
        while ((await this.etcd.size()) < bytes) {
            await Promise.all(
                Array.from({ length: WRITERS }, async () => {
                    const value = Buffer.from(randomBytes(OBJECT_BYTES / 2).toString("hex"));
                    await this.etcd.put(`/registry/configmaps/bench/${this.objects++}`, value);
                }),
            );
        }
    }

    /** The baseline: a plain `etcdctl snapshot save`, without verification or encryption. */
    async saveAlone(): Promise<void> {
        await this.removed(this.plainFile, async () => {
            await this.etcdctl("snapshot", "save", this.plainFile);
        });
    }

    /** Takes, verifies and encrypts a snapshot, as a control plane does before the upload. */
    async saveVerifiedAndEncrypted(): Promise<void> {
        const functions = `. <(sed '$d' ${this.host.at(SNAPSHOT_PROGRAM)})`;
        const { stderr } = await this.bash(`${functions}; turn 0 && take || { cat "$aside/failures" >&2; exit 1; }`);
        if (stderr !== "") throw new LabError(`the snapshot's program says: ${stderr}`);
    }

    /** Takes one snapshot for each restore method: a plain file, and a quorate snapshot, whose name it returns. */
    async prepareRestores(): Promise<string> {
        await this.etcdctl("snapshot", "save", this.plainFile);
        return (await this.bash(`${this.host.at(SNAPSHOT_PROGRAM)} create`)).stdout.trim();
    }

    forgetRestores(): void {
        rmSync(this.plainFile, { force: true });
        rmSync(this.host.at(OWN_DISK), { recursive: true, force: true });
    }

    async restoreAlone(): Promise<void> {
        const folder = this.host.at("/var/lib/etcd/plain");
        const revisions = ["--bump-revision", "1000000000", "--mark-compacted"];
        await this.removed(folder, () =>
            run(this.member.tool("etcdutl"), [
                "snapshot",
                "restore",
                this.plainFile,
                "--data-dir",
                folder,
                ...revisions,
            ]),
        );
    }

    /** What `quorate restore` does on each control plane before anything is stopped. */
    async restoreEncrypted(name: string): Promise<void> {
        const snapshot = readManifest(this.host.read(`${OWN_DISK}/${name}.json`));
        if (snapshot === undefined) throw new LabError(`${name} has no manifest`);
        const options = { inventory: this.inventory, clock: systemClock, timeout: Duration.parse("1h") };
        const ports = openRestoreControl(remoteTo("cp1", this.host), options);
        const place = { name: "cp1", host: "cp1", store: "" };
        const source = { id: "0a", snapshot, place, identities: this.identity, token: "bench", fromOther: false };
        await this.removed(this.host.at("/var/lib/etcd/restored-0a"), () =>
            ports.makeData("cp1", source, () => undefined),
        );
    }

    private get plainFile(): string {
        return this.host.at(PLAIN);
    }

    private async removed(file: string, work: () => Promise<unknown>): Promise<void> {
        try {
            await work();
        } finally {
            rmSync(file, { recursive: true, force: true });
        }
    }

    private async etcdctl(...words: readonly string[]): Promise<void> {
        const pki = this.host.at("/etc/kubernetes/pki/etcd");
        const client = [`--cert=${pki}/healthcheck-client.crt`, `--key=${pki}/healthcheck-client.key`];
        const options = [`--endpoints=${this.member.url}`, `--cacert=${pki}/ca.crt`, ...client];
        await run(this.member.tool("etcdctl"), [...options, ...words]);
    }

    /** Runs asynchronously, because this process measures meanwhile. */
    private bash(command: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
        const PATH = `${this.host.at("/fakes")}:${process.env["PATH"]}`;
        return run("/bin/bash", ["--norc", "-c", command], { env: { PATH, LC_ALL: "C.UTF-8" } });
    }
}

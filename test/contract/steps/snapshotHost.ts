import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import path from "node:path";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import type { ClusterInventory } from "../../../model/inventory";
import type { SnapshotSecrets } from "../../../model/snapshotSecrets";
import { clusterInventory } from "../../../steps/cluster/inventory";
import type { HostScript } from "../../../steps/hostScript";
import { shellQuote } from "../../../steps/shellQuote";
import {
    credentialsInput,
    renderSnapshotCredentials,
    renderSnapshots,
    SNAPSHOT_PROGRAM,
    SNAPSHOT_STATE,
} from "../../../steps/snapshot/snapshotScripts";
import { testCa } from "../../fakes/testCertificates";
import { configWith } from "../../unit/model/sampleConfig";
import type { BashHost, Finished } from "../../unit/steps/bashHost";
import { fakeSystemd } from "../../unit/steps/fakeServices";
import { etcdTools } from "./etcdTools";
import { fakeEtcdImage } from "./fakeEtcdImage";
import { freePort } from "./freePort";
import { killAndWait } from "./killAndWait";
import { startedForEachTest } from "./startedForEachTest";

const FOUNDING = "0f1e2d3c4b5a6978";
const START_MS = 60_000;
const LOCAL = "https://127.0.0.1:2379";
/** The addresses of the hosts in `externalEtcd`. Only the last one has a member that responds. */
const ETCD_ADDRESSES = ["10.89.0.15", "10.89.0.16", "10.89.0.17"];
const ETCD_URLS = ETCD_ADDRESSES.map((address) => `https://${address}:2379`);

/** Changes a configuration to external etcd. */
export function externalEtcd(input: ClusterConfigInput): void {
    const [first] = input.hosts;
    assert.ok(first);
    const hosts = ETCD_ADDRESSES.map((address, index) => ({
        ...first,
        name: `e${index + 1}`,
        address,
        role: "etcd" as const,
    }));
    input.hosts = [...input.hosts, ...hosts];
    input.etcd = { topology: "external" };
}

/** The paths of etcd's binaries by name. Also installs the other snapshot tools if they are missing. */
export async function snapshotTools(): Promise<ReadonlyMap<string, string>> {
    await ensurePrograms(["age", "rclone", "zstd"], new Progress());
    return etcdTools();
}

/**
 * A control plane with a member for each test of a suite. The suite is skipped, with the reason, if that is
 * unavailable.
 */
export function snapshotHost(host: () => BashHost): () => SnapshotHost {
    return startedForEachTest({
        tools: snapshotTools,
        start: (tools) => SnapshotHost.start(host(), tools),
        stop: (member) => member.stop(),
    });
}

/** An age key pair. */
export function ageKeys(): { readonly identity: string; readonly recipient: string } {
    const identity = execFileSync("age-keygen", { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
    return { identity, recipient: execFileSync("age-keygen", ["-y"], { input: identity, encoding: "utf8" }).trim() };
}

/** A control plane in a directory, with a real etcd. */
export class SnapshotHost {
    private member: ChildProcess | undefined;
    /** Intervals are counted from 1970, so the second one of this length begins now, and no other during a test. */
    private readonly intervalSeconds = Math.floor(Date.now() / 1000);

    private constructor(
        readonly host: BashHost,
        private readonly tools: ReadonlyMap<string, string>,
        private readonly port: number,
    ) {}

    static async start(host: BashHost, tools: ReadonlyMap<string, string>): Promise<SnapshotHost> {
        const started = new SnapshotHost(host, tools, await freePort());
        started.writeIdentity();
        fakeSystemd(host, {});
        for (const [name, program] of tools) host.fake(name, `exec ${program} "$@"`);
        fakeEtcdImage(host, started.tool("etcd"));
        await started.startMember();
        return started;
    }

    /** Runs the snapshot steps of `pulumi up`, and returns the exported inventory. */
    install(change: (input: ClusterConfigInput) => void, secrets?: SnapshotSecrets): ClusterInventory {
        const config = configWith(change);
        const [first] = config.hosts.filter(({ role }) => role === "control-plane");
        assert.ok(first);
        const inventory = clusterInventory(config, this.caHash(), FOUNDING);
        if (secrets !== undefined) {
            const input = credentialsInput(config.snapshots, secrets);
            const state = path.dirname(SNAPSHOT_STATE);
            this.host.changes(renderSnapshotCredentials(), input.replaceAll(state, this.host.at(state)));
        }
        const script = renderSnapshots(config, first, { inventory, hasCredentials: secrets !== undefined });
        this.host.changes(this.atMember(script));
        return inventory;
    }

    /** Runs the snapshot script that the steps have installed. */
    snapshot(...args: readonly string[]): Finished {
        return this.host.run(`${SNAPSHOT_PROGRAM} ${args.map(shellQuote).join(" ")}`);
    }

    /** The snapshot state file, which `quorate status` reads. */
    stateText(): string {
        return this.host.read(SNAPSHOT_STATE);
    }

    /** The client URL of the host's etcd member. */
    get url(): string {
        return `https://127.0.0.1:${this.port}`;
    }

    /** The path of an etcd binary. */
    tool(name: string): string {
        return this.tools.get(name) ?? "";
    }

    /** Takes a snapshot, and returns its name. */
    create(): string {
        const { code, stdout, stderr } = this.snapshot("create");
        assert.equal(code, 0, stderr);
        return stdout.trim();
    }

    /** Runs a maintenance script against this host's member. */
    maintain(script: string): Finished {
        return this.host.run(this.forMember(script));
    }

    etcdctl(...args: readonly string[]): string {
        const directory = this.host.at("/etc/kubernetes/pki/etcd");
        const tls = [`--cacert=${directory}/ca.crt`, `--cert=${directory}/healthcheck-client.crt`];
        const timeouts = ["--dial-timeout=60s", "--command-timeout=60s"];
        const options = [`--endpoints=${this.url}`, ...timeouts, ...tls, `--key=${directory}/healthcheck-client.key`];
        return execFileSync(this.tool("etcdctl"), [...options, ...args], { encoding: "utf8", stdio: "pipe" });
    }

    stop(): Promise<void> {
        return killAndWait(this.member);
    }

    /** Adapts a script to the test's interval, and to the member's port, since test hosts share one address. */
    private atMember(script: HostScript): HostScript {
        const files = (script.files ?? []).map((file) => ({
            ...file,
            content: this.forMember(file.content).replace(/^interval=.*$/m, `interval=${this.intervalSeconds}`),
        }));
        return { ...script, files };
    }

    private forMember(text: string): string {
        const answers = [LOCAL, ...ETCD_URLS.slice(-1)];
        const moved = answers.reduce((changed, url) => changed.replaceAll(url, this.url), text);
        return ETCD_URLS.reduce((changed, url) => changed.replaceAll(url, "https://127.0.0.1:1"), moved);
    }

    private writeIdentity(): void {
        const ca = testCa();
        const { cert, key } = ca.issue("127.0.0.1", new Date(Date.now() + 86_400_000));
        const files = {
            "pki/etcd/ca.crt": ca.pem,
            "pki/etcd/healthcheck-client.crt": cert,
            "pki/etcd/healthcheck-client.key": key,
            "pki/ca.crt": ca.pem,
            "pki/ca.key": execFileSync("openssl", ["ecparam", "-name", "prime256v1", "-genkey", "-noout"], {
                encoding: "utf8",
            }),
            "quorate/encryption.yaml": "secret: c2VjcmV0IG9mIHRoZSBjbHVzdGVy\n",
            "quorate/cluster.yaml": "kind: ClusterConfiguration\n",
        };
        for (const [name, content] of Object.entries(files)) this.host.write(`/etc/kubernetes/${name}`, content, 0o600);
    }

    /** The CA hash, in the inventory's format. */
    caHash(): string {
        const der = `openssl pkey -in ${this.host.at("/etc/kubernetes/pki/ca.key")} -pubout -outform DER`;
        return `sha256:${execFileSync("bash", ["-c", `${der} | sha256sum`], { encoding: "utf8" }).split(" ")[0]}`;
    }

    private async startMember(): Promise<void> {
        const data = this.host.at("/var/lib/etcd");
        mkdirSync(data, { recursive: true, mode: 0o700 });
        const pki = this.host.at("/etc/kubernetes/pki/etcd");
        this.member = spawn(
            this.tool("etcd"),
            [
                `--data-dir=${data}`,
                `--listen-client-urls=${this.url}`,
                `--advertise-client-urls=${this.url}`,
                `--trusted-ca-file=${pki}/ca.crt`,
                `--cert-file=${pki}/healthcheck-client.crt`,
                `--key-file=${pki}/healthcheck-client.key`,
                "--client-cert-auth",
                "--listen-peer-urls=http://127.0.0.1:0",
                "--log-level=error",
            ],
            { stdio: "ignore" },
        );
        const deadline = Date.now() + START_MS;
        for (;;) {
            try {
                return void this.etcdctl("endpoint", "health");
            } catch (error) {
                if (Date.now() > deadline) throw error;
            }
        }
    }
}

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { utils } from "ssh2";
import { clusterInventory } from "../../../steps/cluster/inventory";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { type ClusterInventory, parseInventory } from "../../../model/inventory";
import { stringify } from "yaml";
import program from "../../../stacks/index";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { framed } from "../../fakes/remoteHost";
import { startSshServer, testKey, type TestSshServer } from "../../fakes/sshServer";
import { testCa } from "../../fakes/testCertificates";
import { configWith, inputWith, sampleInput } from "../model/sampleConfig";
import { kubeconfigEdition } from "../../../components/cluster/settings/kubeconfigEdition";
import { renderInitialise } from "../../../steps/controlPlane/controlPlaneScripts";

const PKI = "founding none\ntoken abcdef.0123456789abcdef\nca-hash sha256:0a\nauthority Y2E=\nidentity aWQ=\n";
const STDOUT: Readonly<Record<string, string>> = {
    "sample-control-plane-pki": PKI,
    "sample-control-plane-initialise": Buffer.from("kubeconfig").toString("base64"),
};

/** The input of each step in the last `up`. */
const stdinOf = {};

/** Runs the program as `pulumi up` does, for a stack whose last `up` left `recorded`. */
async function up(
    settings: Readonly<Record<string, string>>,
    recorded: object | undefined = undefined,
    lastKubeconfig?: string,
): Promise<Record<string, pulumi.Output<unknown>>> {
    const outputs = recorded === undefined ? {} : { inventory: recorded, kubeconfig: lastKubeconfig };
    await pulumi.runtime.setMocks(
        {
            call: () => ({}),
            newResource: ({ type, name, inputs }) => {
                if (type === "pulumi:pulumi:StackReference") return { id: name, state: { name, outputs } };
                stdinOf[name] = JSON.stringify(inputs.stdin);
                if (name === "sample-founding")
                    return { id: name, state: { ...(inputs as object), stdout: "0f1e2d3c" } };
                return { id: name, state: { ...(inputs as object), stdout: framed(STDOUT[name] ?? "") } };
            },
        },
        "quorate",
        "test",
        false,
        "organization",
    );
    pulumi.runtime.setAllConfig(settings);
    return program();
}

const cluster = (input: unknown) => ({ "quorate:cluster": JSON.stringify(input) });
const changedCluster = (change: (input: ClusterConfigInput) => void) => cluster(inputWith(change));
const known = <T>(output: pulumi.Output<T>) => (output as unknown as { promise(): Promise<T> }).promise();

/** An SSH string: its length, then its content. */
function field(...parts: Buffer[]): Buffer {
    const bytes = Buffer.concat([Buffer.alloc(4), ...parts]);
    bytes.writeUInt32BE(bytes.length - 4);
    return bytes;
}

describe("the cluster stack", () => {
    const agent = process.env["SSH_AUTH_SOCK"];
    beforeEach(() => (process.env["SSH_AUTH_SOCK"] = "/run/agent"));
    after(() => {
        pulumi.runtime.setAllConfig({});
        if (agent === undefined) delete process.env["SSH_AUTH_SOCK"];
        else process.env["SSH_AUTH_SOCK"] = agent;
    });

    it("refuses a new cluster without an SSH login, with advice", async () => {
        delete process.env["SSH_AUTH_SOCK"];
        await assert.rejects(
            up(cluster(sampleInput())),
            /sshPrivateKey: is empty, and no SSH agent .*start an agent, or/,
        );
    });

    it("refuses an unusable SSH key before it connects to any host, and does not show it", async () => {
        const { publicLine } = testKey();
        await assert.rejects(up({ ...cluster(sampleInput()), "quorate:sshPrivateKey": publicLine }), (error: Error) => {
            assert.match(error.message, /quorate:sshPrivateKey: is a public key; store .* without passphrase, or/);
            return !error.message.includes(publicLine);
        });
    });

    describe("with an RSA host key", () => {
        const hostKey = utils.generateKeyPairSync("rsa", { bits: 1024 }).public;
        const pinRsaKey = (input: ClusterConfigInput) => {
            input.hosts[2]!.hostKey = hostKey;
            input.ssh = { proxy: { host: "bastion.example.org", hostKey } };
        };
        const refusal = /2 problems\n {2}hosts\[2\]\.hostKey: is an RSA key.*ssh-keyscan.*\n {2}ssh\.proxy\.hostKey: /;

        it("refuses a new cluster, and names the keys to pin instead", () =>
            assert.rejects(up(changedCluster(pinRsaKey)), refusal));

        it("refuses the first one in an existing cluster", () =>
            assert.rejects(up(changedCluster(pinRsaKey), clusterInventory(configWith(), "sha256:0a")), refusal));

        it("runs for a cluster that was created with one", async () => {
            const { inventory } = await up(
                changedCluster(pinRsaKey),
                clusterInventory(configWith(pinRsaKey), "sha256:0a"),
            );
            assert.equal(parseInventory(await known(inventory!)).hosts[2]?.ssh.hostKey, hostKey);
        });
    });

    describe("with only a hardware security key in the SSH agent", () => {
        let bastion: TestSshServer;
        let directory: string;
        let settings: Record<string, string>;
        const type = "sk-ssh-ed25519@openssh.com";
        // SSH_AGENT_IDENTITIES_ANSWER with one key.
        const identities = field(Buffer.from([12, 0, 0, 0, 1]), field(field(Buffer.from(type))), field());
        const agent = createServer((socket) => socket.on("data", () => socket.write(identities)));
        before(async () => {
            directory = mkdtempSync(join(tmpdir(), "quorate-agent-"));
            await once(agent.listen(join(directory, "socket")), "listening");
            bastion = await startSshServer({ clientKey: testKey(), trouble: "silent target" });
            const proxy = { host: "127.0.0.1", port: bastion.port, hostKey: bastion.hostKey };
            settings = changedCluster((input) => (input.ssh = { proxy }));
        });
        beforeEach(() => (process.env["SSH_AUTH_SOCK"] = join(directory, "socket")));
        after(async () => {
            agent.close();
            await bastion.close();
            rmSync(directory, { recursive: true });
        });

        it("refuses a new cluster, because quorate could not log in", () =>
            assert.rejects(up(settings), /SSH_AUTH_SOCK: .*the login to bastion .* failed: .*authorized_keys/));

        it("runs for an existing cluster", () => up(settings, clusterInventory(configWith(), "sha256:0a")));

        it("runs with a stored private key", () => up({ ...settings, "quorate:sshPrivateKey": testKey().privateKey }));
    });

    it("exports the inventory in plaintext and the kubeconfig as a secret", async () => {
        const { inventory, kubeconfig } = await up(cluster(sampleInput()));
        assert.ok(inventory && kubeconfig);
        assert.equal(parseInventory(await known(inventory)).clusterName, "sample");
        assert.equal(await pulumi.isSecret(inventory), false);
        assert.equal(await known(kubeconfig), "kubeconfig");
        assert.equal(await pulumi.isSecret(kubeconfig), true);
    });

    it("exports the credentials of its S3 snapshot stores as a secret", async () => {
        const withStore = changedCluster((input) => {
            const store = { kind: "s3", name: "offsite", endpoint: "https://s3.example.org" } as const;
            const stores = [{ ...store, bucket: "etcd", accessKeyId: "AK1" }];
            input.snapshots = { recipients: [RECIPIENTS[0]], stores };
        });
        const secrets = { "quorate:snapshotSecrets": JSON.stringify({ stores: { offsite: "s3cret" } }) };
        const { snapshotStores } = await up({ ...withStore, ...secrets });
        assert.ok(snapshotStores);
        assert.match(
            JSON.stringify(await known(snapshotStores)),
            /^{"offsite":{"store":{.*"secretAccessKey":"s3cret"}/,
        );
        assert.equal(await pulumi.isSecret(snapshotStores), true);
    });

    it("keeps the cluster's recorded versions if the configuration names none", async () => {
        const before = configWith((input) => (input.versions.etcd = "3.6.8"));
        const recorded = clusterInventory(before, "sha256:0a");
        const unnamed = changedCluster((input) => delete (input.versions as { etcd?: string }).etcd);
        const { inventory } = await up(unnamed, recorded);
        assert.ok(inventory);
        assert.equal(parseInventory(await known(inventory)).versions.etcd, "3.6.8");
    });

    it("runs again for the cluster that it recorded", async () => {
        const { inventory } = await up(cluster(sampleInput()), clusterInventory(configWith(), "sha256:0a"));
        assert.ok(inventory);
        assert.equal(parseInventory(await known(inventory)).caHash, "sha256:0a");
    });

    it("reads the admin kubeconfig again once when its certificate is about to expire", async () => {
        const recorded = clusterInventory(configWith(), "sha256:0a");
        const kubeconfig = (days: number) => {
            const { cert } = testCa().issue("127.0.0.1", new Date(Date.now() + days * 86_400_000));
            const user = { "client-certificate-data": Buffer.from(cert).toString("base64") };
            return stringify({ users: [{ name: "admin", user }] });
        };
        const next = async (before: ClusterInventory, days: number) => {
            const { inventory } = await up(cluster(sampleInput()), before, kubeconfig(days));
            return {
                inventory: parseInventory(await known(inventory!)),
                script: stdinOf["sample-control-plane-initialise"],
            };
        };
        const early = await next(recorded, 61);
        const late = await next(early.inventory, 59);
        assert.notEqual(late.script, early.script);
        assert.equal(late.inventory.kubeconfigEdition, 1);
        assert.equal((await next(late.inventory, 365)).script, late.script);
    });

    it("reads the keys again at each attempt to join a control plane, because they may have been rotated", async () => {
        const replaced = changedCluster((input) =>
            Object.assign(input.hosts[4], { name: "cp9", address: input.hosts[4].address.replace(/\d+$/, "99") }),
        );
        const next = async (before) => {
            const { inventory } = await up(replaced, before);
            return { inventory: parseInventory(await known(inventory!)), script: stdinOf["sample-control-plane-pki"] };
        };
        const recorded = clusterInventory(configWith(), "sha256:0a");
        const [failed, joined] = [await next(recorded), await next(recorded)];
        assert.notEqual(joined.script, failed.script);
        assert.equal((await next(joined.inventory)).script, joined.script);
    });

    it("fetches the kubeconfig again for a new key generation, and for as long as it trusts two CAs", () => {
        const settingsAt = (keyGeneration: number) => {
            const config = configWith((input) => (input.security = { keyGeneration }));
            return renderInitialise(config, config.hosts[2]).settings;
        };
        assert.notDeepEqual(settingsAt(2), settingsAt(1));
        const trusting = (count: number) =>
            `certificate-authority-data: ${Buffer.from("BEGIN CERTIFICATE\n".repeat(count)).toString("base64")}`;
        assert.deepEqual(
            [1, 2].map((count) => kubeconfigEdition(3, trusting(count), new Date())),
            [3, 4],
        );
    });

    it("refuses a changed Kubernetes version that hosts cannot stage yet, before anything is registered", async () => {
        const { release: _release, ...recorded } = clusterInventory(configWith(), "sha256:0a");
        await assert.rejects(
            up(
                changedCluster((input) => (input.versions.kubernetes = "v1.36.2")),
                recorded,
            ),
            (error) => {
                assert.ok(pulumi.RunError.isInstance(error), "without a stack trace");
                assert.match(
                    error.message,
                    /^quorate:cluster: 1 problem\n {2}versions\.kubernetes: .*First run `pulumi up` with v1\.36\.3/,
                );
                return true;
            },
        );
    });

    it("explains how to write a cluster configuration if there is none", async () => {
        await assert.rejects(up({}), /quorate:cluster: is missing; .*`quorate init --stack test`/);
    });

    it("does not advise a second cluster for a workloads stack that lacks its layer", async () => {
        await assert.rejects(up({ "quorate:workloads": '{"cluster":"prod"}' }), /needs `quorate:layer: workloads`/);
    });

    it("refuses a wrong configuration with every problem and no stack trace", async () => {
        const wrong = changedCluster((input) => {
            input.hosts.splice(2, 1);
            input.network.pods = "10.96.0.0/16";
        });
        await assert.rejects(up(wrong), (error) => {
            assert.ok(pulumi.RunError.isInstance(error));
            assert.match(error.message, /^quorate:cluster: 2 problems\n {2}hosts: .*\n {2}network\.services: /);
            return true;
        });
    });

    it("refuses versions that no release site is known for, by key path", async () => {
        const unknown = changedCluster((input) => {
            input.versions.kubernetes = "v1.36.99";
            input.versions.etcd = "3.6.99";
        });
        await assert.rejects(up(unknown), (error) => {
            assert.ok(pulumi.RunError.isInstance(error), "with a stack trace");
            assert.match(error.message, /versions\.kubernetes: .*1\.36\.99.*write a version that needs none/);
            assert.match(error.message, /versions\.etcd: /);
            return true;
        });
    });

    it("refuses an unknown layer with the known ones", async () => {
        await assert.rejects(up({ "quorate:layer": "clusters" }), (error) => {
            assert.ok(pulumi.RunError.isInstance(error));
            assert.equal(error.message, 'quorate:layer is "clusters"; write one of cluster, workloads');
            return true;
        });
    });
});

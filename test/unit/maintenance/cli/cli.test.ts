import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CommanderError } from "commander";
import { run } from "../../../../maintenance/cli/main";
import { exitCodeOf, messageOf } from "../../../../maintenance/base/exitCodes";
import { RemoteError } from "../../../../maintenance/adapters/ssh/remote";
import { RefusedError } from "../../../../maintenance/base/errors";
import { ConfigError } from "../../../../model/configError";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { testKey } from "../../../fakes/sshServer";
import { testCa } from "../../../fakes/testCertificates";

const KUBECONFIG = JSON.stringify({
    clusters: [{ name: "c", cluster: { server: "https://10.89.0.10:6443", "certificate-authority-data": "QQ==" } }],
    contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
    users: [{ name: "u", user: {} }],
    "current-context": "x",
});

/** The inventory of a cluster that has not recorded its CA. */
const INVENTORY = { ...sampleInventory(), caHash: "" };

/** Runs a command line in this process. */
async function quorate(args: readonly string[], change: { stdin?: string; environment?: NodeJS.ProcessEnv } = {}) {
    const out: string[] = [];
    const err: string[] = [];
    const io = {
        environment: change.environment ?? {},
        stdout: { write: (text: string) => out.push(text) },
        stderr: { write: (text: string) => err.push(text) },
        readStdin: () => Promise.resolve(change.stdin ?? ""),
        exit: () => undefined,
    };
    return { code: await run(args, io), stdout: out.join(""), stderr: err.join("") };
}

describe("exit statuses", () => {
    for (const [what, error, code] of [
        ["a wrong configuration", new ConfigError("x", [{ path: "a", message: "b" }]), 2],
        ["a wrong option", new CommanderError(1, "commander.unknownOption", "unknown"), 2],
        ["help", new CommanderError(0, "commander.helpDisplayed", ""), 0],
        ["a refusal", new RefusedError("leave cp1", ["no quorum"], "wait"), 4],
        ["a failed command", new RemoteError("cp1", "reset failed", 1), 1],
        ["anything else", new Error("bug"), 1],
    ] as const) {
        it(`${code} for ${what}`, () => assert.equal(exitCodeOf(error), code));
    }

    it("come with a message, once", () => {
        assert.equal(messageOf(new Error("bad")), "quorate: bad");
        assert.equal(messageOf(new CommanderError(1, "x", "printed already")), undefined);
    });
});

describe("the command line", () => {
    let directory: string;
    const file = (name: string, text: string) => {
        writeFileSync(join(directory, name), text);
        return join(directory, name);
    };

    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-cli-"));
    });

    afterEach(() => rmSync(directory, { recursive: true }));

    it("prints help without the commands that only the stack runs", async () => {
        const { code, stdout } = await quorate(["--help"]);
        assert.equal(code, 0);
        assert.match(stdout, /status \[options\]/);
        assert.doesNotMatch(stdout, /leave/);
    });

    it("prints the package's version", async () => {
        assert.match((await quorate(["--version"])).stdout, /^\d+\.\d+\.\d+(-dev)?\n$/);
    });

    for (const [what, args] of [
        ["an unknown command", ["fly"]],
        ["an unknown option", ["status", "--fast"]],
        ["an invalid duration", ["status", "--timeout", "soon"]],
        ["a timeout of zero, which other tools read as unlimited", ["reboot", "--boot-timeout", "0s"]],
        ["a timeout of zero", ["status", "--timeout", "0s"]],
        ["an invalid webhook URL", ["reboot", "--notify", "hooks.example.org/quorate"]],
        ["an empty stack, for which Pulumi would take the selected one", ["status", "--stack", ""]],
        ["two sources at once", ["status", "--outputs", "a.json", "--stack", "b"]],
    ] as const) {
        it(`refuses ${what} with exit code 2`, async () => {
            const { code, stderr } = await quorate(args);
            assert.equal(code, 2);
            assert.match(stderr, /^error: /);
        });
    }

    it("explains what is needed when no cluster is named", async () => {
        const { code, stderr } = await quorate(["status"]);
        assert.equal(code, 2);
        assert.match(stderr, /--outputs or --stack: one is needed/);
    });

    it("names an outputs file that cannot be read", async () => {
        const { code, stderr } = await quorate(["status", "--outputs", join(directory, "none.json")]);
        assert.equal(code, 2);
        assert.match(stderr, /none\.json: cannot be read: ENOENT/);
    });

    it("explains how to get a kubeconfig if the outputs hide it", async () => {
        const outputs = file("outputs.json", JSON.stringify({ inventory: INVENTORY, kubeconfig: "[secret]" }));
        const { code, stderr } = await quorate(["status", "--outputs", outputs]);
        assert.equal(code, 2);
        assert.match(stderr, /--kubeconfig: no kubeconfig: the outputs hide theirs; write --kubeconfig FILE/);
    });

    it("refuses the kubeconfig of another cluster, whose nodes may have the same names", async () => {
        const [own, other] = [testCa().pem, testCa().pem];
        // As steps/controlPlane/pki.sh records it.
        const hash = "openssl x509 -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum | cut -d' ' -f1";
        const caHash = `sha256:${execFileSync("sh", ["-c", hash], { input: own, encoding: "utf8" }).trim()}`;
        const outputs = file("outputs.json", JSON.stringify({ inventory: { ...INVENTORY, caHash } }));
        const errorFor = async (pem: string) => {
            const kubeconfig = file("admin.conf", KUBECONFIG.replace("QQ==", Buffer.from(pem).toString("base64")));
            return (await quorate(["status", "--outputs", outputs, "--kubeconfig", kubeconfig])).stderr;
        };
        assert.match(
            await errorFor(other),
            /is not the authority of sample, .* write that of sample after --kubeconfig/,
        );
        assert.match(await errorFor(other + own), /--identity: no SSH key/, "one of several is enough");
    });

    it("explains how to get an SSH key when there is no agent", async () => {
        const kubeconfig = file("admin.conf", KUBECONFIG);
        const outputs = file("outputs.json", JSON.stringify({ inventory: INVENTORY }));
        const { code, stderr } = await quorate(["status", "--outputs", outputs], {
            environment: { KUBECONFIG: kubeconfig },
        });
        assert.equal(code, 2);
        assert.match(stderr, /--identity: no SSH key: no agent is running/);
    });

    it("refuses an identity file that is not a key, before it connects", async () => {
        const outputs = file("outputs.json", JSON.stringify({ inventory: INVENTORY, kubeconfig: KUBECONFIG }));
        const { code, stderr } = await quorate(["status", "--outputs", outputs, "--identity", outputs]);
        assert.equal(code, 2);
        assert.match(stderr, /--identity .*outputs\.json: .*write a private key without passphrase/);
    });

    it("refuses a public key in place of the private one, which would make all hosts look dead", async () => {
        const outputs = file("outputs.json", JSON.stringify({ inventory: INVENTORY, kubeconfig: KUBECONFIG }));
        const identity = file("id_ed25519.pub", `${testKey().publicLine}\n`);
        const { code, stderr } = await quorate(["status", "--outputs", outputs, "--identity", identity]);
        assert.equal(code, 2);
        assert.match(stderr, /--identity .*id_ed25519\.pub: is a public key; write a private key without passphrase/);
    });

    it("refuses a leave request with a broken key, without showing it", async () => {
        const host = {
            name: "w1",
            address: "127.0.0.1",
            role: "worker",
            ssh: { user: "root", port: 22, hostKey: "ssh-ed25519 AAAA" },
        };
        const stdin = JSON.stringify({ purpose: "destroy", hosts: [host], privateKey: "-----BEGIN nonsense" });
        const { code, stderr } = await quorate(["leave"], { stdin });
        assert.equal(code, 2);
        assert.match(stderr, /privateKey: .*; give a private key without passphrase/);
        assert.doesNotMatch(stderr, /nonsense/);
    });

    it("refuses an invalid leave request with exit code 2", async () => {
        const { code, stderr } = await quorate(["leave"], { stdin: "{}" });
        assert.equal(code, 2);
        assert.match(stderr, /quorate leave, standard input: 1 problem\n {2}purpose: /);
    });

    it("asks for a key when a leave request has none", async () => {
        const host = {
            name: "w1",
            address: "127.0.0.1",
            role: "worker",
            ssh: { user: "root", port: 22, hostKey: "ssh-ed25519 AAAA" },
        };
        const { code, stderr } = await quorate(["leave"], {
            stdin: JSON.stringify({ purpose: "destroy", hosts: [host] }),
        });
        assert.equal(code, 2);
        assert.match(stderr, /privateKey: is missing and no SSH agent is running/);
    });
});

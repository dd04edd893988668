import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { utils } from "ssh2";
import { stringify } from "yaml";
import { run } from "../../../../maintenance/cli/main";
import { accessTo } from "../../../../maintenance/cli/clusterAccess";
import { sshIdentity } from "../../../../maintenance/cli/clusterSource";
import { readStackOutputs } from "../../../../maintenance/adapters/pulumi/stackOutputs";
import { Duration } from "../../../../model/duration";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { testKey } from "../../../fakes/sshServer";
import { testCa } from "../../../fakes/testCertificates";

const inventory = { ...sampleInventory(), caHash: "" };
const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(1) };
const base64 = (text: string) => Buffer.from(text).toString("base64");
const asPowerShellSaves = (text: string) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");

describe("the files that a user supplies", () => {
    let directory: string;
    let authority: ReturnType<typeof testCa>;
    let client: { cert: string; key: string };
    before(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-files-"));
        authority = testCa();
        client = authority.issue("127.0.0.1", new Date(Date.now() + 1e9));
    });
    after(() => rmSync(directory, { recursive: true }));

    function file(name: string, content: string | Buffer): string {
        writeFileSync(join(directory, name), content);
        return join(directory, name);
    }

    function kubeconfig({ cluster = {}, user = {}, top = {}, name = "x" } = {}): string {
        const ca = { server: `https://${name}:6443`, "certificate-authority-data": base64(authority.pem) };
        const credentials = { "client-certificate-data": base64(client.cert), "client-key-data": base64(client.key) };
        const config = {
            "current-context": name,
            clusters: [{ name, cluster: { ...ca, ...cluster } }],
            contexts: [{ name, context: { cluster: name, user: "u" } }],
            users: [{ name: "u", user: { ...credentials, ...user } }],
        };
        return stringify({ ...config, ...top }, { lineWidth: 0 });
    }

    const access = (options: object, environment = {}, own?: string) =>
        accessTo({ inventory, kubeconfig: own }, { ...OPTIONS, ...options }, environment);

    for (const [how, save] of [
        ["with a byte order mark", (text: string) => `\uFEFF${text}`],
        ["as UTF-16 with CRLF", asPowerShellSaves],
    ] as const) {
        it(`are read when saved ${how}`, async () => {
            const path = file("outputs.json", save(JSON.stringify({ inventory }, null, 2)));
            assert.deepEqual((await readStackOutputs({ kind: "file", path })).inventory, inventory);
            assert.equal(access({ kubeconfig: file("config", save(kubeconfig())) }).clientCertificate, client.cert);
            const { privateKey } = testKey();
            assert.deepEqual(sshIdentity({ ...OPTIONS, identity: file("id", save(privateKey)) }, {}), { privateKey });
        });
    }

    it("an SSH key is read when it was pasted with spaces around its lines", () => {
        const { privateKey } = testKey();
        const identity = file("id", privateKey.replace(/^(.+)$/gm, "  $1 "));
        assert.deepEqual(sshIdentity({ ...OPTIONS, identity }, {}), { privateKey });
    });

    it("are refused past their size limit", async () => {
        const huge = file("huge", "");
        truncateSync(huge, 1024 ** 3);
        await assert.rejects(readStackOutputs({ kind: "file", path: huge }), /larger than the limit of 64 MiB/);
        assert.throws(() => access({ kubeconfig: huge }), /larger than the limit of 16 MiB/);
        assert.throws(() => sshIdentity({ ...OPTIONS, identity: huge }, {}), /larger than the limit of 1 MiB/);
    });

    for (const [what, content, expected] of [
        ["empty", "\n", /is empty/],
        ["a table", "Current stack outputs (2):\n hunter2", /add --json/],
        ["truncated", '{"kubeconfig": "hunter2', /is truncated or damaged/],
        ["preceded by a warning", 'warning: A new version\n{"kubeconfig": "hunter2"}', /text before the JSON/],
        ["Latin-1", Buffer.from(JSON.stringify({ inventory: { a: "é" } }), "latin1"), /not valid UTF-8/],
    ] as const) {
        it(`--outputs that is ${what} is refused with the cause`, async () => {
            const read = readStackOutputs({ kind: "file", path: file("outputs.json", content) });
            await assert.rejects(
                read,
                (error: Error) => expected.test(error.message) && !/hunter2/.test(error.message),
            );
        });
    }

    const wrongKubeconfigs: readonly (readonly [string, () => string, RegExp])[] = [
        ["is empty", () => "# nothing\n", /is empty/],
        ["is [secret]", () => "[secret]\n", /--show-secrets/],
        ["is quoted JSON text", () => JSON.stringify(kubeconfig()), /without --json/],
        ["is base64", () => base64(kubeconfig()), /base64/],
        ["is the outputs file", () => JSON.stringify({ inventory, kubeconfig: kubeconfig() }), /--outputs/],
        ["is a key", () => client.key, /is not a kubeconfig/],
        ["has a YAML error", () => kubeconfig().replace("  client-key", "\tclient-key"), /not valid YAML at line \d+/],
        ["has a name as an entry", () => kubeconfig({ top: { users: ["u"] } }), /malformed entry/],
        ["has a wrong type", () => kubeconfig({ user: { token: ["LS0t"] } }), /users\.u\.token: .* wrong type/],
        ["has no CA", () => kubeconfig({ cluster: { "certificate-authority-data": undefined } }), /be identified/],
        ["has no TLS", () => kubeconfig({ cluster: { server: "http://x:8001" } }), /be identified/],
        ["has no current context", () => kubeconfig({ top: { "current-context": "" } }), /is not set.*--context.* x$/],
        ["lacks its context", () => kubeconfig({ top: { "current-context": "y" } }), /no context "y".* x$/],
        ["lacks its user", () => kubeconfig({ top: { users: [] } }), /no user "u"/],
        ["has no CA data", () => kubeconfig({ cluster: { "certificate-authority-data": "DATA+OMITTED" } }), /--raw/],
        ["has no key data", () => kubeconfig({ user: { "client-key-data": "DATA+OMITTED" } }), /key-data: .*--raw/],
        ["has a redacted token", () => kubeconfig({ user: { token: "REDACTED" } }), /token: .*--raw/],
        ["is truncated", () => kubeconfig().slice(0, -100), /client-key-data: is not a PEM private key/],
        ["has no key", () => kubeconfig({ user: { "client-key-data": undefined } }), /client-key-data: is missing/],
        ["has another key", () => kubeconfig({ user: { "client-key-data": base64(authority.key) } }), /does not match/],
        [
            "names a missing file",
            () => kubeconfig({ user: { "client-certificate-data": undefined, "client-certificate": "none.crt" } }),
            /client-certificate .*none\.crt: cannot be read/,
        ],
    ];
    for (const [what, content, expected] of wrongKubeconfigs) {
        it(`a kubeconfig that ${what} is refused with the cause, and without its secrets`, () => {
            assert.throws(
                () => access({ kubeconfig: file("config", content()) }),
                (error: Error) => {
                    assert.equal(error.name, "ConfigError");
                    assert.match(error.message, expected);
                    assert.doesNotMatch(error.message, /LS0t|BEGIN|Cannot read/);
                    return true;
                },
            );
        });
    }

    it("--context selects a context, from the stack's kubeconfig or the user's", async () => {
        const [a, b] = ["a", "b"].map((name) => file(name, kubeconfig({ name, top: { "current-context": "" } })));
        const KUBECONFIG = [join(directory, "none"), a, b].join(":");
        assert.equal(access({ kubeconfig: a, context: "a" }).server, "https://a:6443");
        assert.equal(access({ context: "b" }, { KUBECONFIG }, kubeconfig()).server, "https://b:6443");
        assert.equal(access({ context: "x" }, { KUBECONFIG }, kubeconfig()).server, "https://x:6443");
        assert.throws(() => access({ context: "z" }, { KUBECONFIG }), /--context z: .*a, b$/);
        mkdirSync(join(directory, ".kube"));
        file(".kube/config", kubeconfig({ name: "home" }));
        assert.equal(access({ context: "home" }, { HOME: directory }).server, "https://home:6443");
        const { io, printed } = fakeIo({ environment: { KUBECONFIG } });
        await run(["export", join(directory, "out"), "--context", "z"], io);
        assert.match(printed().err, /no context "z"/, "a context alone names the cluster to export");
    });

    const ec = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const pkcs8 = { type: "pkcs8", format: "pem" } as const;
    for (const [what, content, expected] of [
        ["empty", "", /is empty/],
        ["PKCS#8", ec.privateKey.export(pkcs8), /PKCS#8.*ssh-keygen -p/],
        ["encrypted PKCS#8", ec.privateKey.export({ ...pkcs8, cipher: "aes-128-cbc", passphrase: "p" }), /passphrase;/],
        [
            "encrypted",
            utils.generateKeyPairSync("ecdsa", { bits: 256, passphrase: "p", cipher: "aes256-ctr", rounds: 1 }).private,
            /is protected by a passphrase/,
        ],
        ["a public key in PEM", ec.publicKey.export({ type: "spki", format: "pem" }), /is a public key/],
        ["truncated", testKey().privateKey.slice(0, 200), /truncated/],
        ["a PuTTY key", "PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none\n", /puttygen/],
        ["an age key", "AGE-SECRET-KEY-1ABC\n", /is an age key/],
    ] as const) {
        it(`an SSH key that is ${what} is refused with the cause`, () => {
            assert.throws(() => sshIdentity({ ...OPTIONS, identity: file("id", content) }, {}), expected);
        });
    }
});

import assert from "node:assert/strict";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { run } from "../../../../maintenance/cli/main";
import { watchedOutput } from "../../../../maintenance/cli/processIo";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";

/** As kubeadm writes it: every cluster's user has the same name. */
const admin = (name: string, ca: string, token = "hunter2") =>
    stringify({
        apiVersion: "v1",
        clusters: [{ cluster: { "certificate-authority-data": ca, server: `https://${name}:6443` }, name }],
        contexts: [{ context: { cluster: name, user: "kubernetes-admin" }, name: `kubernetes-admin@${name}` }],
        "current-context": `kubernetes-admin@${name}`,
        kind: "Config",
        users: [{ name: "kubernetes-admin", user: { token } }],
    });

const pem = (name) => `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----\n`;
const trusting = (...names) => admin("sample", btoa(names.map(pem).join("")), names.join());

describe("quorate kubeconfig", () => {
    let home: string;
    let config: string;
    beforeEach(() => {
        home = fs.mkdtempSync(join(tmpdir(), "quorate-kubeconfig-"));
        config = join(home, "config");
    });
    afterEach(() => fs.rmSync(home, { recursive: true }));

    async function quorate(args: string[], { own = admin("sample", "QQ=="), KUBECONFIG = config } = {}) {
        const outputs = join(home, "outputs.json");
        fs.writeFileSync(outputs, JSON.stringify({ inventory: sampleInventory(), kubeconfig: own }));
        const { io, printed } = fakeIo({ environment: { HOME: home, KUBECONFIG } });
        return { code: await run(["kubeconfig", "--outputs", outputs, ...args], io), ...printed() };
    }
    const text = (path = config) => fs.readFileSync(path, "utf8");

    it("prints the stack's kubeconfig unchanged", async () => {
        assert.deepEqual(await quorate([]), { code: 0, out: admin("sample", "QQ=="), err: "" });
    });

    it("makes its output file private before it prints the key", async () => {
        const outputs = join(home, "outputs.json");
        fs.writeFileSync(outputs, JSON.stringify({ inventory: sampleInventory(), kubeconfig: admin("a", "QQ==") }));
        const fd = fs.openSync(config, "w", 0o644);
        const { io } = fakeIo({ stdout: watchedOutput({ fd }).output });
        assert.equal(await run(["kubeconfig", "--outputs", outputs], io), 0);
        fs.closeSync(fd);
        assert.deepEqual([fs.statSync(config).mode & 0o777, text()], [0o600, admin("a", "QQ==")]);
    });

    it("explains how to get it when the outputs hide it", async () => {
        const { code, out, err } = await quorate([], { own: "[secret]" });
        assert.deepEqual([code, out], [2, ""]);
        assert.match(err, /--show-secrets/);
    });

    it("creates ~/.kube/config for its owner only, with the context selected", async () => {
        const { code, out, err } = await quorate(["--merge"], { KUBECONFIG: "" });
        assert.equal(code, 0, err);
        assert.doesNotMatch(out + err, /hunter2/);
        const path = join(home, ".kube/config");
        assert.equal(fs.statSync(path).mode & 0o777, 0o600);
        assert.deepEqual(fs.readdirSync(join(home, ".kube")), ["config"]);
        assert.deepEqual(parse(text(path)), {
            apiVersion: "v1",
            kind: "Config",
            clusters: parse(admin("sample", "QQ==")).clusters,
            users: [{ name: "admin@sample", user: { token: "hunter2" } }],
            contexts: [{ name: "sample", context: { cluster: "sample", user: "admin@sample" } }],
            "current-context": "sample",
        });
    });

    for (const rest of ["---\n", "---\nnotes: mine\n"]) {
        it(`merges into the first document, and keeps ${JSON.stringify(rest)} after it`, async () => {
            fs.writeFileSync(config, admin("other", "Qg==", "theirs") + rest);
            assert.equal((await quorate(["--merge"])).code, 0);
            assert.ok(text().endsWith(rest), text());
            assert.equal(parse(text().slice(0, -rest.length)).contexts.length, 2);
        });
    }

    it("does not merge into a file that has a key twice", async () => {
        const before = `${admin("other", "Qg==", "theirs")}users: []\n`;
        fs.writeFileSync(config, before);
        assert.match((await quorate(["--merge"])).err, /has a key twice, at line \d+/);
        assert.equal(text(), before);
    });

    it("keeps other clusters, comments, values, the current context and a symbolic link", async () => {
        const before = `# mine\n${admin("other", "Qg==", "theirs")}account: 012345678901\n`;
        fs.writeFileSync(join(home, "real"), before);
        fs.symlinkSync("real", config);
        assert.equal((await quorate(["--merge"])).code, 0);
        assert.ok(fs.lstatSync(config).isSymbolicLink());
        assert.match(text(), /^# mine\n[^]*account: 012345678901\n/);
        const after = parse(text());
        for (const list of ["clusters", "users", "contexts"]) assert.deepEqual(after[list].splice(1).length, 1);
        assert.deepEqual(after, parse(before));
        await quorate(["--merge", "--use-context"]);
        assert.equal(parse(text())["current-context"], "sample");
    });

    it("updates its own entries, and keeps their namespace", async () => {
        await quorate(["--merge"]);
        fs.writeFileSync(config, text().replace("user: admin@sample", "user: admin@sample\n      namespace: shop"));
        const before = text();
        await quorate(["--merge"], { own: admin("sample", "QQ==", "renewed") });
        assert.equal(text(), before.replace("hunter2", "renewed"));
    });

    it("refuses to overwrite another cluster of the same name, unless renamed or forced", async () => {
        fs.writeFileSync(config, admin("sample", "Qg=="));
        const { code, err } = await quorate(["--merge"]);
        assert.equal(code, 4);
        assert.match(err, /cluster "sample" .*--name.*--replace/);
        assert.equal(text(), admin("sample", "Qg=="));
        assert.equal((await quorate(["--merge", "--name", "0123"])).code, 0);
        assert.equal(parse(text()).contexts[1].name, "0123");
        assert.equal((await quorate(["--merge", "--replace"])).code, 0);
        assert.equal(parse(text()).clusters[0].cluster["certificate-authority-data"], "QQ==");
    });

    it("follows a rotation of the CA, but does not take another server with a shared CA for its own", async () => {
        for (const names of [["old"], ["new", "old"], ["new"]]) {
            const { code, err } = await quorate(["--merge"], { own: trusting(...names) });
            assert.equal(code, 0, err);
            assert.equal(parse(text()).users[0].user.token, names.join());
        }
        const elsewhere = trusting("other", "new").replace("sample:6443", "elsewhere:6443");
        assert.equal((await quorate(["--merge"], { own: elsewhere })).code, 4);
    });

    it("follows a rotation while another context reaches one control plane as the same user", async () => {
        await quorate(["--merge"], { own: trusting("old") });
        const edited = parse(text());
        edited.clusters.push({ name: "cp1", cluster: { ...edited.clusters[0].cluster, server: "https://cp1:6443" } });
        edited.contexts.push({ name: "cp1", context: { cluster: "cp1", user: "admin@sample" } });
        fs.writeFileSync(config, stringify(edited));
        for (const names of [["new", "old"], ["new"]]) {
            const { code, err } = await quorate(["--merge"], { own: trusting(...names) });
            assert.equal(code, 0, err);
        }
    });

    it("refuses to overwrite credentials of the same name that no context uses", async () => {
        const before = "users:\n- name: admin@sample\n  user: {token: other}\n";
        fs.writeFileSync(config, before);
        assert.equal((await quorate(["--merge"])).code, 4);
        assert.equal(text(), before);
    });

    it("refuses to shadow a cluster in a later file of $KUBECONFIG", async () => {
        fs.writeFileSync(config, "");
        fs.writeFileSync(join(home, "later"), admin("sample", "Qg=="));
        assert.equal((await quorate(["--merge"], { KUBECONFIG: `${config}:${join(home, "later")}` })).code, 4);
    });

    for (const before of ["clusters: null\ncontexts: null\nusers: null\n", '{"clusters": []}', "# empty\n"]) {
        it(`merges into ${JSON.stringify(before)}`, async () => {
            fs.writeFileSync(config, before);
            assert.equal((await quorate(["--kubeconfig", config], { KUBECONFIG: "" })).code, 0);
            assert.equal((before.startsWith("{") ? JSON.parse(text()) : parse(text())).users[0].name, "admin@sample");
        });
    }

    for (const before of ["users: [\n  token: hunter2", "- hunter2\n", "clusters: hunter2\n", "name: a-stack-file\n"]) {
        it(`leaves ${JSON.stringify(before)} unchanged`, async () => {
            fs.writeFileSync(config, before);
            const { code, err } = await quorate(["--merge"]);
            assert.deepEqual([code, text(), fs.existsSync(`${config}.lock`)], [2, before, false]);
            assert.doesNotMatch(err, /hunter2/);
        });
    }

    it("respects kubectl's lock", async () => {
        fs.writeFileSync(`${config}.lock`, "");
        const { code, err } = await quorate(["--merge"]);
        assert.deepEqual([code, fs.existsSync(config), fs.existsSync(`${config}.lock`)], [4, false, true]);
        assert.match(err, /config\.lock/);
    });
});

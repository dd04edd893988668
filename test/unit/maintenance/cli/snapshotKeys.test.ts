import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { identityToRecipient } from "age-encryption";
import { parse } from "yaml";
import { restoreJob } from "../../../../maintenance/actions/restore/restore";
import { readAgeKeyFile } from "../../../../maintenance/cli/ageKeyFile";
import { runInit } from "../../../../maintenance/cli/commands/runInit";
import { verifySnapshot } from "../../../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import { run } from "../../../../maintenance/cli/main";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { fakeIo } from "../../../fakes/fakeIo";
import { hostKeyOf } from "../../model/sampleConfig";
import { EtcdWorld, killAt, SNAPSHOT } from "../engine/simulation/etcdWorld";

describe("the snapshot key of a new cluster", () => {
    let [home, keys, environment] = [];
    beforeEach(() => {
        home = mkdtempSync(join(tmpdir(), "quorate-home-"));
        keys = join(home, "data/quorate/keys");
        environment = { XDG_DATA_HOME: join(home, "data"), XDG_STATE_HOME: "/dev/null" };
    });
    afterEach(() => rmSync(home, { recursive: true }));

    const keyFiles = () => readdirSync(keys).flatMap((name) => (name.endsWith(".key") ? [join(keys, name)] : []));
    async function init(project = "shop") {
        const cwd = join(home, project);
        mkdirSync(cwd, { recursive: true });
        writeFileSync(join(cwd, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
        const { io, printed } = fakeIo({ environment });
        const options = { cwd, controlPlanes: "10.0.0.21", endpoint: "10.0.0.10", yes: true, replace: true };
        await runInit(options, io, { scan: async (address) => hostKeyOf(address), knownHosts: "" });
        const text = readFileSync(join(cwd, "Pulumi.prod.yaml"), "utf8");
        return { text, recipients: parse(text).config["quorate:cluster"].snapshots?.recipients, ...printed() };
    }

    it("is private, and only its public half is in the stack file and the output", async () => {
        const { text, recipients, out, err } = await init();
        const [file] = keyFiles();
        assert.deepEqual(recipients, [await identityToRecipient(readAgeKeyFile(file))]);
        assert.deepEqual([statSync(file).mode & 0o777, statSync(keys).mode & 0o777], [0o600, 0o700]);
        assert.doesNotMatch(text + out + err, /AGE-SECRET-KEY/i);
        assert.ok(out.includes(file), out);
        assert.match(out, /Keep a copy .* safe place/);
    });

    it("is not added by git in a home directory that is a repository", async () => {
        await init();
        const git = (...args) => execFileSync("git", args, { cwd: home, encoding: "utf8" });
        git("init", "--quiet");
        assert.equal(git("add", "--all", "--dry-run"), "add 'shop/Pulumi.prod.yaml'\nadd 'shop/Pulumi.yaml'\n");
    });

    it("is kept when init runs again, and is not shared with another cluster of that name", async () => {
        const { recipients } = await init();
        const [file] = keyFiles();
        const content = readFileSync(file, "utf8");
        assert.deepEqual([(await init()).recipients, keyFiles()], [recipients, [file]]);
        assert.notDeepEqual((await init("other")).recipients, recipients);
        assert.deepEqual([keyFiles().length, readFileSync(file, "utf8")], [2, content]);
    });

    it("replaces a recipient whose key is not on this machine", async () => {
        const { text, recipients } = await init();
        writeFileSync(join(home, "shop/Pulumi.prod.yaml"), text.replace(recipients[0], RECIPIENTS[0]));
        assert.ok(!(await init()).text.includes(RECIPIENTS[0]));
    });

    it("is saved before the stack file names it", async () => {
        writeFileSync(join(home, "data"), "");
        await assert.rejects(init(), /cannot be stored there.*XDG_DATA_HOME/);
        assert.deepEqual(readdirSync(join(home, "shop")), ["Pulumi.yaml"]);
    });

    it("is found by restore, next to a damaged key file", async () => {
        const restore = async () => {
            const { io, printed } = fakeIo({ environment });
            await run(["restore", "a-snapshot", "--outputs", join(home, "none.json")], io);
            return printed().err;
        };
        assert.ok((await restore()).includes(`--key: is missing, and ${keys} has no key`));
        await init();
        writeFileSync(join(keys, "a.key"), "AGE-SECRET-KEY-1QQ");
        assert.match(await restore(), /warning: .*a\.key line 1 is a mistyped[^]*none\.json/);
    });

    it("is found by resume, which decrypts nothing once the data is staged", async () => {
        await init();
        for (const [change, opens] of [
            [/^makeData cp3/, true],
            [/^keepNodes/, false],
        ]) {
            const world = new EtcdWorld();
            await killAt(world, (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" }), change);
            const { code, error, err } = await world.continue("resume", { io: { environment } });
            assert.deepEqual([code, !err.includes("Would finish the interrupted")], [0, opens], error);
            world.assertHealthy("snapshot");
        }
    });

    it("is used by snapshot verify for the snapshots that it decrypts", async () => {
        const { recipients } = await init();
        const identity = readAgeKeyFile(keyFiles()[0]);
        await init("other");
        async function keysUsed(recipientsOfSnapshot, deep) {
            const used = [];
            const snapshot = { name: "s", takenAt: "", sha256: "1", recipients: recipientsOfSnapshot };
            const snapshots = {
                contents: async () => [{ place: { name: "cp1" }, snapshots: [snapshot] }],
                checksum: async () => "1",
                open: async (_place, _snapshot, { identities }) => (used.push(identities), { objects: {} }),
            };
            const { io } = fakeIo({ environment });
            assert.equal(await verifySnapshot({ inventory: {}, snapshots }, "s", { deep }, io), 0);
            return used;
        }
        assert.deepEqual(await keysUsed(recipients, false), [identity]);
        assert.deepEqual(await keysUsed([RECIPIENTS[0]], false), []);
        await assert.rejects(keysUsed([RECIPIENTS[0]], true), /--deep: needs the key/);
    });
});

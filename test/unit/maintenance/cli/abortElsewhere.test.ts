import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { unfinishedRun } from "../../../../maintenance/cli/commands/abortElsewhere";
import { packJournal, unpackJournal } from "../../../../maintenance/engine/journal/journalCopy";
import { assertNothingBroken, assertNothingLeft, changeable } from "../engine/simulation/invariants";
import { Operator } from "../rolling/preflight/operator";

describe("quorate abort on a machine without the run's journal @slow", function () {
    this.timeout(120_000);
    let laptop, colleague, world;

    function open() {
        [laptop, colleague] = [new Operator(), new Operator()];
        world = colleague.world = laptop.world;
        world.singles.add("single");
        world.pods.set("single", { uid: "single", owner: "single", storage: false, node: "w1", readyAt: 0 });
    }
    const close = () => [laptop, colleague].forEach((operator) => operator.close());
    beforeEach(open);
    afterEach(close);

    async function assertAborted(line = "abort --yes") {
        const { code, text } = await colleague.quorate(line);
        assert.equal(code, 0, text);
        assert.equal(world.lease.holder, "");
        const drained = Object.keys(world.drains ?? {});
        const hosts = [...world.hosts.values()].filter(({ host }) => !drained.includes(host.name));
        assert.deepEqual(
            hosts.filter((host) => host.cordonedBy),
            [],
            text,
        );
        assert.deepEqual(
            [...world.pods.values()].filter((pod) => pod.isReleased),
            [],
            text,
        );
        assertNothingBroken(world);
        if (drained.length === 0) assertNothingLeft(world);
        return text;
    }

    async function afterEachKill(line, check) {
        for (let changes = 1; ; changes++) {
            if (!(await laptop.killed(line, changes))) return assert.ok(changes > 3, `${line}: ${changes} changes`);
            await check();
            close();
            open();
        }
    }

    const withoutCopy = () =>
        void (world.mirror &&= JSON.stringify({ ...JSON.parse(world.mirror), journal: undefined }));

    for (const line of [
        "reboot --host w1 --host w2",
        "reboot --host cp1",
        "reboot --host lb1 --host lb2",
        "drain w1",
    ]) {
        it(`leaves nothing of \`${line}\`, wherever that was killed`, () => afterEachKill(line, assertAborted));
    }

    for (const host of ["w1", "cp1"]) {
        it(`leaves nothing of a reboot of ${host} that has published no journal, also after unlock`, () =>
            afterEachKill(`reboot --host ${host} --host w2`, async () => {
                withoutCopy();
                world.lease = { ...world.lease, holder: "" };
                // Without a journal, nothing waits for a host to respond over SSH.
                world.now += 60_000;
                await assertAborted();
            }));
    }

    it("verifies a host that was told to reboot, and does not reboot it again", () =>
        afterEachKill("reboot --host w1", async () => {
            const { boots } = world.hosts.get("w1");
            const text = await assertAborted();
            if (boots === 0) return;
            assert.equal(world.hosts.get("w1").boots, 1);
            assert.match(text, /w1 had to be finished|nothing had to be rolled back/);
        }));

    it("changes nothing while the run still renews its lock", async () => {
        await laptop.killed("reboot --host w1", 4);
        world.lease.holder = world.lease.holder.replace(/@\S+/, "@laptop");
        colleague.inject(({ lease }) => {
            const { read } = lease;
            lease.read = () => ((world.lease = { ...world.lease, resourceVersion: `${world.now}` }), read());
        });
        const before = [changeable(world), world.mirror, world.lease.holder];
        const { code, text } = await colleague.quorate("abort");
        assert.equal(code, 75, text);
        assert.deepEqual([changeable(world), world.mirror, world.lease.holder], before);
    });

    it("is the command that resume and the lock name, and takes the run's ID", async () => {
        await laptop.killed("reboot --host w1", 4);
        assert.match((await colleague.quorate("resume")).text, /`quorate abort` rolls it back from anywhere/);
        const [, command] = /`quorate (abort --run \S+)` on any/.exec((await colleague.quorate("reboot")).text);
        assert.equal((await colleague.quorate("abort --run another")).code, 2);
        await assertAborted(command);
        assert.match((await colleague.quorate("abort")).text, /there is no run/);
    });

    it("shows its plan, and changes nothing unless that is confirmed", async () => {
        await laptop.killed("reboot --host w1", 4);
        const state = () => [changeable(world), world.mirror, world.lease.holder, world.abortedRuns];
        const before = state();
        let question;
        assert.equal((await colleague.quorate("abort", async (text) => ((question = text), "no"))).code, 130);
        assert.match(question, /^Would abort run \S+ \(reboot\):\n {2}w1: roll back/);
        assert.deepEqual(state(), before);
        assert.match(await assertAborted("abort"), /Would abort run/);
    });

    it("needs consent without a terminal for a host that it would finish", async () => {
        let refusals = 0;
        await afterEachKill("reboot --host w1", async () => {
            const before = changeable(world);
            const { code, text } = await colleague.quorate("abort");
            assert.equal(code, /w1: finish/.test(text) ? 4 : 0, text);
            if (code !== 4) return;
            refusals++;
            assert.equal(changeable(world), before);
        });
        assert.ok(refusals > 0);
    });

    it("acts on no copy that was edited in the cluster", async () => {
        await laptop.killed("reboot --host w1 --host w2", 4);
        const status = JSON.parse(world.mirror);
        const forged = { kind: "host", time: "", host: "w2", state: "back" };
        const journal = `${gunzipSync(Buffer.from(status.journal, "base64"))}${JSON.stringify(forged)}\n`;
        world.mirror = JSON.stringify({ ...status, journal: gzipSync(journal).toString("base64") });
        assert.match(await assertAborted(), /has no valid signature/);
        assert.equal(world.hosts.get("w2").boots, 0);
    });

    for (const verb of ["resume", "abort"])
        it(`ends the run also for \`${verb}\` on its own machine, even after another run`, async () => {
            await laptop.killed("reboot --host w1 --host w2", 4);
            await assertAborted();
            assert.equal((await colleague.quorate("reboot --host w3")).code, 0);
            const before = changeable(world);
            for (const expected of [/was aborted by \S+@/, /has ended/]) {
                const { code, text } = await laptop.quorate(verb);
                assert.deepEqual([code, changeable(world), world.lease.holder], [2, before, ""], text);
                assert.match(text, expected);
            }
        });

    it("cannot be undone by a resume if it is killed itself", async () => {
        await laptop.killed("reboot --host w1 --host w2", 4);
        assert.ok(await colleague.killed("abort --yes", 1));
        assert.match((await laptop.quorate("resume")).text, /has started to abort it; run `quorate abort`/);
        assert.equal((await laptop.quorate("abort")).code, 0);
        assertNothingLeft(world);
        assert.equal(world.hosts.get("w2").boots, 0);
    });

    it("keeps a drained host and an operator's cordon as they are", async () => {
        assert.equal((await laptop.quorate("drain w1")).code, 0);
        Object.assign(world.hosts.get("w2"), { cordonedBy: "human", avoided: true });
        assert.match((await colleague.quorate("abort")).text, /removed the taint from w2/);
        assert.ok(world.hosts.get("w1").cordonedBy);
        assert.equal(world.hosts.get("w2").cordonedBy, "human");
    });

    it("does not uncordon a node that is not Ready", async () => {
        Object.assign(world.hosts.get("w3"), { cordonedBy: "20260101-000000-aaaa", readyAt: Infinity });
        const { code, text } = await colleague.quorate("abort");
        assert.equal(code, 1, text);
        assert.ok(world.hosts.get("w3").cordonedBy);
    });

    it("publishes no --ingress-path, which may hold a token", async () => {
        assert.ok(await laptop.killed("reboot --host w1 --ingress-path /health?token=secret", 3));
        const journal = gunzipSync(Buffer.from(JSON.parse(world.mirror).journal, "base64")).toString();
        assert.doesNotMatch(world.mirror + journal, /secret/);
        await assertAborted();
    });

    it("neither publishes a hook, nor runs one that the cluster names", async () => {
        const directory = mkdtempSync(join(tmpdir(), "quorate-hook-"));
        await laptop.killed("reboot --host w1 --hook-after secret", 1_000).catch(() => undefined);
        const status = JSON.parse(world.mirror);
        const journal = gunzipSync(Buffer.from(status.journal, "base64")).toString();
        assert.doesNotMatch(journal, /secret/);
        const edited = journal.replace('"settings":{', `"settings":{"hookAfter":"touch ${directory}/ran",`);
        const copy = gzipSync(edited).toString("base64");
        const signature = createHash("sha256").update(copy).digest("hex");
        world.mirror = JSON.stringify({ ...status, journal: copy, signature });
        assert.match(await assertAborted(), /the hooks of run \S+ are known only to its machine/);
        assert.ok(!existsSync(join(directory, "ran")));
        rmSync(directory, { recursive: true });
    });
});

describe("the run that a cluster names", () => {
    const named = (holder, runId) =>
        unfinishedRun({
            lease: { read: async () => ({ holder, lender: "" }) },
            mirror: { read: async () => JSON.stringify({ runId, hosts: {} }) },
        } as never);

    it("is ignored if its ID could name another directory", async () => {
        assert.equal(await named("", "20261121-220000-9f3a"), "20261121-220000-9f3a");
        for (const id of ["../../../.ssh", "..", "a/b"])
            assert.equal(await named(`ann@laptop pid 1 run ${id}`, id), undefined);
    });
});

describe("the copy of a journal", () => {
    const host = (name, state) => ({ kind: "host", time: "", host: name, state });
    const note = (name) => ({ kind: "note", time: "", host: name, key: "workloads", value: "[]" });
    const run = { kind: "run", time: "", runId: "a", action: "reboot", cluster: "c", plan: {}, settings: {} };
    const whole = (name) => [host(name, "away"), note(name), host(name, "done")];
    const kinds = (entries) =>
        unpackJournal(packJournal([run, ...entries])).map((each) => `${each.host ?? ""} ${each.kind}`.trim());

    it("has the notes of a finished host only until the next one starts", () => {
        assert.deepEqual(kinds(whole("w1")), ["run", "w1 host", "w1 note", "w1 host"]);
        assert.deepEqual(kinds([...whole("w1"), host("w2", "away")]), ["run", "w1 host", "w2 host"]);
    });

    it("counts as missing if it is damaged", () => assert.equal(unpackJournal("AAAA"), undefined));
});

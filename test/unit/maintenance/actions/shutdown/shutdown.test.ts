import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { defragJob, recoverJob } from "../../../../../maintenance/actions/actions";
import { podOrder } from "../../../../../maintenance/actions/shutdown/podOrder";
import { cordons } from "../../../../../maintenance/checks/cordons";
import { EtcdWorld } from "../../engine/simulation/etcdWorld";
import { PoweredWorld } from "../../engine/simulation/poweredWorld";
import { writingTo } from "../../../../fakes/podObjects";

const ALL = ["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2", "w3"];
const OTHER_MACHINE = "bob@ups pid 7 run 20260101-000000-aaaa";

async function exits(cluster: PoweredWorld, code: number, line: string, how?) {
    const result = await cluster.quorate(line, how);
    assert.equal(result.code, code, result.text);
    return result;
}

async function shutDown(cluster = new PoweredWorld()): Promise<PoweredWorld> {
    await exits(cluster, 0, "shutdown --yes");
    return cluster;
}

/** The verbs of the changes, without repetitions in a row. */
const verbs = ({ changes }: PoweredWorld) =>
    changes.map(({ what }) => what.split(" ")[0]).filter((verb, index, all) => verb !== all[index - 1]);

describe("quorate shutdown", () => {
    it("stops the operator, the primary, its replicas and storage, then the API servers, the workers and the rest, and keeps its lock", async () => {
        const cluster = new PoweredWorld();
        const { text } = await exits(cluster, 0, "shutdown --yes");
        assert.deepEqual(verbs(cluster), ["claim", "snapshot", "cordon", "keep", "delete", "stop", "poweroff"]);
        assert.deepEqual(cluster.did("delete"), ["operator", "db-2", "db-1", "db-3", "nfs-0"]);
        assert.deepEqual([cluster.on, cluster.world.violations], [[], []]);
        assert.deepEqual([...cluster.locks.keys()], ["cp1", "cp2", "cp3"]);
        assert.match(text, /regardless of PodDisruptionBudgets/);
        assert.doesNotMatch(text, /quorate unlock/);
        assert.match(text, /is shut down, after the snapshot sample-1; `quorate start` starts it$/m);
    });

    it("changes nothing in a dry run, without confirmation, or without a terminal", async () => {
        const cluster = new PoweredWorld();
        assert.match((await exits(cluster, 0, "shutdown --dry-run")).out, /^Would shut down sample:/);
        await exits(cluster, 130, "shutdown", { ask: async () => "no" });
        await exits(cluster, 4, "shutdown");
        assert.deepEqual([cluster.changes, cluster.record], [[], undefined]);
    });

    for (const volume of [
        { spec: writingTo("topics"), text: "emptyDir topics at /topics", entry: "shop/db/topics" },
        {
            spec: writingTo("db", { persistentVolumeClaim: { claimName: "db-1" } }),
            text: "hostPath /mnt/db",
            entry: "pvc:shop/db-1",
        },
    ])
        describe(`with data in ${volume.text}`, () => {
            let cluster;
            beforeEach(() => {
                cluster = new PoweredWorld();
                cluster.pods[0].spec = volume.spec;
                const spec = { claimRef: { namespace: "shop", name: "db-1" }, hostPath: { path: "/mnt/db" } };
                cluster.volumes.push({ spec, status: { phase: "Bound" } });
            });

            it("is refused until the printed entry is in `disposable`", async () => {
                const { text } = await exits(cluster, 4, "shutdown --yes");
                assert.ok(text.includes(`shop/db on w1 would lose its data in ${volume.text}`), text);
                assert.ok(text.includes(`- ${volume.entry}\n`), text);
                assert.deepEqual(cluster.changes, []);
                cluster.world.inventory.disposable = [volume.entry];
                const done = await exits(cluster, 0, "shutdown --yes");
                assert.match(
                    done.text,
                    /gave up the data of .* shop\/db on w1 in .*; accepted by the key `disposable`/,
                );
                assert.deepEqual([cluster.did("delete").includes("db-1"), [...cluster.withoutKubelet]], [true, []]);
            });

            it("asks at the prompt, and then still leaves the pod and its volumes in place", async () => {
                const questions = [];
                await exits(cluster, 0, "shutdown", { ask: async (question) => (questions.push(question), "yes") });
                assert.match(questions[0], /"yes" accepts these losses:\n.* shop\/db on w1 would lose its data/);
                assert.deepEqual(
                    [cluster.did("delete").includes("db-1"), [...cluster.withoutKubelet]],
                    [false, ["w1"]],
                );
            });

            it("leaves the pod and its volumes in place if the power is about to fail", async () => {
                assert.match((await exits(cluster, 0, "shutdown --deadline 8m")).text, /shop\/db on w1 would lose/);
                assert.deepEqual([cluster.on, cluster.did("delete").includes("db-1")], [[], false]);
                assert.deepEqual([...cluster.withoutKubelet], ["w1"]);
            });
        });

    it("is rolled back by a signal while pods stop", async () => {
        const cluster = new PoweredWorld();
        cluster.before = (change, signal) => change === "delete db-2" && signal();
        assert.match((await exits(cluster, 130, "shutdown --yes")).text, /rolled back, and sample keeps running/);
        cluster.assertStarted();
        assert.equal(cluster.record, undefined);
    });

    it("finishes in spite of a signal once the API servers stop", async () => {
        const cluster = new PoweredWorld();
        cluster.before = (change, signal) => change === "stop cp1" && signal();
        assert.deepEqual((await shutDown(cluster)).on, []);
    });

    function failingAt(failing): PoweredWorld {
        const cluster = new PoweredWorld();
        cluster.before = (change) => change.startsWith(failing) && Promise.reject(new Error("it broke"));
        return cluster;
    }

    for (const failing of ["snapshot", "cordon w2", "delete db-2"]) {
        it(`is rolled back if this fails: ${failing}`, async () => {
            const cluster = failingAt(failing);
            const { text } = await exits(cluster, 4, "shutdown --yes");
            assert.match(text, /it broke.*--deadline.*rolled back, and sample keeps running/);
            cluster.assertStarted();
        });

        it(`continues with a deadline, and exits with 4, if this fails: ${failing}`, async () => {
            const cluster = failingAt(failing);
            const { text } = await exits(cluster, 4, "shutdown --deadline 10m");
            assert.match(text, /told to shut down, but .* has not finished: .*it broke.*`quorate start` starts/);
            assert.deepEqual(cluster.on, []);
            if (failing === "cordon w2") assert.deepEqual(cluster.did("delete"), []);
        });
    }

    it("only warns if an API server cannot be stopped", async () => {
        const cluster = failingAt("stop cp2");
        assert.match((await exits(cluster, 0, "shutdown --yes")).text, /warning: continuing, although .*it broke/);
        assert.deepEqual(cluster.on, []);
    });

    it("shuts down what is left of a cluster without quorum", async () => {
        const cluster = new PoweredWorld();
        cluster.cutPower("cp1", "cp2");
        assert.match((await exits(cluster, 0, "shutdown --yes")).text, /the API is down, so all pods stop with/);
        assert.deepEqual([...cluster.withoutKubelet].sort(), ["w1", "w2", "w3"]);
        assert.deepEqual(cluster.on, []);
        assert.match((await exits(cluster, 4, "start")).text, /which of these hosts are fenced/);
    });

    it("gives an inhibitor a minute", async () => {
        const cluster = new PoweredWorld();
        cluster.inhibited.add("w2");
        const { changes, on } = await shutDown(cluster);
        const requests = changes.filter(({ what }) => what === "poweroff w2");
        assert.ok(requests.at(-1).at - requests[0].at >= 59_000);
        assert.deepEqual(on, []);
    });

    it("shuts down the host on which it runs last, when the others are off", async function () {
        if (process.platform !== "linux") this.skip();
        const cluster = new PoweredWorld();
        cluster.bootIds.w1 = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
        let onAtRequest;
        cluster.before = (change) => change === "poweroff w1" && (onAtRequest = cluster.on);
        await shutDown(cluster);
        assert.deepEqual(onAtRequest, ["w1"]);
    });

    it("names a host that stays on, and shuts down the others", async () => {
        const cluster = new PoweredWorld();
        cluster.before = (change) => change === "poweroff w2" && Promise.reject(new Error("sudo refused"));
        Object.assign(cluster.host("w3"), { upAt: Infinity, readyAt: Infinity });
        const { text } = await exits(cluster, 4, "shutdown --yes");
        assert.match(text, /w3 is on, but unreachable; w2 may still be on: sudo refused; check that, then run/);
        assert.deepEqual(cluster.on, ["w2", "w3"]);
    });

    it("names a host without a BMC that became unreachable before it was asked to shut down", async () => {
        const cluster = new PoweredWorld(undefined, { hasBmcs: false });
        cluster.before = (change) =>
            change === "stop cp1" && Object.assign(cluster.host("w2"), { upAt: Infinity, readyAt: Infinity });
        assert.match((await exits(cluster, 4, "shutdown --yes")).text, /w2 may still be on: it became unreachable/);
    });

    it("fails for a host whose fence agent does not confirm that it is off", async () => {
        const cluster = new PoweredWorld();
        cluster.host("w2").hasDeadBmc = true;
        const { text, seconds } = await exits(cluster, 4, "shutdown --yes");
        assert.match(text, /w2 may still be on: it has stopped responding, but its fence agent fails: .*fence_ipmilan/);
        assert.ok(seconds < 120, `${seconds} s`);
        assert.deepEqual(cluster.on, []);
    });

    it("asks a fence agent again that fails for a moment", async () => {
        const cluster = new PoweredWorld();
        cluster.before = (change) => {
            if (change !== "poweroff w2") return;
            cluster.host("w2").hasDeadBmc = true;
            void cluster.world.pause(20_000).then(() => (cluster.host("w2").hasDeadBmc = false));
        };
        await shutDown(cluster);
    });

    it("does not claim that a host without a BMC is off", async () => {
        const create = () => new PoweredWorld("lb1 cp1* w1+ w2+", { hasBmcs: false });
        const { out } = await exits(create(), 0, "shutdown --yes");
        assert.doesNotMatch(out, /is shut down/);
        assert.match(out, /no fence agent confirms that lb1, cp1, w1, w2 are off: check that before you cut the power/);
        assert.equal(JSON.parse((await exits(create(), 0, "shutdown --yes --json")).out).unconfirmed.length, 4);
    });

    it("keeps the lock of an interrupted restore, which stops it only without a deadline", async () => {
        const cluster = new PoweredWorld();
        const lock = { id: "0a", snapshot: "sample-1", holder: OTHER_MACHINE, since: "2026-01-01T00:00:00Z" };
        for (const host of ["cp1", "cp2", "cp3"]) cluster.locks.set(host, lock);
        assert.match((await exits(cluster, 4, "shutdown --yes --take-over")).text, /restore sample-1` was interrupted/);
        await exits(cluster, 0, "shutdown --deadline 5m");
        assert.deepEqual([cluster.on, [...cluster.locks.values()]], [[], [lock, lock, lock]]);
        assert.match((await exits(cluster, 75, "start")).text, /`quorate resume --take-over`/);
        assert.deepEqual(cluster.on, ALL.slice(0, 5));
    });

    it("waits for a live run, unless it has a deadline", async () => {
        const cluster = new PoweredWorld();
        const now = new Date();
        cluster.world.lease = { holder: OTHER_MACHINE, acquiredAt: now, renewedAt: now, durationSeconds: 60 };
        assert.match((await exits(cluster, 75, "shutdown --yes")).text, /pass --deadline/);
        assert.deepEqual(cluster.changes, []);
        await exits(cluster, 0, "shutdown --deadline 5m");
        assert.deepEqual([cluster.on, cluster.world.violations], [[], []]);
    });

    it("meets its deadline although a snapshot hangs, a pod never stops, an inhibitor blocks and the lock fails", async () => {
        const cluster = new PoweredWorld();
        cluster.before = (change) =>
            change.startsWith("claim")
                ? Promise.reject(new Error("read-only file system"))
                : change.startsWith("snapshot") && new Promise(() => undefined);
        Object.assign(cluster.pods[4], { graceSeconds: 1800, stopSeconds: 1800 });
        cluster.inhibited.add("cp1");
        const { seconds } = await exits(cluster, 4, "shutdown --deadline 2m");
        assert.ok(seconds <= 120, `${seconds} s`);
        assert.deepEqual(cluster.on, []);
        assert.ok(cluster.did("delete").includes("db-2"), "the primary was not stopped");
    });

    it("leaves a primary that does not stop in time its replicas and its storage", async () => {
        const cluster = new PoweredWorld();
        Object.assign(cluster.pods[1], { graceSeconds: 1800, stopSeconds: 180 });
        await exits(cluster, 4, "shutdown --deadline 2m");
        assert.deepEqual(cluster.did("delete"), ["operator", "db-2"]);
    });

    it("leaves the storage of a pod that stops only with its host, or not in time", async () => {
        for (const change of [{ toleratesCordon: true }, { graceSeconds: 1800, stopSeconds: 1800 }]) {
            const cluster = new PoweredWorld();
            Object.assign(cluster.pods[2], change);
            await exits(cluster, change.toleratesCordon ? 0 : 4, "shutdown --deadline 10m");
            assert.ok(cluster.did("delete").includes("db-1") && !cluster.did("delete").includes("nfs-0"));
        }
    });

    it("makes other commands name `quorate start` on hosts that were turned on by hand", async () => {
        const cluster = await shutDown();
        ALL.forEach((host) => cluster.pressButton(host));
        await cluster.world.pause(60_000);
        const before = cluster.changes.length;
        for (const command of ["reboot", "resume", "abort"])
            assert.match((await exits(cluster, 75, command)).text, /: run `quorate start`$/);
        assert.equal(cluster.changes.length, before);
    });
});

describe("quorate start", () => {
    it("turns on the servers, then the workers, and uncordons all nodes at the same time", async () => {
        const cluster = await shutDown();
        cluster.host("w3").trouble = "never-back";
        void cluster.world
            .pause(200_000)
            .then(() => (Object.assign(cluster.host("w3"), { trouble: "none" }), cluster.pressButton("w3")));
        const { out } = await exits(cluster, 0, "start --json");
        assert.deepEqual(cluster.did("on"), ["cp1", ...ALL.filter((host) => host !== "cp1")]);
        const times = (verb) => cluster.changes.filter(({ what }) => what.startsWith(verb)).map(({ at }) => at);
        assert.ok(Math.min(...times("on w")) > cluster.host("cp1").readyAt);
        assert.equal(new Set(times("uncordon")).size, 1);
        assert.ok(times("uncordon")[0] > cluster.host("w3").readyAt);
        cluster.assertStarted();
        assert.deepEqual([JSON.parse(out), cluster.record], [{ hosts: ALL, outOfService: [] }, undefined]);
    });

    it("asks once, and changes nothing in a dry run", async () => {
        const cluster = await shutDown();
        assert.match((await exits(cluster, 0, "start --dry-run")).out, /turn on lb1, lb2, cp1, cp2, cp3 with their/);
        assert.deepEqual(cluster.on, []);
        let questions = 0;
        await exits(cluster, 0, "start", { ask: async () => (questions++, "yes") });
        assert.equal(questions, 1);
    });

    it("takes over the lock of a shutdown from another machine", async () => {
        const cluster = await shutDown();
        cluster.locks.forEach((lock, host) => cluster.locks.set(host, { ...lock, holder: OTHER_MACHINE }));
        cluster.record = undefined;
        await exits(cluster, 0, "start --out-of-service none");
        cluster.assertStarted();
    });

    it("lists the hosts without a BMC, and waits while they are turned on in reverse order", async () => {
        const cluster = await shutDown(new PoweredWorld(undefined, { hasBmcs: false }));
        ALL.toReversed().forEach((host, index) => cluster.pressButton(host, 30 * index + 1));
        const { text } = await exits(cluster, 0, "start");
        assert.match(text, /wait until you have turned on lb1, lb2, cp1, cp2, cp3 by hand/);
        cluster.assertStarted();
    });

    it("asks for a hand where a BMC is dead, or controls another machine", async () => {
        const cluster = new PoweredWorld();
        cluster.fence("w3");
        cluster.pods.length = 2;
        cluster.host("w1").host.power.options.ip = "w3";
        await shutDown(cluster);
        cluster.host("w2").hasDeadBmc = true;
        for (const host of ["w1", "w2"]) cluster.pressButton(host, 120);
        const { text } = await exits(cluster, 0, "start");
        assert.match(text, /turned on w1 by hand[^]*turn w2 on by hand: fence_ipmilan/);
        cluster.assertStarted(["w3"]);
    });

    it("names a worker that stays off, starts the rest, and finishes when it is run again", async () => {
        const cluster = await shutDown();
        cluster.pods[2].home = "w1";
        cluster.host("w3").trouble = "never-back";
        const { text, seconds } = await exits(cluster, 4, "start --boot-timeout 2m");
        assert.match(text, /sample is up, but w3 has not come up within 120s \(no SSH\); .* run `quorate start` again/);
        assert.ok(seconds < 180, `${seconds} s`);
        assert.deepEqual([cluster.cordoned, cluster.locks.size], [["w3"], 0]);
        const nodes = [{ name: "w3", cordoned: true, cordonedByRun: cluster.host("w3").cordonedBy }];
        assert.equal(cordons.findings({ nodes, goingDown: [] })[0].next, "run `quorate start`");
        cluster.cutPower("w3");
        cluster.host("w3").trouble = "none";
        await exits(cluster, 0, "start");
        cluster.assertStarted();
    });

    for (const host of ["w3", "cp2", "lb2"])
        it(`leaves a fenced host off, also from another machine with the printed command: ${host}`, async () => {
            for (const hasRecord of [true, false]) {
                const cluster = new PoweredWorld();
                cluster.pods[2].node = cluster.pods[2].home = "w1";
                cluster.fence(host);
                const [, printed] = /`quorate (start.*)` starts it/.exec(
                    (await exits(cluster, 0, "shutdown --yes")).text,
                );
                if (!hasRecord) cluster.record = undefined;
                const { text } = await exits(cluster, 0, hasRecord ? "start" : printed);
                assert.match(text, new RegExp(`is up and healthy, without ${host}$`, "m"));
                cluster.assertStarted([host]);
            }
        });

    it("keeps an operator's cordon", async () => {
        const cluster = new PoweredWorld();
        cluster.host("cp3").cordonedBy = "human";
        await exits(await shutDown(cluster), 0, "start");
        assert.deepEqual(cluster.cordoned, ["cp3"]);
    });

    for (const areReady of [false, true])
        it(`gets past a webhook that fails closed on Nodes, and restores it${areReady ? ", once they are Ready" : ""}`, async () => {
            const cluster = await shutDown(Object.assign(new PoweredWorld(), { webhook: { isExempt: false } }));
            if (areReady) ALL.forEach((host) => cluster.pressButton(host));
            await cluster.world.pause(60_000);
            assert.match(
                (await exits(cluster, 0, "start")).text,
                /webhook policy.example.com is down and fails closed/,
            );
            cluster.assertStarted();
        });

    it("does not wait for a workload that was broken before the shutdown, but names a new fault", async () => {
        const cluster = new PoweredWorld();
        const fault = (name) => ({ node: "", key: name, ready: 0, text: `${name} has 0 of 1 pods available` });
        cluster.faults.push(fault("old"));
        assert.ok((await exits(await shutDown(cluster), 0, "start")).seconds < 60);
        await shutDown(cluster);
        cluster.faults.push(fault("new"));
        assert.match((await exits(cluster, 4, "start")).text, /sample is up, but new has 0 of 1 pods available; check/);
    });

    for (const [host, line, how] of [
        ["w3", "start --out-of-service none"],
        ["w3", "start", { ask: async () => "yes" }],
        ["cp2", "start --out-of-service cp2"],
    ])
        it(`turns on no server after an outage, on a machine that has never seen the cluster, until the operator answers: ${line}`, async () => {
            const cluster = new PoweredWorld();
            cluster.fence(host);
            cluster.cutPower(...ALL);
            for (const [unanswered, terminal] of [["start"], ["start --yes"], ["start --yes", how]])
                assert.match((await exits(cluster, 4, unanswered, terminal)).text, /--out-of-service none/);
            assert.deepEqual(cluster.on, []);
            await exits(cluster, 0, line, how);
            cluster.assertStarted([host]);
        });

    for (const ending of ["shutdown", "outage"])
        it(`lets the pods of a worker wait while it boots, after this: ${ending}`, async () => {
            const cluster = Object.assign(new PoweredWorld(), { noted: [] });
            if (ending === "shutdown") assert.ok((await shutDown(cluster)).awaited.has("w3"));
            else cluster.cutPower(...ALL);
            const awaited = [];
            cluster.before = (change) => /^(on|uncordon) w3/.test(change) && awaited.push(cluster.awaited.has("w3"));
            await exits(cluster, 0, "start --yes");
            assert.deepEqual(new Set(awaited), new Set([true]));
            cluster.assertStarted();
        });

    for (const host of ["cp2", "lb1", "w3"])
        for (const noted of [[host], []])
            it(`needs no option after an outage, with ${host} fenced from ${noted.length > 0 ? "this" : "another"} machine`, async () => {
                const cluster = Object.assign(new PoweredWorld(), { noted });
                cluster.fence(host);
                cluster.cutPower(...ALL);
                await exits(cluster, 0, "start --yes");
                assert.equal(cluster.did("on").includes(host), noted.length === 0 && host !== "w3");
                if (noted.length === 0) cluster.world.violations.length = 0;
                cluster.assertStarted([host]);
            });

    it("needs no answer after an outage if the hosts that are on will have quorum", async () => {
        const cluster = new PoweredWorld();
        cluster.fence("cp2");
        cluster.cutPower(...ALL);
        for (const host of ["cp1", "cp3"]) cluster.pressButton(host);
        await cluster.world.pause(1);
        await cluster.world.pause(cluster.host("cp3").upAt - cluster.world.now);
        for (const host of ["cp1", "cp3"]) cluster.host(host).readyAt += 60_000;
        await exits(cluster, 0, "start --yes");
        cluster.assertStarted(["cp2"]);
    });

    for (const host of ["cp1", "cp2", "lb1"])
        for (const ending of ["shutdown", "outage", "shutdown here without quorum"])
            it(`does not trust its record after a start elsewhere, a fence of ${host} and this: ${ending}`, async () => {
                const cluster = await shutDown();
                const { record } = cluster;
                await exits(cluster, 0, "start");
                cluster.fence(host);
                if (ending === "shutdown") await shutDown(cluster);
                else cluster.cutPower(...(ending === "outage" ? ALL : ["cp1", "cp2"]));
                cluster.record = record;
                if (ending.endsWith("quorum")) await shutDown(cluster);
                cluster.changes.length = 0;
                assert.match((await exits(cluster, 4, "start --yes")).text, /--out-of-service none/);
                await cluster.world.pause(60_000);
                await exits(cluster, 4, "start --yes");
                assert.deepEqual([cluster.on, cluster.did("on")], [[], ending.endsWith("quorum") ? [] : ["cp1"]]);
                cluster.world.violations.length = 0;
                await exits(cluster, 0, `start --out-of-service ${host}`);
                cluster.assertStarted([host]);
            });

    it("has a way forward if the hosts with the lock are reachable only through a load balancer", async () => {
        const cluster = await shutDown();
        const servers = ["cp1", "cp2", "cp3"].map((host) =>
            Object.assign(cluster.host(host), { trouble: "never-back" }),
        );
        assert.match((await exits(cluster, 4, "start --boot-timeout 1m")).text, /SSH bastion.*--out-of-service none/);
        cluster.cutPower(...ALL);
        for (const host of servers) host.trouble = "none";
        await exits(cluster, 0, "start --out-of-service none");
    });

    it("checks its record on a host whose BMC works", async () => {
        const cluster = await shutDown();
        cluster.host("cp1").hasDeadBmc = true;
        cluster.pressButton("cp1", 200);
        await exits(cluster, 0, "start");
        assert.ok(cluster.changes.find(({ what }) => what === "on w1").at < cluster.host("cp1").upAt);
    });

    it("does not trust an earlier shutdown about fences once the cluster has run again", async () => {
        const cluster = await shutDown();
        cluster.faults.push({ node: "", key: "new", ready: 0, text: "new has 0 of 1 pods available" });
        await exits(cluster, 4, "start");
        cluster.fence("cp3");
        cluster.cutPower(...ALL);
        assert.match((await exits(cluster, 4, "start")).text, /which of these hosts are fenced/);
        assert.deepEqual(cluster.on, []);
    });

    it("names the hosts that keep etcd from its quorum, and turns on no worker", async () => {
        const cluster = await shutDown();
        for (const host of ["cp1", "cp2"]) cluster.host(host).trouble = "never-back";
        const { text } = await exits(cluster, 1, "start --boot-timeout 1m --ready-timeout 1m");
        assert.match(text, /no API server is ready \(cp1: no SSH; cp2: no SSH; cp3: .*quorate recover/);
        assert.deepEqual(cluster.did("on"), ["cp1", "cp2", "cp3", "lb1", "lb2"]);
    });

    for (const stalled of ["readyz", "connect"])
        it(`waits for API servers that stall after the first was ready: ${stalled}`, async () => {
            const cluster = await shutDown();
            let checks = 0;
            cluster.stalls = (check) => check === stalled && ++checks <= 9 && (checks > 1 || check === "connect");
            await exits(cluster, 0, "start");
            assert.ok(checks > 9);
            cluster.assertStarted();
        });

    it("waits for an API server that denies everything because it has not read its RBAC rules yet", async () => {
        const cluster = await shutDown();
        let checks = 0;
        cluster.stalls = (check) => check === "rbac" && ++checks <= 3;
        await exits(cluster, 0, "start");
        assert.ok(checks > 3);
        cluster.assertStarted();
    });

    it("keeps the lock if a signal comes before the uncordon", async () => {
        const cluster = await shutDown();
        cluster.before = (change, signal) => change === "on w1" && signal();
        assert.match((await exits(cluster, 130, "start")).text, /not finished: run `quorate start` again/);
        assert.equal(cluster.locks.size, 3);
    });

    it("refuses an unknown host", async () => {
        await exits(await shutDown(), 2, "start --out-of-service w9");
    });
});

describe("the guide to a shutdown", () => {
    it("shows the plans that the commands print", async () => {
        const guide = readFileSync(`${__dirname}/../../../../../docs/guide/shutdown.md`, "utf8");
        const likeLab = new PoweredWorld();
        likeLab.pods.length = 0;
        likeLab.world.inventory = { ...likeLab.world.inventory, snapshotPolicy: null };
        const shutdown = await exits(likeLab, 0, "shutdown --dry-run");
        const start = await exits(await shutDown(), 0, "start --dry-run");
        for (const { out } of [shutdown, start])
            assert.ok(guide.replaceAll(" --stack lab", "").includes(out.replace("sample", "lab")), out);
    });
});

describe("the lock of a shutdown from another machine", () => {
    function lockedWorld(): EtcdWorld {
        const world = new EtcdWorld();
        const lock = { id: "0a", snapshot: "quorate shutdown", holder: OTHER_MACHINE, since: "2026-01-01T00:00:00Z" };
        world.hosts.forEach((host) => (host.lock = lock));
        return world;
    }

    it("yields to the recovery that a failed start advises", async () => {
        const world = lockedWorld();
        world.lose("cp2", "cp3");
        assert.equal((await world.run((cluster) => recoverJob(cluster, { gone: [] }))).error, "");
        world.assertHealthy("recovered");
    });

    it("does not yield to routine maintenance", async () => {
        const { error } = await lockedWorld().run((cluster) => defragJob(cluster, { force: true }));
        assert.match(error, /run `quorate start`$/);
    });
});

describe("the order in which a shutdown deletes pods", () => {
    const pod = (name, change = {}) => ({
        namespace: "a",
        name,
        uid: name,
        owner: "StatefulSet/s",
        storage: true,
        ...change,
    });
    const order = (pods, webhooks = []) =>
        podOrder(
            pods,
            [],
            { storage: new Set(), webhooks: new Map(webhooks.map((uid) => [uid, [""]])) },
            new Set(["data"]),
        );

    it("has ordinal 0 last, unless a PDB marks a primary", () => {
        const { waves } = order([pod("s-0"), pod("s-1"), pod("s-10"), pod("web", { storage: false })]);
        const names = Object.values(waves).map((wave) => wave.map(({ name }) => name));
        assert.deepEqual(names, [["s-1", "s-10"], ["s-0"], [], []]);
    });

    it("leaves out the pods whose deletion would lose something, or gain nothing", () => {
        const pods = [
            pod("bare", { owner: "" }),
            pod("data"),
            pod("tolerant", { toleratesCordon: true }),
            pod("webhook"),
        ];
        const { waves, kept } = order(pods, ["webhook"]);
        assert.deepEqual([Object.values(waves).flat(), kept.map((each) => each.pod)], [[], pods]);
    });
});

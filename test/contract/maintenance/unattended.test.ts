import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Notifier } from "../../../maintenance/engine/notifier";
import { querySucceeded } from "../../../maintenance/checks/facts/queryResult";
import { statusReport } from "../../../maintenance/report/statusReport";
import { fakeIo } from "../../fakes/fakeIo";
import { sampleInventory } from "../../fakes/sampleCluster";
import { observation } from "../../fakes/sampleFacts";
import { OLD_RELEASE } from "../../fakes/sampleReleases";
import { assertNothingBroken, assertNothingLeft } from "../../unit/maintenance/engine/simulation/invariants";
import { random } from "../../unit/maintenance/engine/simulation/random";
import { shapedWorld } from "../../unit/maintenance/engine/simulation/shapedWorld";
import { simPorts } from "../../unit/maintenance/engine/simulation/simPorts";
import { stage } from "../../unit/maintenance/engine/simulation/simReleases";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";
import { ClusterInUse } from "./clusterInUse";
import { ManagementHost } from "./managementHost";

const HOUR = 3_600_000;
const PATCH = ["upgrade", "--packages", "all", "--unattended"];
const REBOOT = ["reboot", "--unattended"];
const WINDOW = ["--window", "daily 02:00-03:00 UTC"];

describe("unattended runs", () => {
    let world, host;
    beforeEach(async () => {
        world = idleWorld({ ...sampleInventory(), release: OLD_RELEASE });
        stage(world, OLD_RELEASE, OLD_RELEASE);
        world.pods.set("web-1", { uid: "web-1", owner: "web", node: "w1", readyAt: 0, storage: false });
        publish();
        host = await new ManagementHost().start(
            world,
            simPorts(world, random(1), () => undefined),
        );
    });
    afterEach(() => host.close());

    function publish(change = { updates: ["linux-image"], hasKernelUpdate: true }) {
        for (const each of Object.values(world.releases.hosts)) Object.assign(each, change);
    }
    const boots = () => [...world.hosts.values()].map((each) => each.boots);
    const total = () => boots().reduce((sum, each) => sum + each);
    const cordonedNodes = () => [...world.hosts].filter(([, each]) => each.cordonedBy).map(([name]) => name);
    const tomorrowAt = (hour) => (world.now = (Math.floor(world.now / (24 * HOUR)) * 24 + 24 + hour) * HOUR);
    const files = (name) => readdirSync(host.home, { recursive: true }).filter((path) => path.endsWith(name));
    const advisedCommand = (text) => /`quorate (unpause [^`]+)`/.exec(text)[1].split(" ");
    const outcomes = () =>
        host.notices.map(({ state, exitCode, verdict }) => [state, exitCode, verdict].join(" ").trim());

    async function exits(code, ...args) {
        const result = await host.quorate(...args);
        assert.equal(result.code, code, result.text);
        return result.text;
    }

    /** Runs a callback once, before the next such request that is not a dry run. */
    function at(wanted, work) {
        host.before = (request, _subject, options) => {
            if (request !== wanted || options?.dryRun) return undefined;
            host.before = () => undefined;
            return work();
        };
    }

    async function staysStopped(args = PATCH) {
        const [before, touched] = [boots(), []];
        host.before = (request) =>
            /\.(cordon|install|reboot|handOver|uncordon)$/.test(request) && touched.push(request);
        for (let count = 0; count < 10; count++) await exits(4, ...args);
        assert.deepEqual([boots(), touched, host.notices.length], [before, [], 1]);
    }

    async function status() {
        const unattended = querySucceeded(await host.store.read());
        const { findings } = statusReport(observation(() => ({ unattended, observedAt: new Date(world.now) })));
        return findings
            .filter(({ check }) => check === "unattended-runs")
            .map(({ message }) => message)
            .join("\n");
    }

    it("patch every host exactly once in two short windows, and are quiet otherwise", async () => {
        for (const expected of [4, 8, 8]) {
            tomorrowAt(1);
            assert.match(await exits(0, ...PATCH, ...WINDOW), /^quorate: the window .* is closed\n$/);
            tomorrowAt(2);
            await exits(0, ...PATCH, ...WINDOW, "--host-delay", "15m");
            assert.equal(total(), expected);
        }
        assert.deepEqual(new Set(boots()), new Set([1]));
        assert.deepEqual(outcomes(), ["stopped 0 within budget", "finished 0 within budget"]);
        assert.equal(files("journal.ndjson").length, 2);
        assertNothingBroken(world);
        assertNothingLeft(world);
    });

    for (const args of [PATCH, REBOOT])
        it(`reach every host, although all are due again before each window: ${args[0]}`, async () => {
            for (let day = 0; day < 2; day++) {
                publish({ needsReboot: true });
                tomorrowAt(2);
                await exits(0, ...args, ...WINDOW, "--host-delay", "15m");
            }
            assert.deepEqual(new Set(boots()), new Set([1]));
            assertNothingBroken(world);
        });

    it("change only what is due, and never activate a staged release", async () => {
        for (const each of world.hosts.values()) each.certificatesEnd = world.now + 31 * 24 * HOUR;
        assert.match(await exits(0, ...REBOOT), /Nothing to reboot/);
        assert.match(await exits(0, "certs", "renew", "--unattended"), /No certificate/);
        assert.match(await exits(0, "certs", "renew", "--within", "40d", "--unattended"), /is new/);
        await exits(2, "upgrade", "--unattended");
        await exits(2, ...PATCH, "--reboot", "always");
        const { release } = world.inventory;
        world.inventory = { ...world.inventory, release: (world.releases.staged = { ...release, runc: "9.0.0" }) };
        await exits(0, ...PATCH);
        assert.equal(world.releases.hosts.w1.files, release);
    });

    it("work with the command line and the window of the example unit", async () => {
        const read = (name, pattern) =>
            pattern.exec(readFileSync(join(__dirname, "../../../examples/systemd", name), "utf8"))[1];
        const line = read("quorate-patch.service", /^ExecStart=\S+ (.*)/m).replace(
            "$PATCH_OPTIONS",
            read("quorate.env", /^PATCH_OPTIONS="(.*)"/m),
        );
        do tomorrowAt(2);
        while (new Date(world.now).getUTCDay() !== 1);
        await exits(0, ...line.split(" "), "--window", read("quorate.env", /^QUORATE_WINDOW="(.*)"/m));
        assert.equal(total(), 8);
    });

    it("write and send nothing in a dry run", async () => {
        assert.match(await exits(0, ...PATCH, "--dry-run"), /w1/);
        assert.deepEqual([host.stored, host.notices, files("")], [undefined, [], []]);
    });

    it("report in a dry run that their window is closed, also with nothing due", async () => {
        tomorrowAt(12);
        assert.match(await exits(0, ...REBOOT, ...WINDOW, "--dry-run"), /the window .* is closed/);
    });

    it("are quiet outside their window while the run of another timer is alive", async () => {
        at("pods.evict", () => host.kill());
        await exits("killed", ...PATCH);
        const holder = world.lease.holder.replace(String(process.pid), String(process.ppid));
        const { read } = host.ports.lease;
        let renewals = 0;
        host.ports.lease.read = async () => {
            renewals++;
            return { ...(await read()), holder, resourceVersion: `renewal-${renewals}` };
        };
        tomorrowAt(12);
        await exits(0, "certs", "renew", "--unattended", ...WINDOW);
        assert.deepEqual([host.notices, await status(), cordonedNodes().length], [[], "", 1]);
        await exits(75, "certs", "renew", "--unattended");
    });

    describe("with a drained host", () => {
        const rebooted = () => [...world.hosts].flatMap(([name, each]) => (each.boots > 0 ? name : [])).sort();

        it("patch the hosts that can safely go down, and then report the others", async () => {
            await exits(0, "drain", "cp1");
            assert.doesNotMatch(await exits(0, ...PATCH, "--dry-run"), /cp2 \(/);
            await exits(0, ...PATCH, "--out-of-service", "w3");
            await exits(0, ...PATCH);
            assert.deepEqual(rebooted(), ["lb1", "lb2", "w1", "w2", "w3"]);
            assert.match(await exits(4, ...PATCH), /no second control plane/);
            await exits(0, "undrain", "cp1");
            await exits(0, ...PATCH);
            assert.deepEqual(new Set(boots()), new Set([1]));
            assertNothingBroken(world);
        });

        it("patch every host but the last ingress server, and then report that one", async () => {
            const { inventory } = shapedWorld("lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3");
            Object.assign(world, idleWorld({ ...inventory, release: OLD_RELEASE }));
            await exits(0, "drain", "w1");
            assert.match(await exits(0, ...PATCH), /w2: deferred/);
            assert.deepEqual(rebooted(), ["cp1", "cp2", "cp3", "lb1", "lb2", "w3"]);
            assert.match(await exits(4, ...PATCH), /ingress .* is down while w2 restarts/);
        });

        it("touch no other host if they select only its peers", async () => {
            await exits(0, "drain", "cp1");
            await exits(4, ...PATCH, "cp2");
            await exits(4, ...PATCH, "--role", "control-plane");
            assert.equal(total(), 0);
        });

        for (const args of [PATCH, ["reboot"], ["certs", "renew"]])
            it(`skip it in its pool: ${args[0]}`, async () => {
                await exits(0, "drain", "w1");
                assert.match(await exits(0, ...args, "--pool", "default"), /w1 is drained by/);
                assert.deepEqual(rebooted(), args[0] === "certs" ? [] : ["w2", "w3"]);
            });
    });

    describe("after SIGKILL", () => {
        for (const request of ["pods.evict", "packages.install", "hosts.reboot", "nodes.uncordon"])
            it(`at ${request}, return the host even outside the window, and continue in the next`, async () => {
                at(request, () => host.kill());
                await exits("killed", ...PATCH);
                assert.equal(cordonedNodes().length, 1);
                tomorrowAt(12);
                await exits(0, ...PATCH, ...WINDOW);
                assert.deepEqual([cordonedNodes(), world.lease.holder, host.notices.length], [[], "", 1]);
                assert.match(host.notices[0].text, /has died/);
                assertNothingLeft(world);
                await exits(0, ...PATCH);
                assert.deepEqual(new Set(boots()), new Set([1]));
                assertNothingBroken(world);
            });

        it("survive a kill of the rollback, too", async () => {
            for (const request of ["pods.evict", "nodes.uncordon"]) {
                at(request, () => host.kill());
                await exits("killed", ...PATCH);
            }
            await exits(0, ...PATCH);
            assert.deepEqual([total(), outcomes()], [8, ["finished 0 within budget"]]);
        });

        it("release the lock of a run that had already stopped at the end of its window", async () => {
            tomorrowAt(2);
            const hasEnded = () =>
                files("journal.ndjson").some((path) => readFileSync(join(host.home, path), "utf8").includes('"end"'));
            host.before = (request) => request.startsWith("lease.") && hasEnded() && host.kill();
            await exits("killed", ...PATCH, ...WINDOW, "--host-delay", "2h");
            host.before = () => undefined;
            await exits(0, ...PATCH);
            assert.deepEqual(new Set(boots()), new Set([1]));
        });

        it("report the rollback, even if a known refusal follows it", async () => {
            await exits(4, ...PATCH, "--hook-before", "false");
            at("pods.evict", () => host.kill());
            await exits("killed", ...PATCH);
            for (let count = 0; count < 2; count++) await exits(4, ...PATCH, "--hook-before", "false");
            assert.deepEqual(
                host.notices.map(({ text }) => text.includes("has died")),
                [false, true],
            );
        });

        it("start no run after a signal during the rollback", async () => {
            at("packages.install", () => host.kill());
            await exits("killed", ...PATCH);
            at("nodes.uncordon", () => host.interrupt());
            await exits(130, ...PATCH);
            assert.deepEqual([total(), cordonedNodes()], [0, []]);
        });

        it("leave an operator's run alone, and report the lock once", async () => {
            at("pods.evict", () => host.kill());
            await exits("killed", "reboot");
            await exits(75, ...PATCH);
            await exits(75, ...PATCH);
            assert.deepEqual([cordonedNodes().length, outcomes()], [1, ["started", "refused 75 not measured"]]);
            assert.match(await status(), /upgrade is blocked since/);
            await exits(0, "unpause");
            assert.doesNotMatch(await status(), /upgrade is blocked since/);
            await exits(0, "abort");
            await exits(0, ...PATCH);
            assert.equal(await status(), "");
        });

        it("leave a run alone that an operator has unlocked", async () => {
            at("hosts.reboot", () => host.kill());
            await exits("killed", ...PATCH);
            world.lease = undefined;
            tomorrowAt(12);
            await exits(0, ...PATCH, ...WINDOW);
            assert.equal(total(), 0);
        });
    });

    describe("touch no other host, and notify once, after", () => {
        it("an update that breaks a host, until the operator accepts that", async () => {
            const args = [...PATCH, "--role", "worker"];
            world.hosts.get("w1").trouble = "never-back";
            await exits(1, ...args);
            await staysStopped(args);
            assert.match(host.notices[0].text, /w1 failed in phase/);
            Object.assign(world.hosts.get("w1"), { upAt: 0, readyAt: 0, ingressReadyAt: 0 });
            await exits(0, "abort");
            await exits(4, "unpause");
            await exits(4, "unpause", "--accept-faults", "another");
            await exits(4, "certs", "renew", "--unattended");
            await exits(0, ...advisedCommand(host.notices[0].text));
            await exits(0, ...args);
            assert.equal(total(), 3);
        });

        for (const next of ["w2", "lb1"])
            it(`an update that breaks a workload, with ${next} next, until it has recovered`, async () => {
                const cluster = await new ClusterInUse().start();
                try {
                    world = cluster.world;
                    Object.assign(host, { world, ports: cluster.ports });
                    cluster.ports.hosts.rebootRequired = async (name) =>
                        ["w1", next].includes(name) && world.hosts.get(name).boots === 0;
                    const pod = cluster.add("Deployment/app", "app", "w1", { pin: "selector" });
                    cluster.operator = () => (pod.isBroken = total() > 0);
                    await exits(4, ...REBOOT, "--health-timeout", "10s");
                    await staysStopped(REBOOT);
                    world.hosts.get("cp1").certificatesEnd = world.now + 24 * HOUR;
                    await exits(0, "certs", "renew", "--unattended", "--dry-run");
                    cluster.operator = () => (pod.isBroken = false);
                    await exits(0, ...REBOOT);
                    assert.equal(total(), 2);
                } finally {
                    await cluster.close();
                }
            });

        for (const [hosts, code] of [
            ["w1,w2", 4],
            ["w1", 5],
        ])
            it(`an error budget that the first of ${hosts} exceeds`, async () => {
                host.exceeded = () => (total() > 0 ? "3 failed requests" : "");
                await exits(code, ...PATCH, hosts);
                host.exceeded = () => "";
                await staysStopped();
                assert.deepEqual([total(), host.notices[0].verdict], [1, "over budget"]);
                await exits(0, ...advisedCommand(await status()));
                assert.equal(await status(), "");
                await exits(0, ...PATCH);
            });

        it("an update that leaves a service unable to start, although the host returns to service", async () => {
            publish({ hasKernelUpdate: false });
            host.ports.hosts.rebootObstacles = async (name) => ({
                problems:
                    world.releases.hosts[name].updates.length === 0 ? ["containerd rejects its configuration"] : [],
                warnings: [],
            });
            assert.match(await exits(4, ...PATCH), /containerd rejects/);
            assert.deepEqual(cordonedNodes(), []);
            await staysStopped();
        });

        it("a fault that the cluster could not store at first", async () => {
            host.exceeded = () => ((host.isStoreDown = total() > 0) ? "3 failed requests" : "");
            await exits(4, ...PATCH);
            Object.assign(host, { exceeded: () => "", isStoreDown: false });
            await staysStopped();
        });

        it("a host that still requires a reboot after its reboot", async () => {
            host.ports.hosts.rebootRequired = async () => true;
            assert.match(await exits(4, ...REBOOT), /w1 still requires a reboot/);
            await staysStopped(REBOOT);
        });
    });

    it("renew certificates after an exceeded error budget, which still stops the others", async () => {
        host.exceeded = () => (total() > 0 ? "3 failed requests; the error budget is 0" : "");
        await exits(4, ...PATCH);
        host.exceeded = () => "";
        for (const each of world.hosts.values()) each.certificatesEnd = world.now + 24 * HOUR;
        assert.match(await exits(0, "certs", "renew", "--unattended"), /is new/);
        await exits(4, ...PATCH);
    });

    describe("and quorate pause", () => {
        const PAUSE = ["pause", "--for", "2h", "--reason", "release freeze"];

        it("are quiet until it expires, which status shows", async () => {
            await exits(0, ...PAUSE);
            await exits(0, ...PATCH);
            assert.deepEqual([total(), host.notices], [0, []]);
            assert.match(await status(), /paused by \S+@\S+ until \S+: release freeze/);
            world.now += 2 * HOUR;
            assert.equal(await status(), "");
            await exits(0, ...PATCH);
            assert.equal(total(), 8);
        });

        it("stop after the current host, while an operator's runs still work", async () => {
            at("hosts.reboot", () => exits(0, ...PAUSE));
            await exits(0, ...PATCH);
            assert.deepEqual([total(), cordonedNodes()], [1, []]);
            await exits(0, "reboot", "w1");
            await exits(0, "unpause");
            await exits(0, ...PATCH);
            assert.equal(total(), 9);
        });

        it("do not overwrite each other", async () => {
            await Promise.all([exits(0, ...PAUSE), exits(0, ...REBOOT)]);
            assert.deepEqual(Object.keys(host.stored.data), ["pause", "schedule.reboot"]);
        });

        it("start no host if the pause cannot be read", async () => {
            at("hosts.reboot", () => (host.isStoreDown = true));
            assert.match(await exits(4, ...PATCH), /could not check/);
            host.isStoreDown = false;
            host.stored.data.pause = "{}";
            assert.match(await exits(2, ...PATCH), /is damaged/);
            host.stored.metadata.annotations["quorate.dev/format-version"] = "2";
            assert.match(await exits(2, ...PATCH), /newer quorate/);
            assert.equal(total(), 1);
        });

        it("need a reason and an expiry", async () => {
            for (const args of [PAUSE.slice(0, 3), PAUSE.with(2, "0s"), PAUSE.with(2, "400d"), PAUSE.with(4, " ")])
                await exits(2, ...args);
        });
    });

    it("keep 30 of their runs, the samples of two, and all of an operator's", async () => {
        await exits(0, "reboot", "w1");
        host.notices.length = 0;
        for (let count = 0; count < 33; count++) await exits(4, ...PATCH, "--hook-before", "false");
        assert.deepEqual([files("journal.ndjson").length, host.notices.length], [31, 1]);
        assert.ok(files("samples.ndjson").length <= 3);
    });

    it("also delete old runs whose prober did not start", async () => {
        host.prober = () => assert.fail("the prober exited");
        for (let count = 0; count < 32; count++) await exits(1, ...PATCH);
        assert.deepEqual([files("journal.ndjson").length, host.notices.length], [30, 1]);
    });

    describe("and other commands notify", () => {
        it("of the start, and of the end with the verdict, also if the webhook fails", async () => {
            Object.assign(host, { exceeded: () => "3 failed requests", webhookStatus: 500 });
            assert.match(await exits(5, "reboot", "w1"), /warning: the webhook responded with 500/);
            assert.deepEqual(outcomes(), ["started", "finished 5 over budget"]);
        });

        it("of a cluster file that cannot be read, until the webhook accepts the notice", async () => {
            for (const webhookStatus of [500, 204, 204]) {
                host.webhookStatus = webhookStatus;
                await exits(2, ...PATCH, "--cluster", `${host.home}/missing.yaml`);
            }
            assert.deepEqual(outcomes(), Array(2).fill("refused 2 not measured"));
        });

        it("of an unchanged refusal daily, and of a new refusal immediately", async () => {
            const { io } = fakeIo({ environment: { XDG_STATE_HOME: host.home } });
            const invocation = { url: host.url, command: "reboot", source: "prod", unattended: true };
            for (let hour = 0; hour < 30; hour++, world.now += HOUR) {
                const notifier = new Notifier(invocation, io, host.ports.clock);
                notifier.add(
                    `worker-${hour === 5 ? 2 : 1} is down${hour % 2 ? "\n  warning: a pod is not ready" : ""}`,
                );
                notifier.add(`for ${hour}h`);
                await notifier.finish(4);
            }
            assert.deepEqual(
                host.notices.map(({ text }) => text.split(" ").at(-1)),
                ["0h", "5h", "24h"],
            );
        });
    });
});

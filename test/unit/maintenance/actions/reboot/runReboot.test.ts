import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import type { RebootRequest } from "../../../../../maintenance/actions/reboot/reboot";
import { Duration } from "../../../../../model/duration";
import { EXIT, exitCodeOf } from "../../../../../maintenance/base/exitCodes";
import type { Io } from "../../../../../maintenance/base/io";
import { rebootCluster } from "../../../../../maintenance/cli/session";
import type { RunOptions } from "../../../../../maintenance/cli/options/runOptions";
import { runIds, runsFolder } from "../../../../../maintenance/engine/journal/runFolder";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { CLEAN_PACKAGES } from "../../../../fakes/sampleReleases";
import { simCluster } from "../../cli/simExecution";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";
import { REBOOT_W1 } from "./sampleRebootOptions";
import { changeObjects } from "../../../../fakes/memoryReads";

describe("a reboot from start to finish", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    function setUp() {
        const world = idleWorld(sampleInventory());
        const ports = simPorts(world, random(1), () => undefined);
        let interrupt: () => void = () => assert.fail("nobody listens to signals");
        const change: Partial<Io> = {
            environment: { XDG_STATE_HOME: directory },
            onInterrupt: (stop) => (interrupt = stop),
        };
        const { io, printed } = fakeIo(change);
        const reboot = (options: Partial<RebootRequest & RunOptions> = {}, more: Partial<Io> = {}) =>
            rebootCluster(simCluster(world, ports), { ...REBOOT_W1, ...options }, { ...io, ...more });
        const runs = runsFolder(world.inventory.clusterName, io.environment);
        return { world, ports, reboot, printed, runs, interrupt: () => interrupt() };
    }

    /** Asserts exit status 130, and that no run, lock or change is left. */
    async function assertInterrupted({ world, runs }: ReturnType<typeof setUp>, ended: Promise<number>) {
        const error: unknown = await ended.catch((thrown: unknown) => thrown);
        assert.equal(exitCodeOf(error), EXIT.interrupted, String(error));
        assert.match(String(error), /interrupted: a signal came before anything was changed/);
        assert.equal(world.lease?.holder, "");
        assert.deepEqual(runIds(runs), []);
        assert.equal(world.hosts.get("w1")!.boots, 0);
    }

    it("releases its lock and exits with 130 on a signal while it plans, even if a query hangs", async () => {
        const run = setUp();
        run.ports.nodes.list = () => {
            assert.match(run.world.lease?.holder ?? "", /planning$/);
            run.interrupt();
            return new Promise(() => undefined);
        };
        await assertInterrupted(run, run.reboot());
    });

    it("releases its lock and exits with 130 on a signal while it takes the lock", async () => {
        const run = setUp();
        const { create } = run.ports.lease;
        run.ports.lease.create = (record) => {
            run.interrupt();
            return create(record);
        };
        await assertInterrupted(run, run.reboot());
    });

    it("releases its lock when it is refused, and when there is nothing to reboot", async () => {
        const { world, ports, reboot, printed } = setUp();
        world.hosts.get("w2")!.upAt = Infinity;
        await assert.rejects(reboot({ strict: true }), /w2: no answer: check its power/);
        assert.equal(world.lease?.holder, "");
        world.hosts.get("w2")!.upAt = 0;
        ports.hosts.rebootRequired = () => Promise.resolve(false);
        assert.equal(await reboot({ onlyRequired: true }), EXIT.ok);
        assert.equal(world.lease?.holder, "");
        assert.match(printed().out, /Nothing to reboot/);
    });

    it("refuses a host that may not boot before it drains any, and reboots the others", async () => {
        const { world, ports, reboot } = setUp();
        const faulty = { ...CLEAN_PACKAGES, bootFaults: ["linux-image-6 is half-configured"] };
        ports.hosts.packageState = async (host) => (host === "w1" ? faulty : CLEAN_PACKAGES);
        await assert.rejects(
            reboot(),
            /w1: its next boot may fail: linux-image-6 is half-configured.*dpkg --configure/,
        );
        assert.equal(world.lease?.holder, "");
        assert.equal(await reboot({ host: ["w2"] }), EXIT.ok);
    });

    it("waits before planning for an API server that is briefly down, and refuses if it stays down", async () => {
        const { world, ports, reboot, printed } = setUp();
        const { unreadyApiServer } = ports.hosts;
        const awayFor = (milliseconds: number) => {
            const backAt = world.now + milliseconds;
            ports.hosts.unreadyApiServer = (name) =>
                name === "cp3" && world.now < backAt
                    ? Promise.resolve("etcd-readiness failed")
                    : unreadyApiServer(name);
        };
        awayFor(5000);
        assert.equal(await reboot(), EXIT.ok);
        assert.match(printed().err, /waiting: cp3: its API server is not ready \(etcd-readiness failed\)/);
        assert.equal(world.hosts.get("w1")!.boots, 1);
        awayFor(60_000);
        await assert.rejects(reboot(), /nothing was changed/);
        assert.equal(world.hosts.get("w1")!.boots, 1);
    });

    it("keeps waiting while queries fail, as when the queried API server is the one that stops", async () => {
        const { world, ports, reboot, printed } = setUp();
        const { unreadyApiServer } = ports.hosts;
        const { list } = ports.nodes;
        let goneAt = Infinity;
        ports.hosts.unreadyApiServer = (name) => {
            goneAt = Math.min(goneAt, world.now + 1000);
            return name === "cp3" && world.now < goneAt + 3000 ? Promise.resolve("it ends") : unreadyApiServer(name);
        };
        ports.nodes.list = () =>
            world.now > goneAt && world.now < goneAt + 2000 ? Promise.reject(new Error("socket hang up")) : list();
        assert.equal(await reboot(), EXIT.ok);
        assert.match(printed().err, /waiting: it cannot be queried \(socket hang up\)/);
    });

    it("refuses to start while pulumi up is running on a serving host, even between two steps", async () => {
        const { world, ports, reboot } = setUp();
        const startedAt = world.now;
        ports.hosts.runningStep = (name) =>
            Promise.resolve(name === "cp2" && world.now >= startedAt + 500 ? "member" : "");
        const error: unknown = await reboot().catch((thrown: unknown) => thrown);
        assert.match(
            String(error),
            /maintenance by `pulumi up` \(step member on cp2\); nothing was changed; wait until/,
        );
        assert.equal(exitCodeOf(error), EXIT.locked);
        assert.equal(world.lease?.holder, "");
    });

    it("refuses to start if it cannot write its journal, before it takes the lock", async () => {
        const { world, reboot } = setUp();
        writeFileSync(join(directory, "quorate"), "a file where the folder should be");
        await assert.rejects(reboot(), /runs cannot be stored there: .*; set XDG_STATE_HOME to a persistent/);
        assert.equal(world.lease, undefined);
    });

    it("stops on a signal between its plan and its first host", async () => {
        const { world, ports, reboot, interrupt } = setUp();
        const setAvoided = ports.nodes.setAvoided;
        ports.nodes.setAvoided = (names, avoided) => {
            interrupt();
            return setAvoided(names, avoided);
        };
        assert.equal(await reboot(), EXIT.interrupted);
        assert.equal(world.hosts.get("w1")!.boots, 0);
        assert.equal(world.lease?.holder, "");
    });

    describe("at a terminal", () => {
        /** Records each prompt with its plan, and answers it. */
        function withPrompt(answer: (count: number) => string) {
            const run = setUp();
            const prompts: string[] = [];
            const ask = (question: string) => {
                assert.equal(run.world.lease?.holder ?? "", "", "nobody is kept from the cluster");
                return Promise.resolve(answer(prompts.push(question)));
            };
            return {
                ...run,
                prompts,
                reboot: (options: Partial<RebootRequest & RunOptions> = {}) => run.reboot(options, { ask }),
            };
        }

        it("shows its plan and starts after a yes", async () => {
            const { world, reboot, prompts } = withPrompt(() => "yes");
            assert.equal(await reboot(), EXIT.ok);
            assert.match(prompts.join(""), /1\. w1 \(worker\)\n[^]*Continue\? Only "yes" is accepted: $/);
            assert.equal(world.hosts.get("w1")!.boots, 1);
        });

        it("changes nothing after any other answer", async () => {
            for (const answer of ["", "no", "w1"]) {
                const { world, reboot, runs } = withPrompt(() => answer);
                const error: unknown = await reboot().catch((thrown: unknown) => thrown);
                assert.equal(exitCodeOf(error), EXIT.interrupted);
                assert.match(String(error), /the plan was not confirmed; nothing was changed/);
                assert.deepEqual([world.lease, world.hosts.get("w1")!.boots, runIds(runs)], [undefined, 0, []]);
            }
        });

        it("exits with 130 on a signal during the prompt", async () => {
            const run = setUp();
            const ask = () => {
                run.interrupt();
                return new Promise<string>(() => undefined);
            };
            const error: unknown = await run.reboot({}, { ask }).catch((thrown: unknown) => thrown);
            assert.equal(exitCodeOf(error), EXIT.interrupted);
            assert.equal(run.world.lease, undefined);
        });

        it("does not prompt with --yes, or in a dry run", async () => {
            const { reboot, prompts } = withPrompt(() => "no");
            assert.equal(await reboot({ yes: true }), EXIT.ok);
            assert.equal(await reboot({ dryRun: true }), EXIT.ok);
            assert.deepEqual(prompts, []);
        });

        it("plans again after a slow answer, and prompts again if the plan has changed", async () => {
            const run = withPrompt((count) => {
                run.world.now += 3_600_000;
                if (count === 1) run.ports.hosts.rebootRequired = (host) => Promise.resolve(host === "w2");
                return count === 1 ? "yes" : "no";
            });
            run.ports.hosts.rebootRequired = (host) => Promise.resolve(host === "w1");
            await assert.rejects(run.reboot({ host: [], onlyRequired: true }), /was not confirmed/);
            assert.match(run.prompts[1] ?? "", /1\. w2 \(worker\)/);
            assert.equal(run.world.hosts.get("w1")!.boots, 0);
        });
    });

    it("exits with 6 outside its window, and leaves nothing behind", async () => {
        const { world, reboot } = setUp();
        assert.equal(await reboot({ window: "daily 01:00-01:01 UTC" }), EXIT.outsideWindow);
        assert.equal(world.hosts.get("w1")!.boots, 0);
        assert.equal(world.lease?.holder, "");
    });

    it("prints the same plan as YAML and as JSON", async () => {
        const [yaml, json] = [setUp(), setUp()];
        assert.equal(await yaml.reboot({ dryRun: true, format: "yaml" }), EXIT.ok);
        assert.equal(await json.reboot({ dryRun: true, format: "json" }), EXIT.ok);
        assert.match(yaml.printed().out, /^steps:$/m);
        assert.deepEqual(parse(yaml.printed().out), JSON.parse(json.printed().out));
    });

    it("names the SIGTERM delay in a plan that drains a node", async () => {
        const plan = async (host, delay) => {
            const { reboot, printed } = setUp();
            await reboot({ dryRun: true, host: [host], sigtermDelay: Duration.parse(delay) });
            return printed().out;
        };
        assert.match(await plan("w1", "5s"), /without a preStop sleep keep serving for 5s/);
        assert.match(await plan("w1", "0s"), /without a preStop sleep get SIGTERM at once/);
        assert.doesNotMatch(await plan("lb1", "5s"), /preStop/);
    });

    for (const [title, { service, refusal, delay = "5s" }, expected] of [
        ["leave their Services", {}, /^ {2}default\/DaemonSet\/daemon: marked unready 5s before the host shuts down$/m],
        [
            "are node-local",
            { service: { publishNotReadyAddresses: true } },
            /daemon: requests fail .*does not fail over/,
        ],
        ["may not be patched", { refusal: "forbidden" }, /daemon: requests fail .*patch pods\/status \(forbidden\)/],
        ["get no delay", { delay: "0s" }, /daemon: requests fail .*--sigterm-delay/],
    ])
        it(`names in the plan the DaemonSets whose pods ${title}`, async () => {
            const { world, ports, reboot, printed } = setUp();
            world.hasDaemonSet = true;
            changeObjects(ports.reads, "v1/services", (all) =>
                all.map((one) => ({ ...one, spec: { ...one.spec, ...service } })),
            );
            ports.pods.markUnready = async (_, { dryRun }) => (assert.ok(dryRun), refusal);
            assert.equal(await reboot({ dryRun: true, sigtermDelay: Duration.parse(delay) }), EXIT.ok);
            assert.match(printed().out, expected);
        });

    it("reboots what it has planned", async () => {
        const { world, reboot } = setUp();
        assert.equal(await reboot(), EXIT.ok);
        assert.equal(world.hosts.get("w1")!.boots, 1);
        assert.equal(world.lease?.holder, "");
    });
});

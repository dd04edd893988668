import assert from "node:assert/strict";
import { renewalForRotation } from "../../../../../maintenance/actions/actions";
import { rotateJob } from "../../../../../maintenance/actions/rotate/rotate";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { simCluster } from "../../cli/simExecution";
import { anHourLater } from "./clusterEvents";
import { eachSeed, repairHosts, runToCompletion } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { random, type Random } from "./random";
import { shapedWorld } from "./shapedWorld";
import { simPorts } from "./simPorts";
import { stage } from "./simReleases";
import { keysOf, NEW_CA } from "./simRotation";
import { Killed, openSession, RUN_ID } from "./simSession";
import type { World } from "./world";

/** A rotation is four runs. */
const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 10);
const SHAPES = {
    stacked: "lb1 lb2 cp1* cp2* cp3* w1+ w2+",
    "external etcd": "lb1 lb2 cp1 cp2 e1* e2* e3* w1+",
    "one control plane": "lb1 cp1* w1+",
};

function worldOf(shape: string): World {
    const world = shapedWorld(shape);
    world.inventory = { ...world.inventory, release: OLD_RELEASE, snapshotRecipients: ["age1"] };
    stage(world, OLD_RELEASE, OLD_RELEASE);
    return world;
}

/** What the command would run next, as the hosts' records decide; undefined if nothing. */
async function planNext(world: World, rng: Random, options: object) {
    const request = { host: [], snapshot: true, acceptDowntime: true, readyTimeout: Duration.seconds(60), ...options };
    const cluster = simCluster(
        world,
        simPorts(world, rng, () => undefined),
    );
    const job = rotateJob(cluster, request, fakeIo().io, renewalForRotation(world.inventory, request), async () => []);
    const { action, plan, context } = await job.plan({}, RUN_ID);
    if (plan.steps.length === 0) return undefined;
    // As a resumed run reads them.
    const settings = action.journal.read(JSON.parse(JSON.stringify(action.journal.write(context.settings))));
    return { action, plan, settings };
}

/** Runs both commands until they have nothing left to do. @param attempt runs one plan, and may leave it unfinished */
async function rotate(world: World, rng: Random, onlyEncryption: boolean, attempt): Promise<void> {
    for (const finish of [false, true]) {
        for (let runs = 0, next; (next = await planNext(world, rng, { finish, onlyEncryption })); runs++) {
            assert.ok(runs < 50, "the rotation does not end");
            await attempt(next);
            assertNothingBroken(world);
            assertNothingLeft(world);
            world.now += 60_000;
        }
        if (!onlyEncryption) world.inventory = { ...world.inventory, caHash: NEW_CA };
    }
    const { hosts, created, secrets, published } = keysOf(world);
    assert.deepEqual([created, secrets, published], [1, "new", [onlyEncryption ? "old" : "new"]]);
    for (const [name, { progress, files }] of hosts) {
        const expected = onlyEncryption && !name.startsWith("cp") ? "none" : "retire";
        assert.deepEqual([name, progress, files, world.hosts.get(name)!.boots], [name, undefined, expected, 0]);
    }
}

/** Runs a plan until it is killed, and then resumes or aborts it. */
async function killOnce(world: World, rng: Random, next, faultPlan, aborts: boolean): Promise<boolean> {
    const entries = [];
    const session = await openSession(world, rng, entries, { pid: 100, faultPlan, ...next });
    const wasKilled = await session.run(next.plan).then(
        ({ kind }) => (assert.equal(kind, "finished"), false),
        (error) => (assert.ok(error instanceof Killed || error.cause instanceof Killed, error), true),
    );
    if (!wasKilled) return false;
    assertNothingBroken(world);
    repairHosts(world);
    if (rng.chance(0.2)) anHourLater(world, rng);
    if (aborts) await (await openSession(world, rng, entries, { pid: 101, ...next })).abort(next.plan);
    else
        assert.equal(
            (await (await openSession(world, rng, entries, { pid: 101, ...next })).run(next.plan)).kind,
            "finished",
        );
    return true;
}

describe("a simulated key rotation @simulation", () => {
    eachSeed(
        "lets no host present what another does not trust, however often it is killed or aborted",
        RUNS,
        async (seed) => {
            const rng = random(seed);
            const world = worldOf(rng.pick(Object.values(SHAPES)));
            await rotate(world, rng, rng.chance(0.2), (next) => {
                const faultPlan = rng.chance(0.5)
                    ? { killedAfterChange: rng.between(0, 60) }
                    : { killedAt: { entry: rng.between(0, 150), written: rng.chance(0.5) } };
                return killOnce(world, rng, next, faultPlan, rng.chance(0.5));
            });
        },
    );

    for (const [name, shape] of Object.entries(SHAPES))
        it(`is resumed or aborted after a kill at the start and the end of each phase of each stage (${name})`, async function () {
            this.timeout(0);
            const world = worldOf(shape);
            const phases = new Set<string>();
            await rotate(world, random(7), false, async (next) => {
                const entries = [];
                const before = structuredClone({ ...world, inventory: undefined });
                await runToCompletion(world, random(7), { ...next, entries, faultPlans: () => ({}) });
                // The first host of each role stands for the others.
                const kills = new Map(
                    entries
                        .flatMap(({ kind, host, phase, state }, entry) =>
                            kind === "phase" ? [[`${host.replace(/\d/, "")} ${phase} ${state}`, entry]] : [],
                        )
                        .reverse(),
                );
                for (const [where, entry] of kills) {
                    phases.add(where.split(" ")[1]);
                    for (const aborts of [false, true]) {
                        const copy = { ...structuredClone(before), inventory: world.inventory };
                        const killedAt = { entry, written: where.endsWith("started") };
                        assert.ok(await killOnce(copy, random(7), next, { killedAt }, aborts), where);
                        assertNothingBroken(copy);
                        assertNothingLeft(copy);
                    }
                }
            });
            for (const phase of [
                "snapshot",
                "distribute-keys",
                "publish-authorities",
                "leave-old-keys",
                "rotate-keys",
                "record-stage",
                "renew-kubelets",
                "record-switch",
                "forget-keys",
            ])
                assert.ok(phases.has(phase), phase);
        });
});

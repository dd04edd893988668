import assert from "node:assert/strict";
import { CERTS, CERTS_IN_PLACE } from "../../../../../maintenance/actions/certs/certs";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import { NEXT_MINOR, OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { isApiDown } from "./apiOutage";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { random } from "./random";
import { shapedWorld } from "./shapedWorld";
import { stage } from "./simReleases";
import { type FaultPlan, openSession, planAll, SETTINGS } from "./simSession";
import { assertConsistent, hostsWith, upgradeOf } from "./simUpgrade";
import type { World } from "./world";

const ONE = "lb1 lb2 cp1*+ w1 w2";
const TWO = "lb1 lb2 cp1* cp2* w1 w2";

/** Kills a run after each of its journal entries and changes, and then resumes or aborts it, which must succeed at the first attempt. */
function killEverywhere(title: string, shape: string, prepare, check?: (world: World, drive) => void): void {
    it(`${title} on ${shape}`, async function () {
        this.timeout(0);
        let killsInOutage = 0;
        const faultPlans = [(entry) => ({ killedAt: { entry, written: true } }), (at) => ({ killedAfterChange: at })];
        for (const faultPlan of faultPlans) {
            for (let at = 0, isKilled = true; isKilled; at++) {
                for (const verb of ["run", "abort"] as const) {
                    const world = shapedWorld(shape);
                    const drive = { settings: SETTINGS, entries: [], ...(await prepare(world)) };
                    const settings = { ...drive.settings, acceptDowntime: true };
                    const open = (pid: number, faultPlan: FaultPlan = {}) =>
                        openSession(world, random(1), drive.entries, { ...drive, settings, pid, faultPlan });
                    assert.ok(at < 1000, "the run fails without a kill");
                    isKilled = await (await open(1, faultPlan(at))).run(drive.plan).then(
                        () => false,
                        () => true,
                    );
                    if (isApiDown(world)) killsInOutage++;
                    const next = await open(2);
                    await next[verb](drive.plan);
                    await next.lock.release();
                    assert.ok(!isApiDown(world));
                    assertNothingBroken(world);
                    assertNothingLeft(world);
                    if (world.releases) assertConsistent(world);
                    if (verb === "run") check?.(world, drive);
                }
            }
        }
        assert.ok(killsInOutage > 0);
    });
}

describe("a run with accepted downtime that is killed @simulation", () => {
    for (const [shape, hosts] of [
        [ONE, ["cp1"]],
        [TWO, ["cp1"]],
        ["cp1*+", ["cp1"]],
        ["lb1 cp1 cp2 w1* w2", ["w1", "lb1"]],
        ["cp1 cp2 e1*", ["e1"]],
        ["cp1* w1* w2*", ["cp1"]],
    ] as const) {
        const prepare = async (world: World) => {
            const { steps } = await planAll(world, random(1), 2);
            return { action: REBOOT, plan: { steps: steps.filter((step) => hosts.includes(step.hosts[0])) } };
        };
        killEverywhere("reboots once", shape, prepare, (world, { plan }) => assertAllBooted(world, plan));
    }

    for (const [shape, action] of [
        [ONE, CERTS_IN_PLACE],
        [TWO, CERTS],
    ] as const) {
        const plan = { steps: [{ role: "control-plane", hosts: ["cp1"] }] };
        killEverywhere(
            "renews certificates",
            shape,
            () => ({ action, plan }),
            (world) => assert.ok(world.hosts.get("cp1")!.certificatesEnd > world.now),
        );
    }

    for (const [title, shape, change, fault] of [
        ["upgrades by a minor version", ONE, NEXT_MINOR],
        ["upgrades by a minor version", "cp1*+", NEXT_MINOR],
        ["upgrades in place", ONE, { kubernetes: "1.35.5" }],
        ["rolls back an API server that never starts", ONE, NEXT_MINOR, "crash-loop"],
    ] as const) {
        const to = { ...OLD_RELEASE, ...change };
        const prepare = async (world: World) => {
            stage(world, OLD_RELEASE, to).hosts["cp1"]!.fault = fault;
            return (await upgradeOf(world, { selected: ["cp1"] })).drive;
        };
        killEverywhere(title, shape, prepare, (world) => assert.deepEqual(hostsWith(world, to), fault ? [] : ["cp1"]));
    }
});

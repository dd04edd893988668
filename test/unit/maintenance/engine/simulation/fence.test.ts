import assert from "node:assert/strict";
import { VERIFY_POWER } from "../../../../../maintenance/actions/reboot/verifyPower";
import { UNDRAIN_HOST } from "../../../../../maintenance/actions/outOfService/undrain";
import { Operator } from "../../rolling/preflight/operator";
import { runToCompletion, eachSeed } from "./drive";
import { assertNothingBroken, assertNothingLeft } from "./invariants";
import { DAY, kills, randomRepair, RUNS } from "./repair";
import { boot, hang, turnOff, withPower } from "./simPower";
import { openSession } from "./simSession";

const SHAPE = "lb1 lb2 e1* e2* e3* cp1 cp2 w1+ w2+";

/** What may happen between the kill and the next command. */
const EVENTS_AFTER_KILL = {
    nothing: () => undefined,
    "it is turned on and hangs again"(world, host) {
        if (host.taintedAt !== undefined || !host.isOff) return;
        boot(world, host);
        hang(world, host.host.name);
    },
    "its BMC fails": (_world, host) => void (host.hasDeadBmc = true),
};

/** Kills the command after its first change, then on a new cluster after its second, and so on. */
async function killAtEachChange(name, command, afterwards) {
    for (let changes = 1; ; changes++) {
        const operator = new Operator(SHAPE);
        try {
            const world = withPower(operator.world);
            const host = world.hosts.get(name);
            hang(world, name);
            if (command.includes("--is-off")) turnOff(world, host);
            world.now += 600_000;
            if (!(await operator.killed(command, changes))) return assert.ok(changes > 1, "it has made changes");
            assertNothingBroken(world);
            await afterwards(operator, host);
            assertNothingBroken(world);
        } catch (error) {
            throw new Error(`killed after change ${changes}: ${error.message}`, { cause: error });
        } finally {
            operator.close();
        }
    }
}

async function succeeds(operator, command) {
    const { code, text } = await operator.quorate(command);
    assert.equal(code, 0, text);
}

function assertInService({ world }, host) {
    assert.deepEqual([world.drains, host.taintedAt, host.cordonedBy, host.isOff], [{}, undefined, undefined, false]);
    assertNothingLeft(world);
}

describe("a fence or repair that is killed @simulation", function () {
    this.timeout(0);

    for (const name of ["w1", "cp1", "e1", "lb1"]) {
        it(`is finished by the same command: ${name}`, async () => {
            for (const command of [`fence ${name} --yes`, `fence ${name} --is-off --yes`])
                await killAtEachChange(name, command, async (operator, host) => {
                    await succeeds(operator, command);
                    assert.equal(operator.world.drains[name].fence.stage, "off");
                    assert.equal(host.taintedAt !== undefined, host.hasNode);
                });
            await killAtEachChange(name, `repair ${name} --yes`, async (operator, host) => {
                if (name in operator.world.drains) await succeeds(operator, `repair ${name} --yes`);
                assertInService(operator, host);
                assert.deepEqual([host.powerCuts, host.boots], [1, 1]);
            });
        });
    }

    for (const [what, happen] of Object.entries(EVENTS_AFTER_KILL))
        it(`never taints a host that has power, if after the kill ${what}`, () =>
            killAtEachChange("w1", "repair w1 --yes", async (operator, host) => {
                happen(operator.world, host);
                operator.world.now += DAY;
                await operator.quorate("fence w1 --yes");
            }));

    it("is continued by the timer, which cuts the power only once", () =>
        killAtEachChange("w1", "repair --unattended", async (operator, host) => {
            await succeeds(operator, "repair --unattended");
            assertInService(operator, host);
            assert.deepEqual([host.powerCuts, host.boots], [1, 1]);
        }));

    it("is finished by the timer, although an invocation in between meets an API error", () =>
        killAtEachChange("w1", "repair --unattended", async (operator, host) => {
            const fix = operator.inject(({ nodes }) => (nodes.list = () => Promise.reject(new Error("HTTP 503"))));
            assert.equal((await operator.quorate("repair --unattended")).code, 1);
            fix();
            await succeeds(operator, "repair --unattended");
            assertInService(operator, host);
        }));

    it("is finished by the timer during a pause if it has cut the power, and otherwise after the pause", () =>
        killAtEachChange("w1", "repair --unattended", async (operator, host) => {
            const { world } = operator;
            world.unattended = { pause: { by: "ann", reason: "", until: "2099-01-01T00:00:00Z" }, schedules: {} };
            const { powerCuts } = host;
            const { code, text } = await operator.quorate("repair --unattended");
            assert.deepEqual([code, host.powerCuts], [powerCuts ? 0 : 4, powerCuts], text);
            delete world.unattended.pause;
            await succeeds(operator, "repair --unattended");
            assertInService(operator, host);
        }));

    it("is finished by the timer if it has cut the power, although another host has died since", () =>
        killAtEachChange("w1", "repair --unattended", async (operator, host) => {
            if (!host.isOff) return;
            hang(operator.world, "e3");
            await succeeds(operator, "repair --unattended");
            assert.deepEqual([operator.world.drains, host.isOff], [{}, false]);
        }));

    eachSeed("leaves a host that an undrain returns, even if that is killed too", RUNS / 2, async (seed) => {
        const { world, rng, name, plan } = randomRepair(seed);
        const host = withPower(world).hosts.get(name)!;
        turnOff(world, host);
        const entry = { by: "ann", reason: "", since: "", runId: "", bootId: "", unready: [], downIn: [], notes: {} };
        world.drains = { [name]: { ...entry, fence: { stage: "off", method: "agent" } } };
        if (host.hasNode) Object.assign(host, { taintedAt: world.now, cordonedBy: "fence" });
        await runToCompletion(world, rng, { plan, action: UNDRAIN_HOST, faultPlans: kills(rng), repairs: false });
        assertInService({ world }, host);
        assertNothingBroken(world);
    });
});

describe("a verification of power settings that is killed @simulation", () => {
    eachSeed("cuts no power, returns its host, and never verifies wrong settings", RUNS / 2, async (seed) => {
        const { world, rng, name, plan } = randomRepair(seed);
        const host = withPower(world, false).hosts.get(name)!;
        const other = [...world.hosts.values()].find((each) => each !== host)!.host;
        const isSwapped = rng.chance(0.5);
        if (isSwapped) [host.host.power, other.power] = [other.power, host.host.power];
        const isKilled = rng.chance(0.8);
        if (!isKilled) await (await openSession(world, rng, [], { pid: 1, action: VERIFY_POWER })).run(plan);
        else await runToCompletion(world, rng, { plan, action: VERIFY_POWER, faultPlans: kills(rng), repairs: false });
        const isVerified = world.power![name]!.verified !== undefined;
        if (isSwapped || !isKilled) assert.equal(isVerified, !isSwapped);
        assert.deepEqual([host.isOff, host.boots], [false, 1]);
        assert.ok([...world.hosts.values()].every(({ powerCuts }) => powerCuts === undefined));
        assertNothingBroken(world);
        assertNothingLeft(world);
    });
});

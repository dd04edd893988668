import assert from "node:assert/strict";
import { RebootInhibitedError } from "../../../../../maintenance/ports/hosts";
import { assertNothingBroken, assertNothingLeft, changeable } from "../../engine/simulation/invariants";
import { hang } from "../../engine/simulation/simPower";
import { Operator } from "../../rolling/preflight/operator";

describe("a node whose kubelet hangs, without a BMC @slow", function () {
    this.timeout(60_000);
    let operator, world;

    function open(name) {
        operator?.close();
        operator = new Operator();
        ({ world } = operator);
        return Object.assign(world.hosts.get(name), { readyAt: Infinity, notReadyAt: world.now });
    }
    after(() => operator.close());

    async function assertRepaired(host) {
        const { code, text } = await operator.quorate(`repair ${host.host.name} --yes`);
        assert.equal(code, 0, text);
        assert.deepEqual(
            [host.boots, host.cordonedBy, host.taintedAt, world.drains],
            [1, undefined, undefined, {}],
            text,
        );
        assertNothingLeft(world);
        // The pods of a hung kubelet cannot be drained.
        world.violations = world.violations.filter((violation) => !/pod/.test(violation));
        assertNothingBroken(world);
    }

    async function assertRefused(line, reason) {
        const before = [changeable(world), world.drains];
        const { code, text } = await operator.quorate(line);
        assert.equal(code, 4, text);
        assert.match(text, reason);
        assert.deepEqual([changeable(world), world.drains], before);
    }

    it("is named with doctor and repair by the commands that refuse it", async () => {
        open("w1");
        await assertRefused("reboot --host w1", /`quorate doctor node w1`.*`quorate repair w1`/);
        await assertRefused("fence w1 --yes", /to reboot it over SSH instead, run `quorate repair w1`/);
        await assertRefused("repair w1", /reboot it over SSH without a drain[^]*doctor node w1[^]*with --yes/);
    });

    for (const name of ["w1", "cp1"]) {
        it(`is rebooted once over SSH and returned by repair, wherever that is killed: ${name}`, async () => {
            await assertRepaired(open(name));
            for (let changes = 1; ; changes++) {
                const host = open(name);
                if (!(await operator.killed(`repair ${name} --yes`, changes))) return assert.ok(changes > 3);
                if (world.drains?.[name]) await assertRepaired(host);
            }
        });
    }

    it("is not rebooted if etcd needs it, or if it would not come back", async () => {
        open("cp1");
        hang(world, "cp2");
        await assertRefused("repair cp1 --yes", /etcd has no quorum without cp1/);
        open("w1");
        operator.inject(({ hosts }) => (hosts.rebootObstacles = async () => ({ problems: ["sshd is not enabled"] })));
        await assertRefused("repair w1 --yes", /sshd is not enabled/);
    });

    for (const [cause, method, result] of [
        ["a new obstacle", "rebootObstacles", async () => ({ problems: ["sshd is not enabled"] })],
        ["an inhibitor", "reboot", () => Promise.reject(new RebootInhibitedError("dpkg"))],
    ])
        it(`gets its API server back if ${cause} stops the reboot`, async () => {
            const host = open("cp1");
            const remove = operator.inject(({ hosts }) => {
                const real = hosts[method];
                hosts[method] = (...args) => (host.apiStoppedAt === undefined ? real(...args) : result());
            });
            const { code, text } = await operator.quorate("repair cp1 --yes");
            assert.notEqual(code, 0, text);
            assert.deepEqual([host.boots, host.apiStoppedAt], [0, undefined], text);
            remove();
            await assertRepaired(host);
        });

    it("is the only kind of node that repair reboots over SSH", async () => {
        open("w1");
        await assertRefused("repair w2 --yes", /w2 is not dead/);
        hang(world, "w1");
        await assertRefused("repair w1 --yes", /no power settings: turn w1 off by hand/);
    });
});

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { endRemovals } from "../../../../../maintenance/actions/leave/endRemovals";
import { leaveHost, rollBackRemoval } from "../../../../../maintenance/actions/leave/leaveHost";
import { NoAnswerError } from "../../../../../maintenance/ports/apiErrors";
import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { assertNothingBroken, assertNothingLeft, changeable } from "../../engine/simulation/invariants";
import { random } from "../../engine/simulation/random";
import { shapedWorld } from "../../engine/simulation/shapedWorld";
import { simPorts } from "../../engine/simulation/simPorts";

const cluster = { name: "sample", foundingId: "0f1e2d3c4b5a6978" };

/** The steps of `pulumi up` for one host, on a simulated cluster in which w3 has a Deployment's only pod. */
class Updates {
    readonly world = { ...shapedWorld("lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3"), hasOutages: false };
    readonly output = fakeIo({ environment: { XDG_STATE_HOME: this.home } });

    /** @param isRecorded whether the cluster's inventory still has the host, as during a replacement */
    constructor(
        private readonly home,
        private readonly name,
        private readonly isRecorded = false,
    ) {
        this.world.singles.add("single");
        this.world.pods.set("single", { uid: "single", owner: "single", storage: false, node: "w3", readyAt: 0 });
    }

    get host() {
        return this.world.hosts.get(this.name);
    }

    /** Kills the removal after its nth change, or right after it has taken the lock. False if it has finished first. */
    async killed(changes: number): Promise<boolean> {
        const { world } = this;
        let [last, count, lease] = [changeable(world), 0, undefined];
        const alive = () => {
            if (lease === undefined && last !== (last = changeable(world))) count++;
            if (count >= changes && world.lease?.holder) lease ??= world.lease;
            if (lease) throw new Error("killed");
        };
        // The engine retries a failed release in real time, so the release succeeds, and is reverted.
        const { lease: real } = simPorts(world, random(1), () => undefined);
        const replace = (record) => {
            try {
                alive();
            } catch {}
            return real.replace(record);
        };
        await this.remove({ ...simPorts(world, random(1), alive), lease: { ...real, replace } }).catch(() => 0);
        world.lease = lease ?? world.lease;
        return lease !== undefined;
    }

    /** The entry is left out. */
    remove(ports = simPorts(this.world, random(1), () => undefined)) {
        const request = { purpose: "leave", cluster, controlPlanes: this.controlPlanes, host: this.host.host };
        return leaveHost(request, this.readings(ports), this.context(ports));
    }

    /** The entry is put back. */
    putBack() {
        const ports = simPorts(this.world, random(1), () => undefined);
        const { inventory } = this.world;
        const context = this.context(ports);
        const ends = {
            finish: (request) => leaveHost(request, this.readings(ports), context),
            rollBack: ({ host }, _, isRecorded) => rollBackRemoval(host, { inventory, ports }, isRecorded, context),
        };
        const request = { cluster, controlPlanes: this.controlPlanes, hosts: inventory.hosts };
        return endRemovals(request, this.readings(ports), ends, context);
    }

    assertNothingLeft() {
        const { world } = this;
        assert.equal(world.lease.holder, "");
        if (!this.host.isInstalled) world.hosts.delete(this.name);
        assert.deepEqual(
            [...world.hosts.values()].filter((host) => host.cordonedBy || host.isBeingRemoved),
            [],
        );
        assert.deepEqual(
            [...world.pods.values()].filter((pod) => pod.isReleased),
            [],
        );
        // The timers of a VIP move delete its forwarding rules.
        if (this.name === "lb1") world.isForwarding = false;
        assertNothingBroken(world);
        assertNothingLeft(world);
    }

    private get controlPlanes() {
        return this.world.inventory.hosts.filter(({ role }) => role === "control-plane");
    }

    private context({ clock }) {
        const session = { io: this.output.io, stop: new StopRequest(), yes: true };
        return { session, timeout: Duration.seconds(120), clock, progress: { report() {}, warn() {} } };
    }

    private readings(ports) {
        const { inventory, hosts } = this.world;
        const recorded = {
            ...inventory,
            hosts: inventory.hosts.filter(({ name }) => this.isRecorded || name !== this.name),
        };
        return {
            whyUnready: async () => undefined,
            reach: async () => ({ inventory, ports, recorded, ...ports }),
            async storedState({ name }) {
                const { isInstalled, isBeingRemoved } = hosts.get(name);
                const mark = { cluster: cluster.name, host: name, founding: cluster.foundingId };
                return { found: [], isFormed: true, ...(isInstalled && { mark, isBeingRemoved }) };
            },
        };
    }
}

describe("a host removal that is killed at any change @slow", function () {
    this.timeout(60_000);
    const home = mkdtempSync(join(tmpdir(), "quorate-removal-"));
    after(() => rmSync(home, { recursive: true }));

    async function afterEachKill(name, next, isRecorded = false) {
        const results = [];
        for (let changes = 0; ; changes++) {
            const updates = new Updates(home, name, isRecorded);
            if (!(await updates.killed(changes))) return results;
            results.push(await next(updates));
        }
    }

    for (const name of ["w3", "cp3", "lb1"]) {
        it(`is finished by the next update without ${name}, which leaves nothing`, async () => {
            const kills = await afterEachKill(name, async (updates) => {
                assert.equal(await updates.remove(), 0, updates.output.printed().err);
                const { hasNode, isMember, isInstalled } = updates.host;
                assert.deepEqual([hasNode, isMember, isInstalled], [false, false, false]);
                updates.assertNothingLeft();
            });
            assert.ok(kills.length >= 3, `${kills.length} kills`);
        });

        it(`is rolled back by the next update with ${name}, or finished so that it can rejoin`, async () => {
            const ends = await afterEachKill(name, async (updates) => {
                const { host } = updates;
                const isPast = host.isBeingRemoved || !host.isInstalled;
                const before = [host.hasNode, host.isMember];
                assert.equal(await updates.putBack(), 0, updates.output.printed().err);
                const expected = isPast ? [false, false, false] : [...before, true];
                assert.deepEqual([host.hasNode, host.isMember, host.isInstalled], expected);
                updates.assertNothingLeft();
                return isPast ? "finished" : "rolled back";
            });
            assert.deepEqual([...new Set(ends)], ["rolled back", "finished"]);
        });
    }

    it("never resets a host that Pulumi would not set up again, after a replacement was reverted", async () => {
        const reverted = async (updates) => {
            const { isInstalled, isBeingRemoved } = updates.host;
            assert.equal(await updates.putBack(), 0);
            assert.equal(updates.host.isInstalled, isInstalled);
            if (isInstalled && !isBeingRemoved) updates.assertNothingLeft();
        };
        await afterEachKill("w3", reverted, true);
    });

    it("does not stop an update whose control planes forward no port, where no removal can start", async () => {
        const updates = new Updates(home, "w3");
        const readings = updates.readings.bind(updates);
        const failing = (error) => (ports) => ({ ...readings(ports), reach: () => Promise.reject(error) });
        updates.readings = failing(new NoAnswerError(["127.0.0.1: socket hang up"], []));
        assert.equal(await updates.putBack(), 0);
        updates.readings = failing(new Error("Forbidden"));
        await assert.rejects(updates.putBack(), /Forbidden/);
    });

    it("removes a host whose disk is too full for the record of its removal", async () => {
        const updates = new Updates(home, "w3");
        const ports = simPorts(updates.world, random(1), () => undefined);
        const markRemoval = () => Promise.reject(new RemoteError("w3", "failed", 1, "No space left on device"));
        assert.equal(await updates.remove({ ...ports, hosts: { ...ports.hosts, markRemoval } }), 0);
        assert.equal(updates.host.isInstalled, false);
        assert.match(updates.output.printed().err, /warning: .*No space left/);
    });

    it("prints a refusal once", async () => {
        const updates = new Updates(home, "cp3");
        Object.assign(updates.world.hosts.get("cp2"), { upAt: Infinity, readyAt: Infinity });
        assert.equal(await updates.remove(), 4);
        const { err } = updates.output.printed();
        assert.equal(err.match(/refused/g).length, 1, err);
    });
});

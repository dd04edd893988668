import assert from "node:assert/strict";
import fc from "fast-check";
import type { LaneSources } from "../../../../../maintenance/ports/laneSources";
import {
    laneChanges,
    type LaneValue,
    laneQueries,
    type LaneQuery,
    nodeValues,
    serverValues,
} from "../../../../../maintenance/probe/observe/laneQueries";
import { observeLanes } from "../../../../../maintenance/probe/observe/observer";
import type { LaneEvent } from "../../../../../maintenance/probe/maintenanceEvents";
import { Duration } from "../../../../../model/duration";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { idleWorld } from "../../engine/simulation/world";
import { failingLaneSources, simLaneSources } from "./simLaneSources";

const inventory = sampleInventory();

/** A clock that the test advances by hand. */
class ManualClock {
    private time = 0;
    private waiting: { readonly at: number; go(): void }[] = [];
    now = () => new Date(this.time);
    monotonic = () => this.time;
    pause = (milliseconds: number) =>
        new Promise<void>((go) => this.waiting.push({ at: this.time + milliseconds, go }));

    async pass(milliseconds: number): Promise<void> {
        for (const end = this.time + milliseconds; ;) {
            await flushPromises();
            const next = Math.min(...this.waiting.map(({ at }) => at));
            if (next > end) return void (this.time = end);
            this.time = next;
            const due = this.waiting.filter(({ at }) => at === next);
            this.waiting = this.waiting.filter(({ at }) => at !== next);
            due.forEach(({ go }) => go());
        }
    }
}

const flushPromises = () => new Promise((resolve) => setImmediate(resolve));

/** Builds a lane query that returns the current value of `state`. */
function laneQuery(state: () => Promise<string>, subjects = ["w1"]): LaneQuery {
    return {
        lane: "node",
        pause: Duration.seconds(1),
        subjects,
        poll: async () => {
            const value = await state();
            return subjects.map((subject) => ({ subject, value }));
        },
    };
}

describe("the observer of a run", () => {
    const clock = () => new ManualClock();

    async function seenOf(states: readonly string[], time: ManualClock): Promise<string[]> {
        const events: LaneEvent[] = [];
        let polls = 0;
        const state = () => {
            const value = states[Math.min(polls++, states.length - 1)]!;
            return value === "throws" ? Promise.reject(new Error(value)) : Promise.resolve(value);
        };
        const end = observeLanes([laneQuery(state)], time, (event) => events.push(event));
        await time.pass((states.length - 1) * 1000);
        end();
        return events.map((event) => `${event.time} ${event.lane} ${event.subject} ${event.value}`);
    }

    it("emits the first state and then each change, with the time of the poll", async () => {
        assert.deepEqual(await seenOf(["Ready", "Ready", "NotReady", "NotReady", "Ready"], clock()), [
            "0 node w1 Ready",
            "2000 node w1 NotReady",
            "4000 node w1 Ready",
        ]);
    });

    it("reports a failed query as no answer, and polls again", async () => {
        assert.deepEqual(await seenOf(["throws", "Ready", "throws", "throws", "Ready"], clock()), [
            "0 node w1 no answer",
            "1000 node w1 Ready",
            "2000 node w1 no answer",
            "4000 node w1 Ready",
        ]);
    });

    it("does not overlap polls of one query, and keeps polling the others", async () => {
        const time = clock();
        let slow = 0;
        let quick = 0;
        const answer: { give?: (value: string) => void } = {};
        const late = laneQuery(() => (slow++, new Promise((resolve) => (answer.give = resolve))));
        const events: LaneEvent[] = [];
        const prompt = laneQuery(() => Promise.resolve(String(quick++)), ["w2"]);
        const end = observeLanes([late, prompt], time, (event) => events.push(event));
        await time.pass(5000);
        assert.deepEqual([slow, quick], [1, 6]);
        answer.give?.("Ready");
        await time.pass(1000);
        end();
        assert.equal(slow, 2);
        assert.deepEqual(events.find(({ subject }) => subject === "w1")?.time, 0);
    });

    it("emits nothing after it is stopped, even for a poll in flight", async () => {
        const time = clock();
        const answer: { give?: (value: string) => void } = {};
        const events: LaneEvent[] = [];
        let polls = 0;
        const late = laneQuery(() => (polls++, new Promise((resolve) => (answer.give = resolve))));
        const end = observeLanes([late], time, (event) => events.push(event));
        await flushPromises();
        end();
        answer.give?.("Ready");
        await time.pass(10_000);
        assert.deepEqual([events, polls], [[], 1]);
    });

    it("stops quietly if events cannot be written", async () => {
        const time = clock();
        let polls = 0;
        observeLanes([laneQuery(() => (polls++, Promise.resolve("Ready")))], time, () => {
            throw new Error("no space left on device");
        });
        await time.pass(3000);
        assert.equal(polls, 1);
    });

    it("emits enough to reconstruct every state at any time", async () => {
        const value = fc.constantFrom("up", "down", "maint");
        const round = fc.array(fc.record({ subject: fc.constantFrom("a", "b", "c"), value }), { maxLength: 3 });
        const distinct = round.map((values) => [...new Map(values.map((one) => [one.subject, one])).values()]);
        await fc.assert(
            fc.property(fc.array(distinct), (rounds: readonly LaneValue[][]) => {
                const known = new Map<string, string>();
                const lastValues = new Map<string, string>();
                for (const values of rounds) {
                    for (const event of laneChanges("node", known, values, 0)) {
                        assert.notEqual(lastValues.get(event.subject), event.value);
                        lastValues.set(event.subject, event.value);
                    }
                    for (const one of values) known.set(one.subject, one.value);
                    assert.deepEqual(lastValues, known);
                }
            }),
        );
    });
});

describe("the lane queries of a run", () => {
    const polls = async (sources: LaneSources) => {
        const results = laneQueries(inventory, sources).map(async (one) => [one.lane, await one.poll()] as const);
        return new Map(await Promise.all(results));
    };

    it("cover the VIP, every server of every load balancer, etcd's leader and the nodes", async () => {
        const results = await polls(simLaneSources(idleWorld(inventory)));
        assert.deepEqual(results.get("virtual-address"), [{ subject: "10.89.0.10", value: "lb1" }]);
        assert.deepEqual(results.get("etcd-leader"), [{ subject: "sample", value: "cp1" }]);
        assert.equal(results.get("balancer-server")?.length, 12);
        assert.deepEqual(results.get("balancer-server")?.[0], { subject: "lb1/k8s-api/cp1", value: "up" });
        assert.deepEqual(
            results.get("node")?.map(({ subject }) => subject),
            ["cp1", "cp2", "cp3", "w1", "w2", "w3"],
        );
    });

    it("omit the VIP and load balancers if the inventory has none", () => {
        const external = { ...inventory, loadBalancers: [] };
        const lanes = laneQueries(external, failingLaneSources).map(({ lane }) => lane);
        assert.deepEqual(lanes, ["etcd-leader", "node"]);
    });

    it("report nobody if there is no VIP owner or leader", async () => {
        const world = idleWorld(inventory);
        const noOwner = () => Promise.resolve(undefined);
        const results = await polls({ ...simLaneSources(world), addressOwner: noOwner, etcdLeader: noOwner });
        assert.deepEqual(results.get("virtual-address"), [{ subject: "10.89.0.10", value: "nobody" }]);
        assert.deepEqual(results.get("etcd-leader"), [{ subject: "sample", value: "nobody" }]);
    });

    it("report servers that are out of rotation, down, missing, or on an unreachable load balancer", () => {
        const server = { balancer: "lb1", purpose: "ingress", backend: "ingress-http", sessions: 0 } as const;
        const values = serverValues(inventory, [
            {
                balancer: "lb1",
                unreachable: undefined,
                servers: [
                    { ...server, host: "cp1", administrative: "maint", up: false },
                    { ...server, host: "cp2", administrative: "ready", up: false },
                ],
            },
            { balancer: "lb2", unreachable: "no SSH", servers: [] },
        ]);
        const laneValue = (subject: string) => values.find((one) => one.subject === subject)?.value;
        assert.equal(laneValue("lb1/ingress-http/cp1"), "maint");
        assert.equal(laneValue("lb1/ingress-http/cp2"), "down");
        assert.equal(laneValue("lb1/ingress-http/cp3"), "absent");
        assert.equal(laneValue("lb2/ingress-http/cp1"), "no answer");
    });

    it("report nodes that are cordoned, not ready or missing", () => {
        const values = nodeValues(inventory, [
            { name: "cp1", condition: "Ready", cordoned: false },
            { name: "cp2", condition: "Ready", cordoned: true },
            { name: "cp3", condition: "NotReady", cordoned: true },
        ]);
        assert.deepEqual(
            values.map(({ value }) => value),
            ["Ready", "Ready, cordoned", "NotReady, cordoned", "absent", "absent", "absent"],
        );
    });
});

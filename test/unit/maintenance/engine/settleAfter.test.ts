import assert from "node:assert/strict";
import { StopRequest } from "../../../../maintenance/base/stopRequest";
import type { HostRunContext } from "../../../../maintenance/engine/action";
import { settleAfter } from "../../../../maintenance/rolling/settle";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { random } from "./simulation/random";
import { simPorts } from "./simulation/simPorts";
import { RUN_ID } from "./simulation/simSession";
import { idleWorld } from "./simulation/world";

describe("the final wait of a reboot run", () => {
    /** A cluster whose node w2 is not Ready at the first polls. */
    function context(unreadyPolls: number, change: Partial<HostRunContext> = {}) {
        const world = idleWorld(sampleInventory());
        const ports = simPorts(world, random(1), () => undefined);
        const list = ports.nodes.list;
        const polls = { left: unreadyPolls };
        ports.nodes.list = async () => {
            const ready = polls.left-- <= 0;
            return (await list()).map((node) => (node.name === "w2" ? { ...node, ready } : node));
        };
        const inventory = world.inventory;
        const lines: string[] = [];
        const reporter = { line: (text: string) => void lines.push(text) };
        const run = { inventory, ports, runId: RUN_ID, stop: new StopRequest(), settings: {}, reporter, ...change };
        return { world, polls, lines, context: run as unknown as HostRunContext };
    }

    it("waits until the cluster is healthy", async () => {
        const { context: run, polls, lines } = context(3);
        assert.equal(await settleAfter(run, ["w1"]), "");
        assert.match(lines.join(), /^after the last host: w2: the node is not Ready/);
        assert.equal(polls.left, -1);
    });

    it("reports what stays unhealthy, without failing", async () => {
        const { context: run } = context(Infinity);
        assert.match(await settleAfter(run, ["w1"]), /w2: the node is not Ready/);
    });

    it("ignores a node that an operator had cordoned before", async () => {
        const { context: run, world } = context(0);
        world.hosts.get("w3")!.cordonedBy = "human";
        assert.equal(await settleAfter(run, ["w1"]), "");
    });

    it("stays healthy after a load balancer for as long as a second VIP owner would take to appear", async () => {
        const { context: run } = context(0);
        const { clock, virtualAddress } = run.ports;
        const startedAt = clock.monotonic();
        const owners = [["lb1"], ["lb1"], [], ["lb1"]];
        virtualAddress.owners = () => Promise.resolve((owners.length > 1 ? owners.shift() : owners[0]) ?? []);
        assert.equal(await settleAfter(run, ["w1", "lb2"]), "");
        const passed = clock.monotonic() - startedAt;
        assert.ok(passed >= 3 * 500 + 3000 && passed < 6000, String(passed));
        virtualAddress.owners = () => Promise.resolve(["lb1", "lb2"]);
        assert.match(await settleAfter(run, ["lb2"]), /lb1 and lb2 own it at once/);
    });

    it("is skipped after a stop request", async () => {
        const stop = new StopRequest();
        stop.request("SIGINT");
        const { context: run, polls } = context(5, { stop });
        assert.match(await settleAfter(run, ["w1"]), /w2: the node is not Ready/);
        assert.equal(polls.left, 4);
    });
});

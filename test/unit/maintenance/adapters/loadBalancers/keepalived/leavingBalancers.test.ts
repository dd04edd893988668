import assert from "node:assert/strict";
import { ADDRESS, FakePair, assertTidy, open } from "./fakePair";

describe("the VIP, before a load balancer is removed", () => {
    const preferences = (pair: FakePair) => Object.fromEntries(pair.preference);

    it("moves to one that stays, and returns only if no other can take it", async () => {
        const pair = new FakePair();
        for (let attempt = 0; attempt < 2; attempt++) {
            await open(pair).retire(["lb1"]);
            assert.equal(pair.owner, "lb2");
            assert.deepEqual(preferences(pair), { lb1: -1, lb2: 0 });
            assert.deepEqual(pair.done, ["lb1 ended its connections, lb2 has it"]);
            assertTidy(pair);
        }
    });

    it("stays where it is if another load balancer is removed", async () => {
        const pair = new FakePair();
        await open(pair).retire(["lb2"]);
        assert.equal(pair.owner, "lb1");
        assert.deepEqual(preferences(pair), { lb1: 0, lb2: -1 });
        assert.deepEqual(pair.done, []);
    });

    it("lets the connections close that an interrupted move left behind", async () => {
        const pair = new FakePair();
        pair.owner = "lb2";
        pair.onLoopback.add("lb1");
        pair.passingOn.add("lb2");
        await open(pair).retire(["lb1"]);
        assert.deepEqual(pair.done, ["lb1 ended its connections, lb2 has it"]);
        assertTidy(pair);
    });

    it("is not touched if no remaining load balancer can take it", async () => {
        const pair = new FakePair();
        pair.unfit = "lb2";
        await assert.rejects(open(pair).retire(["lb1"]), {
            name: "RefusedError",
            message: new RegExp(`moving the VIP ${ADDRESS} from lb1 refused: lb2: .*haproxy is not active`),
        });
        assert.deepEqual([pair.owner, preferences(pair)], ["lb1", { lb1: 0, lb2: 0 }]);
    });
});

describe("a removed load balancer", () => {
    it("is dropped from the others' VRRP peers, skipping any that are unreachable", async () => {
        const pair = new FakePair();
        const sent: string[] = [];
        const exec = pair.exec.bind(pair);
        pair.exec = (host, command) => {
            sent.push(`${host.name} ${/^begin .*$/m.exec(command)?.[0]} ${/^peer=.*$/m.exec(command)?.[0]}`);
            return exec(host, command);
        };
        await open(pair).forget("lb1");
        assert.deepEqual(sent, ["lb2 begin forget-peer sample lb2 peer=10.89.0.11"]);
        pair.unreachable = "lb2";
        await open(pair).forget("lb1");
    });
});

import assert from "node:assert/strict";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { defaultCluster, joinedCluster, record, RECORDED } from "./support/recordedCluster";
import { plain } from "./support/recordedProgram";

const REMOVALS = "sample-removals";
const WITHOUT_W3 = { ...RECORDED, hosts: RECORDED.hosts.filter(({ name }) => name !== "w3") };
const putBack = () => record(undefined, { joining: ["w3"], recorded: WITHOUT_W3 });

describe("a host that is back in the configuration after its removal has started", () => {
    it("changes the request of the step that ends removals, so that Pulumi runs it", async () => {
        const stdin = ({ program }) => plain<string>(program.get(REMOVALS).inputs["stdin"]);
        const removing = await record((input) => void input.hosts.pop(), { joining: [], recorded: RECORDED });
        const again = stdin(await putBack());
        assert.notEqual(stdin(removing), again);
        assert.equal(stdin(await joinedCluster()), again);
        assert.equal(parseLeaveRequest(again).purpose, "end-removals");
    });

    it("is checked again after that step, in every attempt, and no other host is", async () => {
        const [first, second] = [(await putBack()).program, (await putBack()).program];
        assert.ok(first.get("w3-accept").dependsOn.includes(REMOVALS));
        assert.notDeepEqual(first.get("w3-accept").inputs, second.get("w3-accept").inputs);
        assert.deepEqual(first.get("w2-accept").inputs, second.get("w2-accept").inputs);
    });

    it("is seen before the guard step takes over the removal's lock", async () => {
        assert.ok((await putBack()).program.get("sample-turn").dependsOn.includes(REMOVALS));
    });

    it("delays nothing in a new cluster", async () => {
        const { program } = await defaultCluster();
        for (const { name, dependsOn } of program.resources.values()) assert.ok(!dependsOn.includes(REMOVALS), name);
    });
});

describe("a cluster whose ID is recorded", () => {
    it("keeps it, although the state has generated another", async () => {
        const { program } = await record(undefined, { joining: [], recorded: { ...RECORDED, foundingId: "77aa" } });
        const { cluster } = parseLeaveRequest(plain<string>(program.get("sample-departure").inputs["stdin"]));
        assert.equal(cluster.foundingId, "77aa");
    });
});

import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { OTHER_HOST_KEY } from "../../unit/model/sampleConfig";
import { RECORDED, record, joinedCluster } from "./support/recordedCluster";
import { type RecordedProgram, plain } from "./support/recordedProgram";

const REPLACE = "sample-replace";

describe("the step that removes replaced machines", () => {
    async function recordReplacement(names: readonly string[], change: object) {
        const edit = (input: ClusterConfigInput) => {
            for (const host of input.hosts) if (names.includes(host.name)) Object.assign(host, change);
        };
        return (await record(edit, { joining: names, recorded: RECORDED })).program;
    }

    function addresses(program: RecordedProgram): string[] {
        const request = parseLeaveRequest(plain<string>(program.get(REPLACE).inputs["stdin"]));
        assert.ok(request.purpose === "replace");
        return request.replacements.map(({ host, successor }) => `${host.address} ${successor.address}`);
    }

    it("runs after the successor's preflight checks, and before any other step on it or on the load balancers", async () => {
        const program = await recordReplacement(["w3"], { address: "10.89.0.99" });
        assert.deepEqual(addresses(program), ["10.89.0.33 10.89.0.99"]);
        assert.deepEqual(program.get(REPLACE).dependsOn, ["sample-turn", "w3-accept"]);
        assert.equal(program.get(REPLACE).options.ignoreChanges, undefined);
        for (const step of ["w3-prepare", "w3-departure", "lb1-prepare", "cp1-prepare"])
            assert.ok(program.get(step).dependsOn.includes(REPLACE), step);
    });

    it("lets a single reinstalled member be replaced by its join, but removes two, whose joins would block each other", async () => {
        const reinstalled = { hostKey: OTHER_HOST_KEY };
        assert.deepEqual(addresses(await recordReplacement(["cp3", "w3"], reinstalled)), []);
        assert.deepEqual(addresses(await recordReplacement(["cp2", "cp3"], reinstalled)), [
            "10.89.0.22 10.89.0.22",
            "10.89.0.23 10.89.0.23",
        ]);
    });

    it("gets the key `disposable` of the same update, as does the inventory that a removal reads", async () => {
        const edit = (input: ClusterConfigInput) => {
            Object.assign(input, { disposable: ["shop/*"] }).hosts.at(-1)!.address = "10.89.0.99";
        };
        const stdin = (program: RecordedProgram, name: string) => plain<string>(program.get(name).inputs["stdin"]);
        const { program } = await record(edit, { joining: ["w3"], recorded: RECORDED });
        assert.deepEqual(parseLeaveRequest(stdin(program, REPLACE)).disposable, ["shop/*"]);
        assert.match(stdin(program, "sample-inventory"), /disposable.*shop\/\*/s);
        assert.doesNotMatch(stdin((await joinedCluster()).program, "sample-inventory"), /disposable/);
    });

    it("shows no change in the preview after a replacement", async () => {
        const { program } = await joinedCluster();
        assert.deepEqual(program.get(REPLACE).options.ignoreChanges, ["stdin"]);
    });
});

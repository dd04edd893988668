import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { readInput } from "../../../steps/remoteCommand";
import { hostInput } from "../../unit/model/sampleConfig";
import { RECORDED, REMOTE, record, joinedCluster } from "./support/recordedCluster";
import { type Recorded, type RecordedProgram, isSecret, plain } from "./support/recordedProgram";

describe("a configuration change", () => {
    it("to the load balancers' health checks changes no other host, and updates the stored inventory", async () => {
        const [before, after] = [
            await joinedCluster(),
            await changedTo((input) => (input.endpoint.apiCheck = { interval: "500ms" })),
        ];
        assert.deepEqual(changed(before.program, after.program), [
            "lb1-load-balancer",
            "lb2-load-balancer",
            "sample-inventory",
        ]);
    });

    it("that adds a worker changes only labels, checks, the join token and the CSR approvers' list on other hosts", async () => {
        const [before, after] = [
            await joinedCluster(),
            await changedTo((input) => input.hosts.push(hostInput("worker", "w4", 34)), ["w4"]),
        ];
        assert.deepEqual(changed(before.program, after.program), [
            ...["cp1", "cp2", "cp3"].map((name) => `${name}-approver`),
            "sample-inventory",
            "sample-join-token",
            "sample-nodes",
            "sample-verify",
            "sample-withdraw-tokens",
        ]);
    });

    it("appears in the preview as the changed setting, without the host scripts", async () => {
        const [before, after] = [
            await joinedCluster(),
            await changedTo((input) => (input.kubelet = { ...input.kubelet, extraConfig: { maxPods: 99 } })),
        ];
        const [old, now] = [before, after].map(({ program }) =>
            program.get("w1-runtime").inputs["stdin"].split("\n").slice(1),
        );
        assert.deepEqual(
            now.filter((line) => !old.includes(line)),
            ["maxPods: 99"],
        );
        assert.ok(now.length < 200, `${now.length} lines`);
        assert.ok(!isSecret(after.program.get("lb1-load-balancer").inputs["stdin"]));
    });

    it("that changes nothing renders identical scripts", async () => {
        const [before, after] = [await joinedCluster(), await changedTo(() => undefined)];
        assert.deepEqual(changed(before.program, after.program), []);
    });
});

const changedTo = (change: (input: ClusterConfigInput) => void, joining: readonly string[] = []) =>
    record(change, { joining, recorded: RECORDED });

/** The host steps that exist in both programs, and rerun because their text differs. */
function changed(before: RecordedProgram, after: RecordedProgram): readonly string[] {
    return before
        .ofType(REMOTE)
        .filter(({ name, inputs }) => script(after.get(name)) !== script({ inputs }))
        .filter(({ name }) => !(after.get(name).options.ignoreChanges ?? []).includes("stdin"))
        .map(({ name }) => name)
        .sort();
}

/** A step's script, without the secrets that follow it on standard input. */
function script({ inputs }: Pick<Recorded, "inputs">): string | undefined {
    return readInput(plain<string>(inputs["stdin"]))?.script;
}

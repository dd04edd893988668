import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { commands, type Connection, record, RECORDED, REMOTE } from "./support/recordedCluster";
import { plain, type RecordedProgram, settled } from "./support/recordedProgram";

describe("a cluster with an ingress worker out of service", () => {
    const recordWith = (outOfService?: boolean) =>
        record(
            (input: ClusterConfigInput) => {
                input.endpoint = { ...input.endpoint, localBalancer: true, ingressHosts: ["w2", "w3"] };
                input.hosts = input.hosts.map((host) => (host.name === "w3" ? { ...host, outOfService } : host));
            },
            { joining: [], recorded: RECORDED },
        );
    let baseline: RecordedProgram;
    let program: RecordedProgram;
    let inventory;
    before(async function () {
        this.timeout(120_000);
        baseline = (await recordWith()).program;
        const recording = await recordWith(true);
        program = recording.program;
        inventory = await settled(recording.cluster.inventory);
    });

    it("runs no step on it", () => {
        const stepsRunningOnW3 = (recordedProgram: RecordedProgram) =>
            recordedProgram
                .ofType(REMOTE)
                .filter(({ inputs }) => plain<Connection>(inputs["connection"]).host === "10.89.0.33")
                .flatMap(({ name, inputs }) => ("create" in inputs ? name : []));
        assert.ok(stepsRunningOnW3(baseline).includes("w3-prepare"));
        assert.deepEqual(stepsRunningOnW3(program), []);
    });

    it("keeps every resource whose deletion runs a command", () => {
        const resourcesWithDelete = (recordedProgram: RecordedProgram) =>
            commands(recordedProgram).flatMap(({ name, parent, inputs }) =>
                "delete" in inputs ? `${parent} ${name}` : [],
            );
        assert.ok(resourcesWithDelete(baseline).includes("sample w3-local-balancer-end"));
        assert.deepEqual(resourcesWithDelete(program), resourcesWithDelete(baseline));
    });

    it("reruns only steps that write to the Kubernetes API", () => {
        const changed = program
            .ofType(REMOTE)
            .filter(({ options }) => !options.ignoreChanges?.includes("stdin"))
            .filter(({ name, inputs }) => plain(inputs["stdin"]) !== plain(baseline.get(name).inputs["stdin"]));
        assert.deepEqual(
            changed.map(({ name }) => name),
            ["sample-network-addons", "sample-nodes", "sample-verify", "sample-inventory"],
        );
    });

    it("lists it in the inventory, and in the requests for its removal and for pulumi destroy", () => {
        assert.deepEqual(inventory.outOfService, ["w3"]);
        const request = (name: string) => parseLeaveRequest(plain(program.get(`${name}-departure`).inputs["stdin"]));
        assert.equal(request("w3").outOfService, true);
        assert.equal(request("w2").outOfService, undefined);
        assert.deepEqual(request("sample").outOfService, ["w3"]);
        assert.ok(request("sample").hosts.every(({ name }) => name !== "w3"));
    });
});

import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { hostInput } from "../../unit/model/sampleConfig";
import { LOCAL, RECORDED, SECRETS, record, joinedCluster, defaultCluster } from "./support/recordedCluster";
import { type RecordedProgram, isSecret, plain, publicText, settled } from "./support/recordedProgram";

const TURN = "sample-turn";
const replaceBalancers = (input: ClusterConfigInput) => {
    input.hosts[0] = hostInput("load-balancer", "lb3", 13);
    input.hosts[1] = hostInput("load-balancer", "lb4", 14);
};

describe("the guard step of pulumi up", () => {
    const stdin = (program: RecordedProgram) => plain<string>(program.get(TURN).inputs["stdin"]);

    it("runs quorate locally, and shows no secret", async () => {
        const { program } = await defaultCluster();
        const { type, inputs } = program.get(TURN);
        assert.equal(type, LOCAL);
        assert.equal(inputs["create"], program.get("lb1-departure").inputs["delete"]);
        assert.equal(inputs["delete"], undefined);
        assert.ok(isSecret(inputs["stdin"]));
        for (const secret of SECRETS) assert.ok(!publicText(inputs).includes(secret));
    });

    it("names the control planes that can report maintenance, and the configured load balancers", async () => {
        const request = parseLeaveRequest(stdin((await defaultCluster()).program));
        assert.ok(request.purpose === "change");
        assert.deepEqual(
            request.controlPlanes.map(({ name }) => name),
            ["cp1", "cp2", "cp3"],
        );
        assert.deepEqual(request.loadBalancers, ["lb1", "lb2"]);
    });

    it("runs before every step on active load balancers and control planes, and blocks no worker", async () => {
        const { program } = await joinedCluster();
        for (const host of ["lb1", "lb2", "cp1", "cp2", "cp3"])
            assert.ok(program.inTurn(TURN, `${host}-prepare`), host);
        // Checks dependencies, not timing: a step without dependencies may still start late.
        const awaits = (name) => program.get(name).dependsOn.flatMap((other) => [other, ...awaits(other)]);
        assert.ok(awaits("cp1-prepare").includes(TURN));
        for (const host of ["w1", "w2", "w3"]) assert.deepEqual(awaits(`${host}-prepare`), [`${host}-accept`]);
    });

    it("blocks no step while there is no cluster", async () => {
        const { program } = await defaultCluster();
        for (const { name, dependsOn } of program.resources.values()) assert.ok(!dependsOn.includes(TURN), name);
    });

    it("runs before new load balancers start serving, if all old ones are replaced", async () => {
        const { program } = await record(replaceBalancers, { joining: [], recorded: RECORDED });
        assert.ok(program.inTurn(TURN, "lb3-load-balancer"));
    });

    it("drains each API server right before its step, and again after an up that has not finished", async () => {
        const { program } = await joinedCluster();
        const order = [
            "lb2-load-balancer",
            ...["cp1", "cp2", "cp3"].flatMap((host) => [`${host}-api-drain`, `${host}-member`]),
        ];
        for (const [index, name] of order.slice(1).entries())
            assert.ok(program.get(name).dependsOn.includes(order[index]), name);
        const drain = (of: RecordedProgram) => plain<string>(of.get("cp2-api-drain").inputs["stdin"]);
        const request = parseLeaveRequest(drain(program));
        assert.ok(request.purpose === "drain-api");
        assert.deepEqual(
            [request.host, ...request.loadBalancers].map(({ name }) => name),
            ["cp2", "lb1", "lb2"],
        );
        assert.notEqual(drain((await record(undefined, { joining: [], recorded: RECORDED })).program), drain(program));
    });

    describe("runs again", () => {
        let turn: string | undefined;
        let request: string;
        before(async () => {
            const { program, cluster } = await joinedCluster();
            turn = (await settled(cluster.inventory)).turn;
            request = stdin(program);
        });
        const after = async (change?: (input: ClusterConfigInput) => void) => {
            const { program } = await record(change, { joining: [], recorded: { ...RECORDED, turn } });
            return stdin(program);
        };

        it("when the settings of load balancers or control planes change, or load balancers are replaced", async () => {
            const changes: readonly ((input: ClusterConfigInput) => unknown)[] = [
                (input) => (input.endpoint.apiCheck = { interval: "500ms" }),
                (input) => (input.apiServer = { shutdownDelay: "12s" }),
                (input) => (input.kubelet = { allowCgroupV1: true }),
                (input) => input.hosts.push(hostInput("load-balancer", "lb3", 13)),
            ];
            for (const change of changes) assert.notEqual(await after(change), request, String(change));
        });

        it("with unchanged settings, after an unfinished up", async () => {
            const { program } = await record(undefined, { joining: [], recorded: RECORDED });
            assert.notEqual(stdin(program), request);
        });

        it("never while those hosts have nothing to change", async () => {
            assert.equal(await after(), request);
            assert.equal(await after((input) => input.hosts.push(hostInput("worker", "w4", 34))), request);
        });
    });
});

import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "../../../components/cluster/haCluster";
import { HaStatefulWorkload } from "../../../components/workload/haStatefulWorkload";
import { statefulArgs } from "../../unit/components/workload/sampleArgs";
import { configWith } from "../../unit/model/sampleConfig";
import { outputs } from "./support/recordedCluster";
import { RecordedProgram, settled } from "./support/recordedProgram";

/**
 * The warnings in a preview of a stateful workload.
 * @param change of the sample cluster; without it, there is none
 * @param inputs the Outputs in that cluster's settings
 */
async function warningsOf(changes: object, change?, inputs = []): Promise<string[]> {
    const warnings: string[] = [];
    // Under mocks, Pulumi logs to the console.
    const { warn } = console;
    console.warn = (line) => warnings.push(line);
    try {
        const program = async (options) => {
            const config = change && configWith(change);
            const args = config && {
                config,
                first: config.hosts[2],
                access: { ssh: config.ssh, inputs },
                joining: new Set(),
            };
            const cluster = args && new HaCluster("sample", args, options);
            new HaStatefulWorkload("nats", { ...statefulArgs(), ...changes }, options);
            if (cluster) await settled(cluster.clusterIdentifier);
        };
        await RecordedProgram.of(program, { outputs, preview: true });
    } finally {
        console.warn = warn;
    }
    return warnings.filter((line) => line.includes("nats"));
}

const twoWorkers = (input) => input.hosts.pop();
/** The third worker has a pool with a taint. */
function withPool(input) {
    input.pools = [{ name: "default" }, { name: "gpu", taints: [{ key: "gpu", value: "a", effect: "NoSchedule" }] }];
    for (const host of input.hosts.filter(({ role }) => role === "worker"))
        host.pool = host.name === "w3" ? "gpu" : "default";
}
const tolerations = [{ key: "gpu", operator: "Exists" }];

describe("a stateful workload warns of", () => {
    it("a PDB that lets drains evict a majority", async () => {
        for (const changes of [{ maxUnavailable: 2 }, { maxUnavailable: "50%", replicas: pulumi.output(4) }])
            assert.match((await warningsOf(changes)).join(), /maxUnavailable: .* evict 2 of .* write at most 1/);
    });

    it("too few nodes for it in the program's cluster", async () => {
        const twoNodes = /replicas: 3 replicas can run on 2 of the nodes.* quorum: false/;
        assert.match((await warningsOf({ image: pulumi.output(pulumi.unknown) }, twoWorkers)).join(), twoNodes);
        assert.match((await warningsOf({}, withPool)).join(), twoNodes);
        const pod = { tolerations, nodeSelector: { "quorate.dev/pool": "default" } };
        assert.match((await warningsOf({ pod }, withPool)).join(), twoNodes);
    });

    it("nothing if a majority is left", async () => {
        assert.deepEqual(await warningsOf({ replicas: 5, maxUnavailable: 2, pod: { tolerations } }, withPool), []);
    });

    it("nothing without a quorum, or while a value is unknown", async () => {
        assert.deepEqual(await warningsOf({ maxUnavailable: 2, quorum: false }, twoWorkers), []);
        assert.deepEqual(await warningsOf({ replicas: 2 }), []);
        const unknown = pulumi.output(pulumi.unknown);
        assert.deepEqual(await warningsOf({ pod: { nodeSelector: unknown, tolerations: unknown } }, withPool), []);
        const inputs = [{ path: "pools[1].taints", keys: ["pools", 1, "taints"], isKnown: false, output: unknown }];
        assert.deepEqual(await warningsOf({}, withPool, inputs), []);
    });
});

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { compileCondition } from "../../../model/expression";
import { parseInventory } from "../../../model/inventory";
import { resourceChecks } from "../../../model/resourceChecks";
import { clusterInventory } from "../../../steps/cluster/inventory";

const read = (path) => readFileSync(join(__dirname, "../../..", path), "utf8");
const OWN = { name: "db", apiVersion: "apps/v1", kind: "StatefulSet", expression: "true" };

/** Parses health checks from a stack file, and reads them back from the stored inventory. */
function checksOf(healthChecks) {
    const config = parseClusterConfig({
        ...parse(read("examples/Pulumi.small.yaml")).config["quorate:cluster"],
        snapshots: {},
        healthChecks,
    });
    const stored = parseInventory(JSON.parse(JSON.stringify(clusterInventory(config, ""))));
    return Object.fromEntries(resourceChecks(stored.healthChecks).map((check) => [check.name, check]));
}

describe("health checks", () => {
    for (const [change, message] of [
        [
            { expression: 'status.a &&\nstatus.phase = "Ready"' },
            /healthChecks\[0\].expression: Unexpected character: = at line 2, column 14/,
        ],
        [{ expression: "stauts.ready" }, /Unknown variable: stauts at line 1, column 1/],
        [{ expression: "size(status.items)" }, /has the type int/],
        [{ expression: "" }, /expression: /],
        [{ expression: "(".repeat(4000) }, /expression: /],
        [{ expression: "a".repeat(5000) }, /longer than 4096/],
        [{ kind: undefined }, /healthChecks\[0\].kind: is missing/],
        [{ kind: "Secret" }, /cannot be Secret/],
        [{ apiVersion: "apps" }, /not an API version/],
        [{ timeout: "0s" }, /timeout: /],
    ])
        it(`refuse ${JSON.stringify(change).slice(0, 60)}`, () =>
            assert.throws(() => checksOf([{ ...OWN, ...change }]), message));

    it("refuse a name twice", () => assert.throws(() => checksOf([OWN, OWN]), /already healthChecks\[0\]/));

    it("are added, changed and disabled as the guide shows", () => {
        const documentedChecks = (page) => parse(/```yaml\n(healthChecks:[^`]*)/.exec(read(page))[1]).healthChecks;
        const checks = checksOf(["docs/reference/add-ons.md", "docs/guide/local-data.md"].flatMap(documentedChecks));
        assert.deepEqual(Object.keys(checks), ["rook-ceph", "cloudnative-pg", "kafka"]);
        assert.deepEqual([checks["rook-ceph"].kind, checks["rook-ceph"].timeout.wholeSeconds], ["CephCluster", 7200]);
        const failure = (status) =>
            compileCondition(checks.kafka.expression)({ status: { conditions: [{ type: "Ready", status }] } });
        assert.deepEqual(["True", "False"].map(failure), [undefined, "has status.conditions = [Ready=False]"]);
    });

    const ceph = (health, ...codes) => ({
        status: { ceph: { health, details: Object.fromEntries(codes.map((code) => [code, {}])) } },
    });
    const postgres = (readyInstances, phase) => ({ spec: { instances: 3 }, status: { readyInstances, phase } });
    for (const [name, healthy, unhealthy] of [
        [
            "rook-ceph",
            [ceph("HEALTH_OK"), ceph("HEALTH_WARN", "RECENT_CRASH")],
            [
                {},
                ceph("HEALTH_WARN"),
                ceph("HEALTH_WARN", "RECENT_CRASH", "PG_DEGRADED"),
                ...[
                    "OSD_HOST_DOWN",
                    "MON_DOWN",
                    "PG_AVAILABILITY",
                    "OBJECT_UNFOUND",
                    "OSD_BACKFILLFULL",
                    "MDS_INSUFFICIENT_STANDBY",
                ].map((code) => ceph("HEALTH_WARN", code)),
                ceph("HEALTH_ERR", "RECENT_CRASH"),
            ],
        ],
        [
            "longhorn",
            ...[
                ["healthy", "unknown"],
                ["degraded", "faulted"],
            ].map((all) => all.map((robustness) => ({ status: { robustness } }))),
        ],
        [
            "cloudnative-pg",
            [
                postgres(3, "Cluster in healthy state"),
                { metadata: { annotations: { "cnpg.io/hibernation": "on" } }, spec: { instances: 3 } },
            ],
            [{}, postgres(2, "Cluster in healthy state"), postgres(3, "Switchover in progress")],
        ],
    ])
        it(`distinguish healthy from degraded in ${name}`, () => {
            const failure = compileCondition(checksOf(undefined)[name].expression);
            for (const object of healthy) assert.equal(failure(object), undefined);
            for (const object of unhealthy) assert.ok(failure(object), JSON.stringify(object));
        });

    it("require an attached Longhorn volume to be known as healthy", () => {
        const failure = compileCondition(checksOf(undefined).longhorn.expression);
        assert.match(failure({ status: { state: "attached", robustness: "unknown" } }), /unknown/);
        assert.equal(failure({ status: { state: "attached", robustness: "healthy" } }), undefined);
        assert.equal(failure({ status: { state: "detached", robustness: "unknown" } }), undefined);
    });

    it("accept Ceph's noout flag, but none that prevents recovery", () => {
        const failure = compileCondition(checksOf(undefined)["rook-ceph"].expression);
        const cephWithFlags = (flags) => ({
            status: { ceph: { health: "HEALTH_WARN", details: { OSDMAP_FLAGS: { message: `${flags} flag(s) set` } } } },
        });
        assert.equal(failure(cephWithFlags("noout")), undefined);
        assert.match(failure(cephWithFlags("noout,norecover")), /OSDMAP_FLAGS/);
    });

    it("calculate with integers, name a missing field, and print no values of a map", () => {
        assert.equal(
            compileCondition("status.ready >= spec.size - 1")({ status: { ready: 2 }, spec: { size: 3 } }),
            undefined,
        );
        assert.match(
            compileCondition("status.ready")({}),
            /No such key: ready; if it is optional, write \.\?ready\.orValue/,
        );
        assert.equal(compileCondition("size(spec) == 0")({ spec: { password: "hunter2" } }), "has spec = {password}");
    });
});

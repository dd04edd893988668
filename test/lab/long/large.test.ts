import assert from "node:assert/strict";
import { profiles } from "../../../lab/profiles";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { batchSizes, journal } from "../cluster/runFolders";
import { POWER_OFF_INSTEAD } from "../cluster/stopped";
import { bootIds, lockHolder } from "../cluster/traces";
import { suiteCluster } from "../clusterLab";
import { countedInRun, countedText, ROUTE, underLoad } from "../probing";

const WORKERS = profiles.large.hosts.filter((name) => findHost(name).role === "worker");
const REBOOT = ["reboot", "--role", "worker", ...ROUTE];
/** Requests a second to the application. */
const RATE = 10;

const secondsSince = (start: number): string => `${Math.round((Date.now() - start) / 1000)} s`;

describe("a cluster with 24 workers", function () {
    this.timeout(30 * 60_000);
    let started = 0;
    before(() => void (started = Date.now()));
    const lab = suiteCluster("--profile", "large");

    it("has all workers Ready", async () => {
        if (!lab.isExisting) console.log(`      created in ${secondsSince(started)}`);
        await healthy(lab);
        const nodes = await kubectlOk(lab, "get", "nodes");
        assert.equal(nodes.match(/^w\d+ +Ready /gm)?.length, WORKERS.length, nodes);
    });

    /** Reboots all workers under load, and prints the figures. */
    async function rebootWorkers(...options: string[]) {
        const before = await bootIds(lab, WORKERS);
        const start = Date.now();
        const { status, stdout, stderr } = await lab.quorate(...REBOOT, ...options, ...underLoad(RATE));
        const milliseconds = Date.now() - start;
        const sizes = batchSizes(journal(lab));
        console.log(`      ${sizes.length} rounds in ${secondsSince(start)}: ${sizes.join(", ")}`);
        assert.equal(status, 0, stderr + stdout);
        console.log(`      ${countedText(lab)}`);
        assert.equal(countedInRun(lab).failed, 0);
        const after = await bootIds(lab, WORKERS);
        for (const worker of WORKERS) assert.notEqual(after.get(worker), before.get(worker), worker);
        assert.doesNotMatch(await kubectlOk(lab, "get", "nodes", "-o", "jsonpath={..spec}"), /unschedulable|quorate/);
        assert.equal(await lockHolder(lab), "");
        return { sizes, milliseconds, stderr };
    }

    let batched: number | undefined;

    it("reboots the workers in at most 7 rounds by default, and fails no request", async () => {
        const { sizes, milliseconds, stderr } = await rebootWorkers();
        batched = milliseconds;
        assert.deepEqual([sizes[0], Math.max(...sizes)], [1, 4]);
        assert.ok(sizes.length <= 7, stderr.slice(0, 3000));
    });

    it("stops with one host down if the first worker does not boot", async () => {
        const [first, ...others] = WORKERS;
        const before = await bootIds(lab, others);
        await lab.on(first, POWER_OFF_INSTEAD);
        const { status, stderr } = await lab.quorate(...REBOOT, "--no-probe", "--boot-timeout", "20s");
        try {
            assert.equal(status, 1, stderr);
            assert.ok(stderr.includes(`${first} did not come back`), stderr);
            assert.deepEqual(batchSizes(journal(lab)), [1]);
            assert.deepEqual(await bootIds(lab, others), before);
        } finally {
            await lab.lab("power", first, "on");
        }
        // The abort verifies the host, and has only the run's short timeout for its boot.
        await until({
            what: `${first} to accept SSH`,
            deadlineMs: 120_000,
            observe: () => lab.on(first, "echo up").catch(String),
            satisfied: (text) => text === "up",
            describe: String,
        });
        const aborted = await lab.quorate("abort", "--no-probe");
        assert.equal(aborted.status, 0, aborted.stderr);
        assert.equal(await lockHolder(lab), "");
    });

    it("fails no request with one worker at a time either", async () => {
        const { sizes, milliseconds } = await rebootWorkers("--max-parallel-workers", "1");
        if (batched) console.log(`      the default takes ${(batched / milliseconds).toFixed(2)} of that time`);
        assert.equal(sizes.length, WORKERS.length);
    });

    it("is healthy afterwards, and summarizes the workers in its status", async () => {
        await healthy(lab);
        const start = Date.now();
        // This profile's workers have little CPU time: 29 SSH handshakes at once on two cores can exceed the default timeout.
        const { status, stdout, stderr } = await lab.quorate("status", "--verbose", "--timeout", "20s");
        console.log(`      status in ${secondsSince(start)}, ${stdout.split("\n").length} lines`);
        assert.equal(status, 0, stderr + stdout);
        assert.match(stdout, /24 rows of healthy workers omitted/);
    });
});

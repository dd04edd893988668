import assert from "node:assert/strict";
import { profiles } from "../../../lab/profiles";
import { findHost } from "../../../lab/topology";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { batchSizes, journal } from "../cluster/runFolders";
import { bootIds, lockHolder } from "../cluster/traces";
import { suiteCluster } from "../clusterLab";
import { countedInRun, countedText, ROUTE, underLoad } from "../probing";

const WORKERS = profiles.large.hosts.filter((name) => findHost(name).role === "worker");
const BATCH = 6;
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

    it(`fails no request while the workers reboot in batches of ${BATCH}`, async () => {
        const before = await bootIds(lab, WORKERS);
        const start = Date.now();
        const selection = ["--role", "worker", "--max-parallel-workers", String(BATCH)];
        const { status, stdout, stderr } = await lab.quorate("reboot", ...selection, ...ROUTE, ...underLoad(RATE));
        assert.equal(status, 0, stderr + stdout);
        const sizes = batchSizes(journal(lab));
        console.log(`      rebooted in ${secondsSince(start)}, in batches of ${sizes.join(", ")}`);
        console.log(`      ${countedText(lab)}`);
        assert.equal(countedInRun(lab).failed, 0);
        // A PodDisruptionBudget may split a batch, depending on where its pods are scheduled.
        assert.equal(Math.max(...sizes), BATCH);
        const after = await bootIds(lab, WORKERS);
        for (const worker of WORKERS) assert.notEqual(after.get(worker), before.get(worker), worker);
        assert.doesNotMatch(await kubectlOk(lab, "get", "nodes", "-o", "jsonpath={..spec}"), /unschedulable|quorate/);
        assert.equal(await lockHolder(lab), "");
    });

    it("is healthy afterwards, and summarizes the workers in its status", async () => {
        await healthy(lab);
        const start = Date.now();
        // This profile's workers have little CPU time: 29 SSH handshakes at once on two cores can exceed the default timeout.
        const { status, stdout, stderr } = await lab.quorate("status", "--timeout", "20s");
        console.log(`      status in ${secondsSince(start)}, ${stdout.split("\n").length} lines`);
        assert.equal(status, 0, stderr + stdout);
        assert.match(stdout, /24 rows of healthy workers omitted/);
    });
});

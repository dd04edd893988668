import assert from "node:assert/strict";
import { copyFileSync, rmSync } from "node:fs";
import type { Suite } from "mocha";
import { projectDirectory, stackConfigFile, workloadsStackName } from "../../lab/cluster/pulumi";
import { PROBE_BODY_FILE } from "../../lab/cluster/quorate";
import { until } from "../../lab/wait";
import { QUORATE_VERSION } from "../../model/quorateVersion";
import { BackgroundProcess } from "./cluster/backgroundProcess";
import { healthy } from "./cluster/healthy";
import { kubectlOk } from "./cluster/pods";
import { assertRestored, enableSnapshots, type MarkedSnapshot, markedSnapshot, restore } from "./cluster/restored";
import { journal, runs } from "./cluster/runFolders";
import { bootIds, HOSTS, lockHolder, assertNoLeftovers } from "./cluster/traces";
import { assertNothingToUpgrade, PROCESSES } from "./cluster/upgraded";
import { ClusterLab, createCluster, orSkip } from "./clusterLab";
import { applied } from "./preparedCluster";
import { APPLICATION, whileProbing, ROUTE } from "./probing";
import { type RELEASED_COMMITS, releasedCheckout } from "./releasedCheckout";

/** A suite for each of these releases. */
export function describeUpdates(releases: typeof RELEASED_COMMITS): void {
    for (const { commit, version } of releases) {
        describe(`a cluster of the released commit ${commit}`, function () {
            updatesFrom(this, commit, version);
        });
    }
}

/** The tests share one cluster and run in this order, which follows docs/guide/install.md. */
function updatesFrom(suite: Suite, commit: string, version: string): void {
    suite.timeout(30 * 60_000);
    suite.bail(true);
    const lab = new ClusterLab();
    let snapshot: MarkedSnapshot;

    before(async function () {
        await orSkip(this);
        lab.checkout = await releasedCheckout(commit);
        await lab.start();
        await createCluster(lab);
        await enableSnapshots(lab);
        snapshot = await markedSnapshot(lab);
    });
    after(async () => lab.stop());

    it("finishes the reboot in which that release was killed, and fails no request", async () => {
        const before = await bootIds(lab);
        await whileProbing(lab, "reboot and resume", async () => {
            await killDuringReboot(lab);
            assert.notEqual(await lockHolder(lab), "");
            await updateQuorate(lab);
            const { status, stdout, stderr } = await lab.quorate("resume", "--no-probe");
            assert.equal(status, 0, stderr + stdout);
        });
        assert.equal(runs(lab).length, 1);
        const after = await bootIds(lab);
        for (const host of HOSTS) assert.notEqual(after.get(host), before.get(host), host);
        await assertNoLeftovers(lab);
    });

    it("restarts no container and fails no request in the first pulumi up, after which nothing is left to change", async () => {
        // The changelog announces the restart of containerd, which its containers survive.
        const processesOn = async (host: string) =>
            (await lab.on(host, PROCESSES)).replace(/^MainPID=\d+\nId=containerd\.service$/m, "");
        const processes = () => Promise.all(HOSTS.map(async (host) => `${host}\n${await processesOn(host)}`));
        const [before, podsBefore] = [await processes(), await podsExceptIngress(lab)];
        assert.match(before[HOSTS.indexOf("cp1")]!, /^[0-9a-f]{64} \d+$/m);
        // The HAProxy of 957e9c5a is reloaded under traffic, and closes idle connections. Clients retry only a GET then.
        const methods = commit === "957e9c5a" ? [] : ["--method", "GET,POST", "--body-file", PROBE_BODY_FILE];
        const upBothStacks = async () => {
            const { stdout } = await applied(lab);
            console.log(
                `      ${/^Resources:([^]*?)^Duration/m
                    .exec(stdout)?.[1]
                    ?.trim()
                    .replace(/\s*\n\s*/g, ", ")}`,
            );
            assert.deepEqual(await processes(), before);
            const workloads = await lab.pulumiWorkloads("up", "--yes", "--skip-preview");
            assert.equal(workloads.status, 0, workloads.stderr + workloads.stdout);
        };
        const appliedBy = async () => JSON.parse((await lab.quorate("status", "--json")).stdout).appliedBy;
        assert.equal(await appliedBy(), version);
        await whileProbing(lab, "pulumi up", upBothStacks, [...APPLICATION, ...methods]);
        assert.equal(await appliedBy(), QUORATE_VERSION);
        // The workloads stack changes Skipper's flags, in a rolling update.
        assert.deepEqual(await podsExceptIngress(lab), podsBefore);
        const preview = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(preview.status, 0, preview.stderr + preview.stdout);
        await healthy(lab);
        await assertNothingToUpgrade(lab);
    });

    // Not under load: the reboot has replaced every pod of the snapshot, so the application is down until they are recreated.
    it("restores a snapshot from that release", async () => {
        await restore(lab, snapshot.name);
        await assertRestored(lab, snapshot);
    });
}

/** The name and the containers of each running pod that is not Skipper's. */
async function podsExceptIngress(lab: ClusterLab): Promise<string[]> {
    const columns = "--output=custom-columns=NAME:.metadata.name,CONTAINERS:.status.containerStatuses[*].containerID";
    const table = await kubectlOk(lab, "get", "pods", "-A", "--field-selector=status.phase=Running", columns);
    return table
        .split("\n")
        .filter((line) => !line.includes("skipper"))
        .map((line) => line.replace(/\s+/g, " "));
}

/** Kills `quorate reboot` when the first control plane is drained, out of the load balancers, and told to reboot. */
async function killDuringReboot(lab: ClusterLab): Promise<void> {
    const run = new BackgroundProcess(lab.startQuorate("reboot", ...ROUTE, "--no-probe"));
    try {
        await until({
            what: "a control plane to reboot",
            deadlineMs: 10 * 60_000,
            intervalMs: 50,
            observe: () => journal(lab),
            satisfied: (entries) =>
                entries.some((entry) => entry.kind === "phase" && entry.phase === "reboot" && /^cp/.test(entry.host)),
            describe: () => run.output.slice(-2000),
        });
    } finally {
        run.signal("SIGKILL");
        await run.ended;
    }
}

/** Switches the lab from the released version to this checkout, with the same stack files. */
async function updateQuorate(lab: ClusterLab): Promise<void> {
    for (const stack of [lab.stack, workloadsStackName(lab.state)]) {
        copyFileSync(lab.stackFile(stack), stackConfigFile(stack));
        rmSync(lab.stackFile(stack));
    }
    lab.checkout = projectDirectory;
    // The changelog's upgrade step for a cluster without a store.
    lab.configure((cluster) => ({ ...cluster, snapshots: { ...cluster.snapshots, allowLocalOnly: true } }));
    await lab.readEnvironment();
}

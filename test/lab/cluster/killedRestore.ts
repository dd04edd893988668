import assert from "node:assert/strict";
import { once } from "node:events";
import { rmSync } from "node:fs";
import type { ClusterLab } from "../clusterLab";
import { newSnapshot, assertClusterWorks } from "./broken";
import { snapshotKey } from "./restored";

const NODES = ["cp1", "cp2", "cp3", "w1", "w2", "w3"];
/** The phases of a restore of the cluster's own snapshot, with stacked etcd. */
const PHASES = [
    "stage-data",
    "save-nodes",
    "stop-etcd",
    "swap-data",
    "start-etcd",
    "carry-over",
    "start-api-servers",
    "reconcile",
];

/** For a default cluster with snapshots. Deletes all its snapshots and run directories, and leaves it healthy. */
export function killedRestoreCases(lab: ClusterLab): void {
    let snapshot: string;
    const restoreArgs = () => ["restore", snapshot, "--key", snapshotKey(lab), "--yes"];
    const kubectl = (args: string) => lab.on("cp1", `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
    const getLaterConfigMap = () => kubectl("get configmap later --ignore-not-found -o name");

    before(async () => (snapshot = await newSnapshot(lab)));

    /**
     * Kills a restore in a phase, and deletes the run's local state, so that the next command acts like one on another
     * machine.
     */
    async function killIn(phase: string, args = restoreArgs()): Promise<void> {
        if ((await getLaterConfigMap()) === "") await kubectl("create configmap later");
        const child = lab.startQuorate(...args);
        let output = "";
        child.stderr?.on("data", (data: Buffer) => {
            output += data.toString();
            if (output.includes(`cluster: ${phase}: `)) child.kill("SIGKILL");
        });
        const [, signal] = await once(child, "close");
        assert.equal(signal, "SIGKILL", output);
        rmSync(lab.runs, { recursive: true });
    }

    async function succeeds(...args: readonly string[]): Promise<void> {
        const { status, stdout, stderr } = await lab.quorate(...args);
        assert.equal(status, 0, stderr + stdout);
    }

    it("refuses a reboot, is shown by status, and is rolled back by abort", async () => {
        await killIn("start-etcd");
        const [reboot, status] = [await lab.quorate("reboot", "--no-probe"), await lab.quorate("status")];
        console.log(`$ quorate reboot\n${reboot.stderr}$ quorate status\n${status.stdout}`);
        assert.deepEqual([reboot.status, status.status], [75, 4]);
        for (const output of [reboot.stderr, status.stdout])
            assert.match(output, /quorate restore lab-[^]*quorate resume/);
        await succeeds("abort", "--yes");
        assert.equal(await getLaterConfigMap(), "configmap/later");
        await assertClusterWorks(lab, NODES);
    });

    for (const phase of PHASES)
        for (const [how, args] of Object.entries({
            // Once the data is staged, no key is needed.
            resume: () => ["resume", "--yes", ...(phase === "stage-data" ? ["--key", snapshotKey(lab)] : [])],
            "the same command": restoreArgs,
        }))
            it(`in ${phase} is finished by ${how}, from another machine`, async () => {
                await killIn(phase);
                await succeeds(...args());
                assert.equal(await getLaterConfigMap(), "");
                assert.equal(await lab.on("cp2", "cat /var/lib/quorate/restore 2>/dev/null; true"), "");
            });

    it("needs no store with --file, also to be finished", async () => {
        await succeeds("snapshot", "pull", snapshot, "--to", lab.state);
        for (const host of NODES) await lab.on(host, "rm -rf /var/backups/quorate/*");
        const file = ["restore", "--file", `${lab.state}/${snapshot}.tar.zst.age`, "--key", snapshotKey(lab), "--yes"];
        await killIn("swap-data", file);
        await succeeds(...file);
        assert.equal(await getLaterConfigMap(), "");
    });

    it("leaves the cluster healthy", () => assertClusterWorks(lab, NODES));
}

import assert from "node:assert/strict";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { untilDown } from "./balancers";
import { healthy } from "./healthy";
import { blockingBudget, kubectlOk, removeIdle, startBulky } from "./pods";
import { runs } from "./runFolders";
import { HOSTS, lockHolder, captureState } from "./traces";

const WORKERS = 3;
/** As a share of a worker's memory. Two such pods never fit on one worker, so each worker gets one. */
const BULKY = 0.6;

export function refusedRunCases(lab: ClusterLab): void {
    it("names a blocking PDB, a cordoned node and missing capacity, in one refusal", async () => {
        try {
            const bytes = Math.round((await allocatableBytes(lab, "w1")) * BULKY);
            await startBulky(lab, WORKERS, bytes);
            await kubectlOk(lab, "apply", "-f", blockingBudget(lab, WORKERS));
            const counted = ["get", "pdb", "idle", "-o", "jsonpath={.status.currentHealthy}"];
            await untilPrinted("the budget to count its pods", 20_000, () => lab.kubectl(...counted), /^3$/);
            await kubectlOk(lab, "cordon", "w2");
            const output = await refusal(lab, ["--host", "w1", "--strict"]);
            assert.match(
                output,
                /PodDisruptionBudget default\/idle blocks pod default\/bulky-\S+ on w1 \(.*\): run more replicas/,
            );
            assert.match(
                output,
                /w2: the node is cordoned: wait for its maintenance to finish, or run `kubectl --.* uncordon w2`/,
            );
            assert.match(
                output,
                /the pods on w1 request [\d.]+ GiB of memory and the other nodes have [\d.]+ GiB of memory free: add a worker/,
            );
        } finally {
            await kubectlOk(lab, "uncordon", "w2");
            await removeIdle(lab);
        }
    });

    it("names the etcd member that does not respond", async () => {
        await lab.on("cp3", "pkill -STOP -x etcd");
        try {
            await untilDown(lab, "cp3");
            const output = await refusal(lab, ["--host", "w1"]);
            assert.match(output, /cp3: its etcd member fails a linearizable read \(.*\)/);
        } finally {
            await lab.on("cp3", "pkill -CONT -x etcd");
        }
        await healthy(lab);
    });

    it("does not start while a step of pulumi up is running on a host that is in service", async () => {
        await lab.on("cp2", "systemd-run --quiet --unit held-turn flock /run/quorate.lock sleep 60");
        try {
            const { status, stderr } = await lab.quorate("reboot", "--host", "w1", "--no-probe");
            assert.match(stderr, /under maintenance by `pulumi up` \(step [\w-]+ on cp2\); nothing was changed/);
            assert.equal(status, 75);
            assert.equal(await lockHolder(lab), "");
        } finally {
            await lab.on("cp2", "systemctl stop held-turn");
        }
    });

    it("names a node that is not Ready and a load balancer without power", async () => {
        const others = HOSTS.filter((host) => host !== "lb2");
        await lab.on("w3", "systemctl stop kubelet");
        try {
            assert.equal((await lab.lab("power", "lb2", "off")).status, 0);
            const ready = ["get", "node", "w3", "-o", 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'];
            await untilPrinted("w3 not to be Ready", 90_000, () => lab.kubectl(...ready), /^(False|Unknown)$/);
            const output = await refusal(lab, ["--host", "w1", "--strict"], others);
            assert.match(output, /w3: the node is not Ready \(.*\): run `quorate doctor node w3 --/);
            assert.match(
                output,
                /lb2: .*: check its power, console and network; if it is dead, turn it off by hand, then run `quorate fence lb2 --is-off --/,
            );
        } finally {
            await lab.on("w3", "systemctl start kubelet");
            assert.equal((await lab.lab("power", "lb2", "on")).status, 0);
        }
        await healthy(lab);
    });
}

/** Asserts that a run is refused: reachable hosts are unchanged, and no run or lock is left. @returns its output */
async function refusal(lab: ClusterLab, args: readonly string[], hosts = HOSTS): Promise<string> {
    const [before, runsBefore] = [await captureState(lab, hosts), runs(lab)];
    const started = Date.now();
    const { status, stdout, stderr } = await lab.quorate("reboot", ...args, "--no-probe");
    console.log(`      refused after ${((Date.now() - started) / 1000).toFixed(1)} s`);
    assert.equal(status, 4, stderr + stdout);
    assert.match(stderr, /reboot refused:[^]*nothing was changed; fix this and run again/);
    assert.deepEqual(await captureState(lab, hosts), before);
    assert.deepEqual(runs(lab), runsBefore);
    assert.equal(await lockHolder(lab), "");
    return stderr;
}

async function allocatableBytes(lab: ClusterLab, node: string): Promise<number> {
    const memory = await kubectlOk(lab, "get", "node", node, "-o", "jsonpath={.status.allocatable.memory}");
    const [, kibibytes] = /^(\d+)Ki$/.exec(memory) ?? [];
    assert.ok(kibibytes !== undefined, `memory of ${node}: ${memory}; expected it in Ki`);
    return Number(kibibytes) * 1024;
}

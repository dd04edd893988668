import assert from "node:assert/strict";
import { probeOptions } from "../../../lab/cluster/workloadsConfig";
import { APPLICATIONS, loadOn, nodesOf, startApplications } from "../awkward/applications";
import { startGuard } from "../awkward/guard";
import { NAMED, startAwkwardPods } from "../awkward/pods";
import type { ClusterLab } from "../clusterLab";
import { PATIENT_RUN, whileProbing } from "../probing";
import type { BackgroundProcess } from "./backgroundProcess";
import { healthy } from "./healthy";
import { kubectlOk } from "./pods";
import { bootIds, lockHolder, assertNoLeftovers, captureState } from "./traces";

const WORKERS = ["w1", "w2", "w3"];
/** Without --strict, the run would cordon these hosts and try: see storageOperators.ts. */
const REBOOT = ["reboot", "--role", "worker", "--strict", "--disposable", "default/errand"];
/** The prober's options: load on the reference application and the API. */
const PROBE = [...probeOptions(40), ...PATIENT_RUN];
/** The drain timeout, which a pod that cannot run elsewhere uses up. */
const DRAIN = ["--drain-timeout", "90s"];

/** Reboots the workers with pods that are hard to drain. The pods stay, so no other reboot can follow. */
export function awkwardPodCases(lab: ClusterLab): void {
    let guard: BackgroundProcess | undefined;

    before(async () => {
        await healthy(lab);
        guard = await startGuard(lab, "guarded");
        await startApplications(lab);
        await startAwkwardPods(lab);
    });
    after(() => guard?.signal("SIGTERM"));

    it("lists each such pod in the plan, and the Deployment that is surged", async () => {
        const before = await captureState(lab);
        const refused = await lab.quorate(...REBOOT, "--dry-run");
        assert.equal(refused.status, 4, refused.stdout + refused.stderr);
        const planned = await lab.quorate(...REBOOT, "--dry-run", "--policy", "skip");
        assert.equal(planned.status, 0, planned.stderr);
        const output = [refused, planned].map(({ stdout, stderr }) => stderr + stdout).join("\n");
        const missing = Object.keys(NAMED).filter((what) => !NAMED[what]?.test(output));
        assert.deepEqual(missing, [], output);
        assert.match(planned.stdout, /w3 \(worker\)/);
        assert.match(planned.stdout, /Deployment default\/alone on w3/);
        assert.deepEqual(await captureState(lab), before);
        assert.equal(await lockHolder(lab), "");
    });

    it("reboots the rest with --policy skip, fails no request, and leaves nothing behind", async () => {
        const [before, boots] = [await captureState(lab), await bootIds(lab, WORKERS)];
        for (const [name, replicas] of Object.entries(APPLICATIONS)) {
            assert.deepEqual(await nodesOf(lab, name), Array<string>(replicas).fill("w3"), name);
        }
        const besidePair = async () => void (await whileProbing(lab, "pair", reboot, loadOn("pair")));
        await whileProbing(lab, "alone", besidePair, loadOn("alone"));
        const after = await bootIds(lab, WORKERS);
        const rebooted = WORKERS.filter((name) => after.get(name) !== boots.get(name));
        assert.deepEqual(rebooted, ["w3"]);
        const { nodes, servers } = await captureState(lab);
        assert.deepEqual({ nodes, servers }, { nodes: before.nodes, servers: before.servers });
        assert.equal(await lockHolder(lab), "");
        await assertNoLeftovers(lab);
        await kubectlOk(lab, "rollout", "status", "daemonset/scribe", "--timeout=60s");
        await kubectlOk(lab, "rollout", "status", "statefulset/ledger", "--timeout=60s");
    });

    /** The run probes the reference application and the API, and its exit status shows whether any request failed. */
    async function reboot(): Promise<void> {
        const { status, stdout, stderr } = await lab.quorate(...REBOOT, "--policy", "skip", ...DRAIN, ...PROBE);
        assert.equal(status, 0, stderr + stdout);
    }
}

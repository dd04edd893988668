import assert from "node:assert/strict";
import fc from "fast-check";
import { departureOf } from "../../../maintenance/actions/leave/departure";
import { readPodOrder } from "../../../maintenance/actions/shutdown/podOrder";
import { rebootImpact } from "../../../maintenance/doctor/rebootImpact";
import { isAccepted } from "../../../maintenance/drain/checks/losses";
import { refuseLosses } from "../../../maintenance/phases/pods/losses";
import { SETTINGS } from "../../unit/maintenance/engine/simulation/simSession";
import { RebootingHost } from "../../unit/maintenance/phases/rebootingHost";
import { ClusterWithState } from "./clusterWithState";

const SAFE = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const SOURCES = {
    emptyDir: { emptyDir: {} },
    memory: { emptyDir: { medium: "Memory" } },
    ephemeral: { ephemeral: {} },
    hostPath: { hostPath: { path: "/srv/app" } },
    claim: { persistentVolumeClaim: { claimName: "files" } },
};

const anyPod = fc.record({
    kind: fc.constantFrom("Deployment", "StatefulSet", "Job", "Pod", "Database"),
    source: fc.constantFrom(...Object.keys(SOURCES)),
    mountPath: fc.constantFrom("/data", "/logs", "/tmp"),
    bytes: fc.constantFrom(0, 5, 20 * 2 ** 20, undefined),
    isPinned: fc.boolean(),
    runsOnce: fc.constantFrom(false, false, false, true),
    mark: fc.constantFrom(undefined, undefined, undefined, "true", "false"),
    disposable: fc.subarray(["shop/app/data", "shop/other", "pvc:shop/files", "shop/app"], { maxLength: 1 }),
});

/** Each thing that a message says would be lost. */
const lossesIn = (text: string) =>
    [
        ...new Set(
            text.match(
                /emptyDir data|ephemeral volume|hostPath \S+\w|has no controller|is marked|last attempt|not be restarted/g,
            ),
        ),
    ].sort();

describe("the plan, the drain, a shutdown, a removal and doctor", () => {
    let cluster;
    before(async () => (cluster = await new ClusterWithState().start()));
    after(() => cluster.close());

    function place({ kind, source, mountPath, bytes, isPinned, runsOnce, mark, disposable }): void {
        const volume = { claimRef: { namespace: "shop", name: "files" }, hostPath: { path: "/mnt/files" } };
        cluster.extra.persistentvolumes = [{ metadata: { name: "files" }, spec: volume, status: { phase: "Bound" } }];
        cluster.pods = [];
        cluster.world.inventory.disposable = disposable;
        cluster.ports.hosts.volumeUsage = async (_host, places) =>
            places.map(() => (bytes === undefined ? undefined : { files: Math.sign(bytes), bytes, ageSeconds: 1 }));
        const spec = {
            restartPolicy: kind === "Job" || (runsOnce && ["Pod", "Database"].includes(kind)) ? "Never" : "Always",
            volumes: [{ name: "data", ...SOURCES[source] }],
            containers: [{ name: "app", volumeMounts: [{ name: "data", mountPath }] }],
        };
        cluster.add(`${kind}/app`, "app", "w1", { spec, annotations: { [SAFE]: mark }, pin: isPinned && "selector" });
    }

    async function answers() {
        const { ports, world, server } = cluster;
        const { inventory } = world;
        const scope = { ...new RebootingHost("w1").scope, settings: SETTINGS, inventory, ports };
        const refusalOf = (work) =>
            work.then(
                () => "",
                (error) => error.message,
            );
        const plan = await cluster.reboot({ dryRun: true, host: ["w1"] });
        const api = { ...ports, infrastructurePods: async () => ({ storage: new Set(), webhooks: new Map() }) };
        const order = await readPodOrder(api, ["w1"], inventory);
        const action = departureOf({ role: "worker", onHost: true, node: true, nodeReady: false });
        const { impact } = await rebootImpact(inventory, server.api, ports.hosts);
        return {
            plan: lossesIn(plan.code === 0 ? "" : plan.text),
            drain: lossesIn(await refusalOf(refuseLosses(scope))),
            shutdown: lossesIn(order.losses.flatMap((loss) => (isAccepted(loss, inventory) ? [] : loss.found)).join()),
            removal: lossesIn(await refusalOf(action.sequences.worker.away[0][0].run({ ...scope, action }))),
            doctor: lossesIn(
                impact.flatMap(({ effect, detail }) => (effect.startsWith("loses-") ? detail : [])).join(),
            ),
        };
    }

    it("give the same answer for a pod", async () => {
        const seen = new Set();
        const property = fc.asyncProperty(anyPod, async (pod) => {
            place(pod);
            const { plan, drain, shutdown, removal, doctor } = await answers();
            assert.deepEqual({ drain, shutdown }, { drain: plan, shutdown: plan });
            // No pod returns to a host that is removed, and an annotation does not give up its files.
            const others = (losses) =>
                losses.filter(
                    (loss) => !(pod.isPinned ? /^hostPath/ : pod.mark === "true" ? /^hostPath \/srv/ : /^$/).test(loss),
                );
            assert.deepEqual(others(removal), plan);
            // Doctor also reports the data that a chart's annotation gives up.
            const marked = (losses) =>
                losses.filter((loss) => !(pod.mark === "true" && /^(emptyDir|eph|hostPath \/srv)/.test(loss)));
            assert.deepEqual(marked(doctor), plan);
            for (const loss of plan.length > 0 ? plan : ["nothing"]) seen.add(loss);
        });
        await fc.assert(property, { seed: 20270108, numRuns: 100, endOnFailure: true });
        assert.equal(seen.size, 9, [...seen].join());
    });
});

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import fc from "fast-check";
import { untilSucceeds } from "../../lab/wait";
import { readJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { run } from "../../maintenance/cli/main";
import { stringifyYaml } from "../../maintenance/export/kubernetesYaml";
import { LIVE_RULES, WORKLOAD_RULES } from "../../policies/rules/workloadRules";
import { fakeIo } from "../fakes/fakeIo";
import { packFindings } from "../unit/policies/packFindings";
import { planter } from "./plantedWorkloads";
import { applications, exemptions, manifestsOf } from "./randomApplications";
import { startApiServer } from "./startApiServer";

const NODES = ["w1", "w2", "w3", "w4"];
/** Names another pod of the node. */
const NEIGHBOUR = /, and livenessProbe.* prevents the SIGTERM delay/;
/** What only the pack adds to a fix. */
const PACK_NOTE = / \(the pack does not read .*\)$|(\. Handled by quorate: .*)? \([a-z-]+\)$/;
const RULE_NAMES = WORKLOAD_RULES.map(({ name }) => name);

/** How many pods run while the cluster is idle. An autoscaler leaves a workload without replicas alone. */
function replicasOf({ metadata, spec: { replicas = 1 } }, objects) {
    const autoscaler = objects.find(({ spec }) => spec.scaleTargetRef?.name === metadata.name);
    return replicas && (autoscaler?.spec.minReplicas ?? replicas);
}

describe("the workload rules in a preview, on manifests and on a real API server", function () {
    this.timeout(10 * 60_000);
    let server, plant, directory;
    const write = (name, text) => (writeFileSync(path.join(directory, name), text), path.join(directory, name));

    before(async () => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-sources-"));
        server = await startApiServer();
        plant = planter(server.api);
        for (const name of NODES) await plant.node(name);
        for (const [group, kind] of [
            ["autoscaling.k8s.io", "VerticalPodAutoscaler"],
            ["gateway.networking.k8s.io", "HTTPRoute"],
        ]) {
            await plant.definition(group, kind);
            await untilSucceeds(kind, 60_000, () => readJson(server.api, `/apis/${group}/v1`));
        }
    });
    after(async () => {
        await server?.stop();
        rmSync(directory, { recursive: true, force: true });
    });

    /** The findings of the shared rules, without what only a cluster knows: the pods, and the effect that follows. */
    async function doctor(...args) {
        const { io, printed } = fakeIo();
        await run(["doctor", ...args, "-o", "json"], io);
        assert.equal(printed().err, "");
        const { impact, risks, complete } = JSON.parse(printed().out);
        assert.ok(complete);
        return [...impact, ...risks]
            .filter(({ rule }) => !LIVE_RULES.some(({ name }) => name === rule))
            .map(({ rule, level, namespace, workload, detail, fix }) => {
                return {
                    rule,
                    level,
                    object: workload.replace("/", ` ${namespace}/`),
                    detail: detail.replace(NEIGHBOUR, ""),
                    fix: fix.replace(/ --kubeconfig \S+ --context \S+/, ""),
                };
            })
            .sort((one, other) => JSON.stringify(one).localeCompare(JSON.stringify(other)));
    }

    it("find the same, except for facts that only a cluster has", async () => {
        const seen = new Set();
        let runs = 0;
        const property = fc.property(applications, exemptions, async (apps, configuration) => {
            const namespace = `run-${runs++}`;
            const objects = manifestsOf(apps, namespace);
            await plant.namespace(namespace);
            for (const object of objects) await plant.manifest(object, NODES.slice(0, replicasOf(object, objects)));
            const options = ["--policy-config", write("policies.json", JSON.stringify(configuration))];
            const ofFile = await doctor("-f", write("app.yaml", objects.map(stringifyYaml).join("---\n")), ...options);
            const ofCluster = await doctor("--kubeconfig", server.kubeconfig, "-n", namespace, ...options);
            // For a pod that is already running, the fix is to let it finish.
            const comparable = (finding) => (finding.rule === "pods-lost" ? { ...finding, fix: "" } : finding);
            assert.deepEqual(ofCluster.map(comparable), ofFile.map(comparable));

            const ofPreview = await packFindings(objects, configuration);
            const keys = (all) => [...new Set(all)].sort();
            assert.deepEqual(
                keys(ofPreview.map(({ rule, level, message }) => `${level} ${rule} ${/^\S+ [^:,]+/.exec(message)[0]}`)),
                keys(ofFile.map(({ rule, level, object }) => `${level} ${rule} ${object}`)),
            );
            for (const { rule, message } of ofPreview)
                assert.ok(
                    ofFile.some((each) => each.rule === rule && message.replace(PACK_NOTE, "").endsWith(each.fix)),
                    message,
                );
            for (const { rule } of ofFile) seen.add(rule);
        });
        await fc.assert(property, { seed: 20270105, numRuns: 25, endOnFailure: true });
        assert.deepEqual(
            RULE_NAMES.filter((name) => !seen.has(name)),
            [],
            "these rules never reported",
        );
    });
});

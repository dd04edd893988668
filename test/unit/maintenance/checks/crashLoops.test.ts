import assert from "node:assert/strict";
import { componentCrashes } from "../../../../maintenance/adapters/kubernetes/componentCrashes";
import { leases } from "../../../../maintenance/checks/leases";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { healthyFacts, NOW } from "../../../fakes/sampleFacts";

const ago = (seconds) => new Date(NOW.getTime() - seconds * 1000).toISOString();
const running = (seconds) => ({ running: { startedAt: ago(seconds) } });
const pod = (component, nodeName, container, conditions = []) => ({
    metadata: { name: `${component}-${nodeName}`, labels: { component } },
    spec: { nodeName },
    status: { conditions, containerStatuses: [{ name: component, ...container }] },
});
const inventory = sampleInventory();
const findings = (crashes) =>
    leases.findings({ inventory, facts: { ...healthyFacts(inventory), componentCrashes: crashes } });

/**
 * Returns the findings. By default, cp1's controller manager failed 20 s ago and is backing off, while its API server
 * has long been ready.
 */
async function found({
    nodes = ["cp1"],
    component = "kube-controller-manager",
    state = { waiting: { reason: "CrashLoopBackOff" } },
    exit = {},
    log = "open /missing: no such file or directory",
    ready = {},
    apiAge = 900,
}) {
    const items = nodes.flatMap((node) => [
        pod("kube-apiserver", node, { state: running(apiAge) }, [
            { type: "Ready", status: "True", lastTransitionTime: ago(900), ...ready },
        ]),
        pod(component, node, { state, lastState: { terminated: { exitCode: 1, finishedAt: ago(20), ...exit } } }),
    ]);
    const read = async ({ path }) => Buffer.from(path.endsWith("/log") ? log : JSON.stringify({ items }));
    return findings(querySucceeded(await componentCrashes({ call: read })));
}

describe("a crash loop behind a renewed Lease", () => {
    for (const [title, given] of Object.entries({
        "a controller manager that is backing off": {},
        "one that stops leading because its controllers cannot start": {
            log: '"Error building controllers" err="open /missing"\n"leaderelection lost/stopped"',
        },
        "a scheduler that panics": { component: "kube-scheduler", exit: { exitCode: 2 }, log: "\tmain.go:12 +0x1d" },
        "one that runs out of memory": { exit: { exitCode: 137, reason: "OOMKilled" } },
        "one that runs between two crashes": { state: running(5) },
        "two leaders that have each crashed once": { nodes: ["cp1", "cp2"], state: running(19) },
    }))
        it(`is a problem for ${title}`, async () => {
            const [first] = await found(given);
            assert.equal(first?.severity, "problem");
            assert.match(`${first.found}; ${first.next}`, /crash-looping on cp1.*logs --previous kube-\S+-cp1/);
        });

    for (const [title, given] of Object.entries({
        "a single crash": { state: running(19) },
        "a recovery": { exit: { finishedAt: ago(200) }, state: running(100) },
        "a power loss": { exit: { exitCode: 255, reason: "Unknown" } },
        "a restart of the API server by a reboot, a renewal or a restore": { apiAge: 25 },
        "an API server that has just become ready": { ready: { lastTransitionTime: ago(15) } },
        "an API server that is not ready": { ready: { status: "False" } },
        "a drill's SIGKILL": { exit: { exitCode: 137 } },
        "an unhandled SIGTERM": { exit: { exitCode: 2 } },
        "a leader that stops because it cannot reach the API": {
            log: '"Error building controller context" err="failed to wait for apiserver"\n"leaderelection lost/stopped"',
        },
        "lost Leases": { nodes: ["cp1", "cp2"], log: '"Leaderelection lost"' },
    }))
        it(`is not reported for ${title}`, async () => assert.deepEqual(await found(given), []));

    it("is a warning if it cannot be checked", () => {
        assert.match(findings(queryFailed("forbidden"))[0]?.found ?? "", /cannot check.*forbidden/);
    });
});

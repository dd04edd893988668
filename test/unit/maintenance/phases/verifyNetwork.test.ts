import assert from "node:assert/strict";
import { ApiError, NOT_FOUND } from "../../../../maintenance/ports/apiErrors";
import { podNetworkCheck, reachable } from "../../../../maintenance/adapters/proofs/podNetworkCheck";
import { tryVerification } from "../../../../maintenance/rolling/preflight/verification";
import { networkCheck } from "../../../../maintenance/phases/node/verifyNetwork";
import { Duration } from "../../../../model/duration";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { fakeClock } from "../../../fakes/fakeClock";
import { FakeRemote } from "../../../fakes/fakeRemote";
import { withProbePods } from "../adapters/proofs/probedCluster";

const pod = (name, nodeName) => ({
    metadata: { namespace: "shop", name },
    spec: { nodeName, containers: [] },
    status: { podIP: "10.244.1.7", conditions: [{ type: "Ready", status: "True" }] },
});

/** The scope of w1, and a cluster in which the targets in `silent` drop its probes. */
function cluster(mode, silent) {
    const inventory = { ...sampleInventory(), network: { ...sampleInventory().network, mode } };
    const state = { silent, pods: [pod("db", "w2"), pod("web", "w3")] };
    const core = {
        networkpolicies: () => ({ items: [] }),
        pods: () => ({ items: state.pods }),
        "services/name": () => ({ spec: { clusterIP: "10.96.0.10" } }),
        "pods/name"({ name }) {
            const found = state.pods.find(({ metadata }) => metadata.name === name);
            if (found === undefined) throw new ApiError(NOT_FOUND, "not found", []);
            return found;
        },
    };
    const api = withProbePods(core);
    const failures = (script) =>
        state.silent.flatMap((name) => {
            if (name === "dns") return /^dns=10/m.test(script) ? ["DNS at 10.96.0.10 does not resolve"] : [];
            return script.includes(`shop/${name} `) ? [`pod shop/${name} at 10.244.1.7 does not respond`] : [];
        });
    const remote = new FakeRemote({ sandbox: {}, ask_all: {} });
    const exec = remote.exec.bind(remote);
    remote.exec = async (host, script, options) => ({
        ...(await exec(host, script, options)),
        stdout: failures(script).join("\n"),
    });
    const notes = new Map();
    const hosts = {
        reachable: (host) => reachable(remote, inventory, api, host),
        podNetworkCheck: (host, before) => podNetworkCheck(remote, inventory, api, host, before),
    };
    const scope = {
        inventory,
        host: { name: "w1" },
        ports: { clock: fakeClock(), hosts },
        settings: { deadlines: { ready: Duration.seconds(1) } },
        notes: { read: (key) => notes.get(key), write: async (key, value) => void notes.set(key, value) },
        progress: { report() {}, warn() {} },
    };
    return { state, scope };
}

const replica = (suffix, node) => ({
    ...pod("", node),
    metadata: { namespace: "shop", name: `web-5d9f-${suffix}`, generateName: "web-5d9f-" },
});

async function recordReachable(scope) {
    const run = { ...scope, plan: { steps: [] }, report() {} };
    Object.assign(scope.settings, (await tryVerification(run, { sequences: {}, probed: ["w1"] })).stored);
}

describe("the network check with the operator's CNI plugin", () => {
    it("requires what responded before the run, and no pod that a policy isolates", async () => {
        const { state, scope } = cluster("none", ["db"]);
        await recordReachable(scope);
        assert.equal((await networkCheck(scope)).passed, true);
        for (const broken of ["web", "dns"]) {
            state.silent = ["db", broken];
            assert.equal((await networkCheck(scope)).passed, false, broken);
        }
    });

    it("does not require a pod that is gone, nor one that is new", async () => {
        const { state, scope } = cluster("none", ["new"]);
        await recordReachable(scope);
        state.pods = [pod("new", "w2")];
        assert.deepEqual(await networkCheck(scope), { passed: true, seen: "DNS responded 5 times in a row" });
    });

    it("requires the replacement of a pod that an earlier drain has evicted", async () => {
        const { state, scope } = cluster("none", []);
        state.pods = [replica("bcdfg", "w2")];
        await recordReachable(scope);
        state.pods = [replica("hjklm", "w3")];
        assert.equal((await networkCheck(scope)).passed, true);
        state.silent = ["web-5d9f-hjklm"];
        assert.equal((await networkCheck(scope)).passed, false);
    });

    for (const outOfService of [[], ["w3"]])
        it(`requires no replica on a node that ${outOfService.length > 0 ? "is out of service" : "did not respond before"}`, async () => {
            const { state, scope } = cluster("none", ["web-5d9f-npqrs"]);
            Object.assign(scope.inventory, { outOfService });
            state.pods = [replica("bcdfg", "w2"), replica("npqrs", "w3")];
            await recordReachable(scope);
            state.pods = [replica("hjklm", "w2"), replica("npqrs", "w3")];
            assert.equal((await networkCheck(scope)).seen, "1 pods on other nodes and DNS responded 5 times in a row");
        });

    it("uses the targets that an older journal has recorded for the host", async () => {
        const { scope } = cluster("none", ["db"]);
        await scope.notes.write("reachable", JSON.stringify({ pods: ["shop/web"], dns: true }));
        assert.equal((await networkCheck(scope)).passed, true);
    });

    it("is inconclusive if nothing responded before", async () => {
        const { scope } = cluster("none", ["db", "web", "dns"]);
        await recordReachable(scope);
        const { passed, whyInconclusive } = await networkCheck(scope);
        assert.equal(passed, true);
        assert.match(whyInconclusive ?? "", /allow nodes to query CoreDNS/);
    });

    it("excuses nothing with flannel in a strict run", async () => {
        const { scope } = cluster("host-gw", ["db"]);
        scope.settings.strict = true;
        await recordReachable(scope);
        assert.equal((await networkCheck(scope)).passed, false);
    });
});

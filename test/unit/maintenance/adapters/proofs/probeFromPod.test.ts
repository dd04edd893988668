import assert from "node:assert/strict";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";
import { podsOnNodes } from "../../../../../maintenance/drain/objects/podView";
import { networkTargets, podNetworkCheck } from "../../../../../maintenance/adapters/proofs/podNetworkCheck";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { withProbePods } from "./probedCluster";

const conditions = [{ type: "Ready", status: "True" }];
const agent = (nodeName) => ({
    metadata: { namespace: "logs", name: `agent-${nodeName}`, ownerReferences: [{ uid: "a", controller: true }] },
    spec: { nodeName, containers: [] },
    status: { phase: "Running", podIP: "10.244.1.7", conditions },
});
const POD = "pod logs/agent-w3 at 10.244.1.7 does not respond on port 1\n";
const ALL = `${POD}DNS at 10.96.0.10 does not resolve\n`;
const refuse = (code, reason) => () => {
    throw new ApiError(code, reason, []);
};

/** A cluster in which every host reaches every target. `fromPods` lists the targets that a node's pods cannot reach. */
function cluster({ mode = "host-gw", fromPods = {}, isolated = [], pods = [agent("w3")], admit }) {
    const inventory = { ...sampleInventory(), network: { ...sampleInventory().network, mode } };
    const probes = [];
    const reads = {
        networkpolicies: () => ({
            items: isolated.map((namespace) => ({ metadata: { namespace } })),
        }),
        pods: ({ fieldSelector }) => ({
            items: pods.filter(({ spec }) => fieldSelector?.endsWith(spec.nodeName) ?? true),
        }),
        nodes: () => ({
            items: inventory.hosts.map(({ name }) => ({ metadata: { name }, status: { conditions } })),
        }),
        "services/name": () => ({ spec: { clusterIP: "10.96.0.10" } }),
    };
    const api = withProbePods(reads, probes, admit);
    async function exec({ name }, script) {
        const outputs = { "in-pod": fromPods[name], "show-sandbox-image": "mirror.test/pause:3.9\n" };
        const stdout = outputs[/^# quorate: (.*)/.exec(script)[1]] ?? "";
        if (stdout instanceof Error) throw stdout;
        return { code: 0, stdout, stderr: "" };
    }
    return { probes, verify: (isTrial?) => podNetworkCheck({ exec }, inventory, api, "w1", undefined, isTrial) };
}

describe("the network check of a dual-stack cluster", () => {
    const [V4, V6] = ["10.244.1.7", "fd00:244::7"];
    /** @param lost what does not respond: a script's name, and an address */
    async function check(addresses, ...lost) {
        const target = agent("w3");
        Object.assign(target.status, { podIP: addresses[0], podIPs: addresses.map((ip) => ({ ip })) });
        const reads = {
            networkpolicies: () => ({ items: [] }),
            pods: ({ fieldSelector }) => ({ items: fieldSelector ? [] : [target] }),
            "services/name": () => ({ spec: { clusterIP: "10.96.0.10", clusterIPs: ["10.96.0.10"] } }),
        };
        const exec = async (_, script) => {
            const hits = lost.filter(([name, ip]) => script.startsWith(`# quorate: ${name}`) && script.includes(ip));
            return { code: 0, stdout: hits.map(([, ip]) => `no route to pod logs/agent-w3 at ${ip}\n`).join("") };
        };
        const probes = [];
        const result = await podNetworkCheck({ exec }, sampleInventory(), withProbePods(reads, probes), "w1");
        return { ...result, keys: Object.keys(result.failures ?? {}), probes };
    }

    for (const addresses of [
        [V4, V6],
        [V6, V4],
    ])
        it(`verifies each family under its own keys, with ${addresses[0]} first`, async () => {
            const { passed, seen, probes } = await check(addresses);
            assert.deepEqual([passed, probes], [true, []]);
            assert.match(seen, /in IPv4 and IPv6/);
            assert.deepEqual((await check(addresses, ["in-pod", V6])).keys, ["IPv6 from a pod"]);
            assert.deepEqual((await check(addresses, ["ask-network", V4])).keys, [""]);
            const both = await check(addresses, ["ask-network", V6], ["in-pod", V4]);
            assert.deepEqual([both.passed, both.keys], [false, ["IPv6", "from a pod"]]);
        });
});

describe("the network check from a pod", () => {
    it("uses a running pod in a trial", async () => {
        const admit = () => assert.fail("a pod was created");
        const { verify } = cluster({ fromPods: { w1: ALL }, pods: [agent("w1"), agent("w3")], admit });
        assert.match((await verify(true)).seen, /its pod logs\/agent-w1 does not/);
    });

    it("leaves no probe pod after a failed trial, and does not share one with a run", async () => {
        const created = [];
        const { probes, verify } = cluster({
            fromPods: { w1: ALL },
            admit: ({ metadata }) => void created.push(metadata),
        });
        assert.deepEqual([(await verify(true)).passed, probes], [false, []]);
        await verify();
        assert.notEqual(created[0].name, created[1].name);
        assert.notDeepEqual(created[0].labels, created[1].labels);
    });

    for (const mode of ["host-gw", "none"])
        it(`fails on a drained node that forwards nothing, until that is fixed (mode ${mode})`, async () => {
            const fromPods = { w1: ALL, cp1: ALL };
            const { probes, verify } = cluster({ mode, fromPods });
            const { passed, seen } = await verify();
            assert.equal(passed, false);
            assert.match(seen, /w1 reaches the pod network, but its pod kube-system\/quorate-network-probe/);
            assert.deepEqual(
                probes.map(({ spec }) => [spec.nodeName, spec.containers[0].image]),
                [["w1", "mirror.test/pause:3.9"]],
            );
            fromPods.w1 = "";
            assert.deepEqual(await verify(), {
                passed: true,
                seen: "1 pods on other nodes and DNS responded 5 times in a row",
            });
            assert.deepEqual(probes, []);
        });

    it("excuses what a policy denies on every node, and warns if that is everything", async () => {
        const verifyWithDenied = (output, options) =>
            cluster({ ...options, fromPods: { w1: output, cp1: output, w3: output } }).verify();
        const some = await verifyWithDenied(POD, { mode: "none" });
        assert.deepEqual([some.passed, some.whyInconclusive], [true, undefined]);
        for (const options of [{ mode: "none" }, { isolated: ["kube-system", "default", "kube-public"] }])
            assert.match((await verifyWithDenied(ALL, options)).whyInconclusive, /only the host was verified/);
        assert.equal((await verifyWithDenied(ALL, { isolated: ["kube-system"] })).passed, false);
    });

    it("does not mistake an error for a policy or a refusal", async () => {
        const error = new Error("no SSH");
        await assert.rejects(cluster({ mode: "none", fromPods: { w1: ALL, cp1: error, w3: error } }).verify(), error);
        await assert.rejects(cluster({ admit: refuse(500, "etcdserver: no leader") }).verify(), /no leader/);
    });

    it("uses another namespace, or a running pod, if admission refuses", async () => {
        const admit = ({ metadata }) => (metadata.namespace === "default" ? undefined : refuse(403, "quota")());
        assert.match((await cluster({ admit, fromPods: { w1: ALL } }).verify()).seen, /its pod default\/quorate/);
        const closed = { mode: "none", admit: refuse(403, "no"), pods: [agent("w1"), agent("w3")] };
        assert.match((await cluster({ ...closed, fromPods: { w1: ALL } }).verify()).seen, /its pod logs\/agent-w1/);
    });

    it("warns, and does not block, if there can be no pod", async () => {
        for (const admit of [refuse(500, "failed calling webhook"), () => ({ phase: "Failed", reason: "OutOfpods" })]) {
            const { passed, whyInconclusive } = await cluster({ admit }).verify();
            assert.equal(passed, true);
            assert.match(whyInconclusive, /a probe pod is refused \(.*(webhook|OutOfpods)\)/);
        }
    });

    it("leaves a pod that no drain and no other check sees, and replaces it when it has expired", async () => {
        const { probes, verify } = cluster({ fromPods: { w1: ALL } });
        await verify();
        probes[0].status.conditions = conditions;
        assert.deepEqual(await podsOnNodes({ list: async () => probes }, ["w1"]), []);
        assert.deepEqual(networkTargets(probes, "w2"), []);
        probes[0].status = { phase: "Failed", reason: "DeadlineExceeded" };
        await assert.rejects(verify(), /is recreated/);
        assert.equal((await verify()).passed, false);
    });
});

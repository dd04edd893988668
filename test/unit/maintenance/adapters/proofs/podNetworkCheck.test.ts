import assert from "node:assert/strict";
import type { V1Pod } from "@kubernetes/client-node";
import { ApiError, NOT_FOUND } from "../../../../../maintenance/ports/apiErrors";
import { podNetworkCheck } from "../../../../../maintenance/adapters/proofs/podNetworkCheck";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { withProbePods } from "./probedCluster";

const onW2: V1Pod = {
    metadata: { namespace: "shop", name: "shop-1" },
    spec: { nodeName: "w2", containers: [{ name: "c", ports: [{ containerPort: 8080 }] }] },
    status: { podIP: "10.244.1.7", conditions: [{ type: "Ready", status: "True" }] },
};
const inHostNetwork: V1Pod = { ...onW2, spec: { ...onW2.spec, containers: [], hostNetwork: true } };

interface Case {
    readonly pods?: readonly V1Pod[];
    /** The address of the cluster's DNS Service, if there is one. */
    readonly dns?: string;
    /** The target that does not respond. */
    readonly silent?: string;
    /** Namespaces with a NetworkPolicy. */
    readonly isolated?: readonly string[];
}

async function verify({ pods = [inHostNetwork], dns, silent = "", isolated = [] }: Case) {
    const core = {
        networkpolicies: () => ({
            items: isolated.map((namespace) => ({ metadata: { namespace } })),
        }),
        pods: () => ({ items: pods }),
        "services/name"() {
            if (dns === undefined) throw new ApiError(NOT_FOUND, "not found", []);
            return { spec: { clusterIP: dns } };
        },
    };
    const { call } = withProbePods(core);
    const remote = new FakeRemote({ sandbox: {}, ask_all: { stdout: silent } });
    return { proof: await podNetworkCheck(remote, sampleInventory(), { call }, "w1"), remote };
}

describe("the pod network check of a host", () => {
    it("passes when pods on other nodes and the cluster's DNS respond", async () => {
        const { proof, remote } = await verify({ pods: [onW2], dns: "10.96.0.10" });
        assert.deepEqual(proof, { passed: true, seen: "1 pods on other nodes and DNS responded 5 times in a row" });
        assert.match(
            remote.requests[0]?.command ?? "",
            /^pods=\('shop\/shop-1 10\.244\.1\.7 8080'\)\ndns=10\.96\.0\.10$/m,
        );
    });

    it("passes on DNS alone, as in a new cluster, and on pods alone", async () => {
        assert.deepEqual((await verify({ dns: "10.96.0.10" })).proof, {
            passed: true,
            seen: "DNS responded 5 times in a row",
        });
        assert.deepEqual((await verify({ pods: [onW2] })).proof, {
            passed: true,
            seen: "1 pods on other nodes responded 5 times in a row",
        });
    });

    it("probes no pod that a NetworkPolicy may isolate", async () => {
        const { proof } = await verify({ pods: [onW2], dns: "10.96.0.10", isolated: ["shop"] });
        assert.equal(proof.seen, "DNS responded 5 times in a row");
    });

    it("reads no more pods of a large cluster than it needs", async () => {
        const pages = ["w2", "w3", "w4", "w5"].map((name) =>
            ["a", "b", "c"].map((zone) => ({ ...onW2, spec: { ...onW2.spec!, nodeName: `${name}${zone}` } })),
        );
        let read = 0;
        const core = {
            networkpolicies: () => ({ items: [] }),
            pods({ limit, continue: page = "0" }) {
                assert.ok(limit > 0);
                read += 1;
                const next = Number(page) + 1;
                return { metadata: { continue: String(next) }, items: pages[next - 1] };
            },
            "services/name": () => ({ spec: { clusterIP: "10.96.0.10" } }),
        };
        const { call } = withProbePods(core);
        const result = await podNetworkCheck(
            new FakeRemote({ sandbox: {}, ask_all: {} }),
            sampleInventory(),
            { call },
            "w1",
        );
        assert.deepEqual([result.seen, read], ["8 pods on other nodes and DNS responded 5 times in a row", 3]);
    });

    it("fails if a target does not respond", async () => {
        const seen = "DNS at 10.96.0.10 does not resolve kubernetes.default.svc.cluster.local";
        const { proof } = await verify({ dns: "10.96.0.10", silent: `${seen}\n` });
        assert.deepEqual(proof, { passed: false, seen, failures: { "": seen } });
    });

    it("does not pass without any target, and reports what it needs", async () => {
        const { proof } = await verify({});
        assert.equal(proof.passed, false);
        assert.match(proof.seen, /nothing to probe: no node other than w1 .* kube-system\/kube-dns/);
    });
});

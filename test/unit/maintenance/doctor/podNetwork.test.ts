import assert from "node:assert/strict";
import { diagnose } from "../../../../maintenance/doctor/diagnose";
import { queryFromPods } from "../../../../maintenance/doctor/podNetwork";
import { cluster, pod, probes } from "./sampleExamination";

function web(nodeName, labels = {}) {
    const probePod = pod(
        "shop",
        `web-${nodeName}`,
        labels,
        { podIP: "10.244.1.7" },
        { ownerReferences: [{ uid: "web", controller: true }] },
    );
    return { ...probePod, spec: { ...probePod.spec, nodeName } };
}

/** The findings when the pods of the `broken` nodes resolve no name. */
async function findings(pods, broken, isolated = []) {
    const examined = {
        ...cluster({ pods }),
        networkPolicies: isolated.map((namespace) => ({ metadata: { namespace }, spec: {} })),
    };
    const exec = async ({ name }) => ({ code: 0, stdout: broken.includes(name) ? "no address\n" : "", stderr: "" });
    const { inventory } = examined;
    const queries = await Promise.all(
        inventory.hosts.map((host) => queryFromPods(inventory, { exec }, host, examined)),
    );
    return (await diagnose({ ...examined, podQueries: queries.flat() }, [], probes)).map(
        ({ subject, rule }) => `${subject} ${rule}`,
    );
}

describe("quorate doctor and a node that does not forward its pods' packets", () => {
    const FOUND = ["node w1 pod-traffic-dropped"];

    it("names the node", async () => {
        assert.deepEqual(await findings([web("w1")], []), []);
        assert.deepEqual(await findings([web("w1")], ["w1"]), FOUND);
    });

    it("distinguishes a NetworkPolicy from the fault by checking a replica on another node", async () => {
        assert.deepEqual(await findings([web("w1"), web("w2")], ["w1", "w2"], ["shop"]), []);
        assert.deepEqual(await findings([web("w1"), web("w2")], ["w1"], ["shop"]), FOUND);
    });

    it("lists it after a broken node, which may run the DNS server", async () => {
        const podQueries = [{ node: "cp1", namespace: "shop", name: "web", failure: "no address" }];
        const examined = { ...cluster({ lines: { unit: ["containerd inactive"] } }), podQueries };
        assert.deepEqual(
            (await diagnose(examined, [], probes)).map(({ rule }) => rule),
            ["containerd-stopped", "pod-traffic-dropped"],
        );
    });

    it("lists it before a node that only fails to reach the DNS server", async () => {
        const podQueries = [{ node: "w2", namespace: "shop", name: "web", failure: "no address" }];
        const examined = { ...cluster({ lines: { dns: ["no address"] } }), podQueries };
        assert.deepEqual(
            (await diagnose(examined, [], probes)).map(({ rule }) => rule),
            ["pod-traffic-dropped", "services-unreachable"],
        );
    });

    it("uses the probe pod of a run that has stopped", async () => {
        assert.deepEqual(await findings([web("w1", { "quorate.dev/network-probe": "a" })], ["w1"], ["shop"]), FOUND);
    });
});

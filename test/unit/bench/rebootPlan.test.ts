import assert from "node:assert/strict";
import { WAYS, handHosts, handPlan, orderIn } from "../../../bench/reboot/ways";
import { ORDINARY, ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { sampleInventory } from "../../fakes/sampleCluster";

describe("the methods of the reboot bench", () => {
    it("reboot workers, then control planes, and no load balancer when manual", () => {
        assert.deepEqual(handHosts(sampleInventory()), ["w1", "w2", "w3", "cp1", "cp2", "cp3"]);
    });

    it("rotate from round to round", () => {
        const orders = [0, 1, 2, 3].map((round) => orderIn(round, ["a", "c", "d"]).join(""));
        assert.deepEqual(orders, ["acd", "cda", "dac", "acd"]);
    });

    it("pause between hosts and not after the last one", () => {
        assert.deepEqual(handPlan(["drain", "pause"], ["w1", "w2"]), [
            { host: "w1", steps: ["drain", "pause"] },
            { host: "w2", steps: ["drain"] },
        ]);
    });

    it("differ only as intended", () => {
        const [a, b, c] = (["a", "b", "c"] as const).map((way) => WAYS[way].steps ?? []);
        assert.deepEqual(
            b!.filter((step) => !a!.includes(step)),
            ["withdraw-ingress", "restore-ingress"],
        );
        assert.equal(b![0], "withdraw-ingress");
        assert.ok(b!.indexOf("restore-ingress") > b!.indexOf("uncordon"));
        assert.ok(a!.includes("fixed-wait") && !a!.includes("await-node"));
        assert.ok(c!.includes("await-node") && !c!.includes("fixed-wait") && !c!.includes("withdraw-ingress"));
        assert.equal(WAYS.d.steps, undefined);
    });
});

describe("the ordinary application", () => {
    const objects = ordinaryObjects(ORDINARY) as {
        kind: string;
        metadata: { name: string; namespace?: string };
    }[];

    it("has neither a PDB nor a preStop hook", () => {
        assert.deepEqual(
            objects.map(({ kind }) => kind),
            ["Namespace", "Deployment", "Service", "Ingress"],
        );
        assert.ok(!JSON.stringify(objects).includes("preStop"));
    });

    it("has a dedicated namespace", () => {
        const { namespace } = ORDINARY;
        assert.equal(objects[0]!.metadata.name, namespace);
        assert.ok(objects.slice(1).every(({ metadata }) => metadata.namespace === namespace));
    });
});

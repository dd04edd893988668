import assert from "node:assert/strict";
import { alikePods } from "../../../../../maintenance/drain/evictions/tryEvictions";
import { samplePod } from "../../checks/disruption/sampleDisruptionFacts";

const budget = (disruptionsAllowed: number, ...pods: string[]) => ({
    namespace: "shop",
    name: "b",
    disruptionsAllowed,
    pods,
});

describe("pods that one dry-run eviction can represent", () => {
    const names = (groups: readonly (readonly { readonly name: string }[])[]) =>
        groups.map((group) => group.map(({ name }) => name).join(" "));

    it("include the pods of a Deployment whose PDB allows evictions", () => {
        const pods = [
            samplePod("w1", "a-1"),
            samplePod("w2", "a-2"),
            samplePod("w2", "b-1", { owner: "Deployment/b" }),
            samplePod("w2", "a-3", { namespace: "other" }),
        ];
        assert.deepEqual(names(alikePods(pods, [budget(1, "a-1", "a-2", "b-1")])), ["a-1 a-2", "b-1", "a-3"]);
    });

    it("exclude the pods of an exhausted PDB, of which only the unready ones may be evicted", () => {
        const pods = [samplePod("w1", "a-1"), samplePod("w2", "a-2")];
        assert.deepEqual(names(alikePods(pods, [budget(1, "a-1", "a-2"), budget(0, "a-1", "a-2")])), ["a-1", "a-2"]);
    });

    it("exclude pods that may have a leader among them", () => {
        const pods = ["StatefulSet/db", "Cluster.postgresql.cnpg.io/db", ""].flatMap((owner) =>
            ["1", "2"].map((index) => samplePod("w1", `${owner}-${index}`, { owner })),
        );
        assert.equal(alikePods(pods, [budget(1, ...pods.map(({ uid }) => uid))]).length, pods.length);
    });
});

import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { providerDiff } from "../../../lab/engine/kubernetes/providerDiff";
import { clusterProvider } from "../../../stacks/workloads";
import { settled } from "./support/recordedProgram";

const kubeconfig = (server: string) =>
    JSON.stringify({
        clusters: [{ name: "prod", cluster: { server } }],
        users: [{ name: "admin", user: {} }],
        contexts: [{ name: "admin@prod", context: { cluster: "prod", user: "admin" } }],
        "current-context": "admin@prod",
    });

/** The provider's inputs, as the plugin gets them. */
async function inputsOf(server: string, foundingId: string | undefined): Promise<Record<string, unknown>> {
    let inputs: Record<string, unknown> = {};
    await pulumi.runtime.setMocks({
        call: () => ({}),
        newResource: (args) => {
            inputs = args.inputs as Record<string, unknown>;
            return { id: "provider", state: {} };
        },
    });
    await settled(clusterProvider(kubeconfig(server), { foundingId }).urn);
    return inputs;
}

describe("the Kubernetes provider of the workloads", () => {
    const OLD = "https://10.0.0.10:6443";
    const NEW = "https://10.0.0.99:6443";
    type Cluster = Parameters<typeof inputsOf>;
    const replacesAfter = async (before: Cluster, after: Cluster) =>
        providerDiff(await inputsOf(...before), await inputsOf(...after)).replaces;

    it("is kept, with all objects, when the cluster gets another address", async () => {
        assert.deepEqual(await replacesAfter([OLD, "0a"], [NEW, "0a"]), []);
        assert.deepEqual(
            await replacesAfter([OLD, undefined], [NEW, undefined]),
            ["kubeconfig"],
            "without an identifier it would not",
        );
    });

    it("is kept when a cluster of an earlier version gets its ID", async () => {
        assert.deepEqual(await replacesAfter([OLD, undefined], [OLD, "0a"]), []);
    });

    it("is replaced for another cluster at the same address", async () => {
        assert.deepEqual(await replacesAfter([OLD, "0a"], [OLD, "0b"]), ["clusterIdentifier"]);
    });
});

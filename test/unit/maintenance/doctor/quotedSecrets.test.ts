import assert from "node:assert/strict";
import { sandboxFailures } from "../../../../maintenance/adapters/kubernetes/componentCrashes";
import { tail } from "../../../../maintenance/adapters/ssh/remote";
import { diagnose } from "../../../../maintenance/doctor/diagnose";
import { previousBootWarnings } from "../../../../maintenance/doctor/hostWarnings";
import { replacementCauses } from "../../../../maintenance/phases/pods/replacementCauses";
import { cluster, crashedPod, pod, probes } from "./sampleExamination";
import { memoryReads } from "../../../fakes/memoryReads";

const LEAK = "cannot connect to postgres://shop:hunter2@db:5432/shop";

function assertRedacted(value) {
    assert.match(JSON.stringify(value), /cannot connect to postgres:\/\/\[redacted\]@db:5432\/shop/);
    assert.doesNotMatch(JSON.stringify(value), /hunter2/);
}

describe("a secret is redacted", () => {
    it("in a container's log and its termination message", async () => {
        const log = async () => [LEAK, "-----BEGIN PRIVATE KEY-----", "hunter2"];
        const findingFor = async (exit) =>
            (await diagnose(cluster({ pods: [crashedPod(exit)] }), [], { ...probes, log }))[0];
        assertRedacted((await findingFor({ exitCode: 1 })).log);
        assertRedacted(await findingFor({ exitCode: 128, reason: "StartError", message: LEAK }));
    });

    it("in the kernel's log of the previous boot", () => {
        assertRedacted(
            previousBootWarnings(cluster({ lines: { "abrupt-boot": ["noon"], "previous-kernel": [LEAK] } })),
        );
    });

    it("in events, which runs and notifications quote, too", async () => {
        const event = { metadata: {}, involvedObject: { uid: "web" }, message: LEAK };
        const api = {
            call: async () =>
                Buffer.from(JSON.stringify({ items: [{ ...pod("shop", "web"), ...event, metadata: { uid: "web" } }] })),
        };
        const metadata = {
            namespace: "shop",
            name: "web",
            uid: "web",
            ownerReferences: [{ kind: "Deployment", name: "web", controller: true }],
        };
        const reads = memoryReads({
            "apps/v1/replicasets": [{ metadata }],
            "v1/events": [{ ...event, metadata, type: "Warning", reason: "FailedCreate" }],
        });
        const ports = { reads, clock: { now: () => new Date() } };
        assertRedacted(
            await replacementCauses({ ...cluster(), ports }, [{ namespace: "shop", owner: "Deployment/web" }]),
        );
        assertRedacted(await sandboxFailures(api));
    });

    it("in the output of a failed command on a host, which can end with a journal", () => {
        assertRedacted(tail(`first\n${LEAK}\n`));
    });
});

import assert from "node:assert/strict";
import { awaitCheck } from "../../../../maintenance/phases/verify";
import { RebootingHost } from "./rebootingHost";

describe("waiting for a connectivity check", () => {
    it("warns if it was inconclusive", async () => {
        const host = new RebootingHost("cp1");
        const proofs = [
            { passed: false, seen: "404", whyInconclusive: "of a moment ago" },
            { passed: true, seen: "404", whyInconclusive: "all say 404" },
        ];
        await awaitCheck(host.scope, "ingress", "successful responses", () => Promise.resolve(proofs.shift()!));
        assert.deepEqual(host.warnings, [
            "the check for successful responses passed, but is inconclusive: all say 404",
        ]);
    });

    it("does not warn if it was conclusive", async () => {
        const host = new RebootingHost("cp1");
        await awaitCheck(host.scope, "ingress", "successful responses", () =>
            Promise.resolve({ passed: true, seen: "200" }),
        );
        assert.deepEqual(host.warnings, []);
    });
});

import assert from "node:assert/strict";
import { ApiError } from "../../../../../../maintenance/ports/apiErrors";
import { partialReads } from "../../../../../../maintenance/adapters/kubernetes/client/partialReads";
import { memoryReads } from "../../../../../fakes/memoryReads";
import { missingReferences } from "../../../../../../maintenance/drain/replacements/tryReplacements";

describe("partial reads", () => {
    const forbid = () => {
        throw new ApiError(403, "forbidden", []);
    };
    const reads = () => partialReads(memoryReads({ "v1/services": forbid, "v1/secrets": forbid }));

    it("continue without a resource that may not be listed, and record why", async () => {
        const partial = reads();
        assert.deepEqual(await partial.list("v1/services"), []);
        assert.deepEqual([...partial.failures], [["v1/services", "no permission to list services"]]);
    });

    it("do not make a Secret that may not be listed look missing", async () => {
        const spec = { containers: [{ name: "app", envFrom: [{ secretRef: { name: "db" } }] }] };
        await assert.rejects(missingReferences(reads())("shop", spec), ApiError);
    });
});

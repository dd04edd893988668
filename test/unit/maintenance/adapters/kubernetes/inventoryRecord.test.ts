import assert from "node:assert/strict";
import type { ApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readInventoryRecord } from "../../../../../maintenance/adapters/kubernetes/inventoryRecord";
import { inventoryWithHook } from "../../../../fakes/sampleCluster";

describe("the inventory that is stored in the cluster", () => {
    it("cannot name a program to run on this machine, whichever client wrote it", async () => {
        const { balancerHook, ...inventory } = inventoryWithHook("/tmp/anything");
        const data = { inventory: JSON.stringify({ ...inventory, balancerHook }) };
        const api = { call: () => Promise.resolve(JSON.stringify({ data })) } as unknown as ApiCaller;
        assert.deepEqual(await readInventoryRecord(api), inventory);
    });
});

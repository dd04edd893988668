import assert from "node:assert/strict";
import { setImmediate as turn } from "node:timers/promises";
import { readCertificates } from "../../../../../../maintenance/checks/facts/disruption/readCertificates";
import type { ClusterPorts } from "../../../../../../maintenance/ports/clusterPorts";

describe("certificates read from hosts", () => {
    it("are in the order of the hosts, whichever responds first, with the error of an unreachable one", async () => {
        const onHost = async (host: string) => {
            if (host === "cp2") throw new Error("no SSH");
            if (host === "cp1") await turn();
            return [];
        };
        const certificates = { onHost } as Partial<ClusterPorts["certificates"]> as ClusterPorts["certificates"];
        const read = await readCertificates(["cp1", "cp2", "cp3"], { certificates });
        assert.deepEqual(Object.entries(read), [
            ["cp1", []],
            ["cp2", "no SSH"],
            ["cp3", []],
        ]);
    });
});

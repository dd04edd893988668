import assert from "node:assert/strict";
import { openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { list, refusal, startRebootApi, type RebootApi } from "./rebootApi";

const attachment = (volume: string, nodeName: string) => ({
    metadata: { name: `of-${volume}` },
    spec: { nodeName, attacher: "csi", source: { persistentVolumeName: volume } },
});
/** A DaemonSet's pod, or one that tolerates the cordon. */
const staying = (claimName: string) => ({
    metadata: { name: "log-1", namespace: "shop" },
    spec: { nodeName: "w1", containers: [], volumes: [{ name: "v", persistentVolumeClaim: { claimName } }] },
    status: { phase: "Running" },
});

describe("volumes that a drained node waits for", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    async function open() {
        const claims: Record<string, string> = {
            "pv-db": "data-db-0",
            "pv-log": "log",
            "pv-old": "orphan",
            "pv-w2": "data-db-1",
        };
        server = await startRebootApi(({ path }) => {
            if (path.endsWith("/volumeattachments")) {
                return list(...Object.keys(claims).map((name) => attachment(name, name === "pv-w2" ? "w2" : "w1")));
            }
            if (path === "/api/v1/pods") return list(staying("log"));
            const name = claims[path.split("/").at(-1) ?? ""];
            return name === undefined
                ? refusal(404, "not found")
                : { body: { spec: { claimRef: { namespace: "shop", name } } } };
        });
        return openNodeControl(server.api);
    }

    it("are the volumes of the given PVCs, except volumes that a pod on the node still uses", async () => {
        const nodes = await open();
        const claims = ["shop/data-db-0", "shop/data-db-1", "shop/log", "other/orphan"];
        assert.deepEqual(await nodes.volumesAttached("w1", claims), ["pv-db"]);
    });

    it("are empty, without an API query, if no evicted pod had a volume", async () => {
        assert.deepEqual(await (await open()).volumesAttached("w1", []), []);
        assert.deepEqual(server?.requests, []);
    });
});

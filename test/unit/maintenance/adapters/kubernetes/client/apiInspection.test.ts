import assert from "node:assert/strict";
import { openServerCaller } from "../../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { openRunLease } from "../../../../../../maintenance/adapters/kubernetes/runRecords";
import { sandboxFailures } from "../../../../../../maintenance/adapters/kubernetes/componentCrashes";
import { Duration } from "../../../../../../model/duration";
import { startApiServer, type Responses, type TestApiServer } from "../../../../../fakes/apiServer";
import { testCa, type TestCa } from "../../../../../fakes/testCertificates";

const LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/quorate-maintenance";

const pod = (name: string, sandbox = "False", spec = {}) => ({
    metadata: { namespace: "shop", name, uid: name },
    spec: { nodeName: "w2", ...spec },
    status: { startTime: "2026-11-21T11:50:00Z", conditions: [{ type: "PodReadyToStartContainers", status: sandbox }] },
});
const event = (uid: string, lastTimestamp = "2026-11-21T11:59:00Z") => ({
    metadata: {},
    involvedObject: { uid },
    lastTimestamp,
    message: `failed at ${lastTimestamp}`,
});

describe("inspecting the API", () => {
    let ca: TestCa;
    let server: TestApiServer;

    async function open(answers: Responses) {
        server = await startApiServer(ca, answers);
        const cluster = { server: server.url, "certificate-authority-data": btoa(ca.pem) };
        const text = JSON.stringify({
            apiVersion: "v1",
            kind: "Config",
            clusters: [{ name: "c", cluster }],
            users: [{ name: "u", user: { token: "t0ken" } }],
            contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
            "current-context": "x",
        });
        return openServerCaller(readKubeconfig({ subject: "test", text }), server.url, Duration.seconds(20));
    }

    before(() => void (ca = testCa()));
    afterEach(() => server.close());

    it("finds pods whose sandbox fails, not those that wait for a volume or an image or have their own runtime", async () => {
        const pods = [pod("web"), pod("volume"), pod("image", "True"), pod("kata", "False", { runtimeClassName: "k" })];
        const events = [event("web"), event("web", "2026-11-21T11:51:00Z"), event("image"), event("kata")];
        const api = await open({
            "/api/v1/pods": { body: { items: pods } },
            "/api/v1/events": { body: { items: events } },
        });
        assert.deepEqual(await sandboxFailures(api), [
            {
                pod: "shop/web",
                node: "w2",
                since: new Date("2026-11-21T11:50:00Z"),
                failedAt: new Date("2026-11-21T11:59:00Z"),
                message: "failed at 2026-11-21T11:59:00Z",
            },
        ]);
    });

    it("makes one request while no pod waits for a sandbox", async () => {
        const api = await open({ "/api/v1/pods": { body: { items: [pod("image", "True")] } } });
        assert.deepEqual(await sandboxFailures(api), []);
        assert.equal(server.authorizations.length, 1);
    });

    it("reads the holder of the Lease", async () => {
        const api = await open({ [LEASE]: { body: { metadata: {}, spec: { holderIdentity: "ann" } } } });
        assert.equal((await openRunLease(api).read())?.holder, "ann");
    });
});

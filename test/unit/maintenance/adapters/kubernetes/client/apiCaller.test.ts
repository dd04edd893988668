import assert from "node:assert/strict";
import { openApiCaller } from "../../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { openRunLease } from "../../../../../../maintenance/adapters/kubernetes/runRecords";
import { Duration } from "../../../../../../model/duration";
import { startApiServer } from "../../../../../fakes/apiServer";
import { testCa } from "../../../../../fakes/testCertificates";

const base64 = (text: string) => Buffer.from(text).toString("base64");

describe("a kubeconfig that the API refuses", () => {
    const refusalOf = async (notAfter: Date, message = "Unauthorized", status = 401) => {
        const ca = testCa();
        const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/quorate-maintenance";
        const server = await startApiServer(ca, { [path]: { status, body: { message } } });
        const { cert, key } = ca.issue("127.0.0.1", notAfter);
        const text = JSON.stringify({
            clusters: [{ name: "c", cluster: { server: server.url, "certificate-authority-data": base64(ca.pem) } }],
            users: [{ name: "u", user: { "client-certificate-data": base64(cert), "client-key-data": base64(key) } }],
            contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
            "current-context": "x",
        });
        const access = readKubeconfig({ subject: "test", text });
        try {
            await openRunLease(openApiCaller(access, [server.url], Duration.seconds(20))).read();
        } catch (error) {
            return (error as Error).message;
        } finally {
            await server.close();
        }
        return "";
    };

    it("is reported as expired, with how to get a new one", async () => {
        assert.match(
            await refusalOf(new Date("2026-01-02T00:00:00Z")),
            /401: Unauthorized; the certificate in your kubeconfig expired on 2026-01-02: run `pulumi up`/,
        );
    });

    it("is reported on one line, whatever the server's message is", async () => {
        assert.match(
            await refusalOf(new Date(Date.now() + 3_600_000), "no\nquorate: done", 403),
            /^.*no.+quorate: done$/,
        );
    });

    it("is only reported as refused while its certificate is valid", async () => {
        assert.equal(await refusalOf(new Date(Date.now() + 3_600_000)), "the API server returned 401: Unauthorized");
    });
});

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { serverReaders } from "../../../maintenance/adapters/gates/alertServer";
import { openApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readJson, writeJson } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readReadiness } from "../../../maintenance/adapters/kubernetes/apiServer";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { apiSession } from "../../../maintenance/probe/apiSession";
import { firstHandshake } from "../../../maintenance/probe/firstHandshake";
import { Duration } from "../../../model/duration";
import { kubeconfigOf, startApiServer } from "../../fakes/apiServer";
import { testCa } from "../../fakes/testCertificates";

const timeout = Duration.seconds(60);

describe("a CA that is an intermediate, without its root", () => {
    let server, ca, sibling, directory;

    before(async () => {
        const root = testCa();
        [ca, sibling] = [testCa(root), testCa(root)];
        server = await startApiServer(ca, { "/readyz": { body: "ok" }, "/pod": { body: { kind: "Pod" } } });
        directory = mkdtempSync(join(tmpdir(), "quorate-ca-"));
    });
    after(async () => {
        await server.close();
        rmSync(directory, { recursive: true });
    });

    const saved = (pem) => (writeFileSync(join(directory, "ca.crt"), pem), join(directory, "ca.crt"));
    const access = (pem, cluster = {}) =>
        readKubeconfig({ subject: "test", text: kubeconfigOf(server.url, pem, cluster) });
    const api = (pem, cluster = {}) => openApiCaller(access(pem, cluster), [server.url], timeout);

    const connections = {
        "a read": (pem) => readJson(api(pem), "/pod"),
        "a write": (pem) => writeJson(api(pem), "POST", { path: "/pod", object: {} }),
        "a write with the CA in a file": (pem) =>
            writeJson(api("", { "certificate-authority": saved(pem) }), "POST", { path: "/pod", object: {} }),
        "the check of an API server's certificate": async (pem) => {
            const path = { address: "127.0.0.1", port: server.port, identity: "127.0.0.1" };
            const { certificateProblem } = await readReadiness(access(pem), timeout, path);
            if (certificateProblem) throw new Error(`certificate ${certificateProblem}`);
        },
        "the prober": async (pem) =>
            assert.equal(await firstHandshake(await apiSession(access(pem)), timeout.milliseconds), false),
        "a gate": async (pem) => {
            const [read] = await serverReaders(api(pem), { url: server.url, caFile: saved(pem) }, timeout);
            await read("/readyz");
        },
    };
    for (const [name, connect] of Object.entries(connections)) {
        it(`is trusted by ${name}, unlike another CA below the same root`, async () => {
            await connect(ca.pem);
            await assert.rejects(connect(sibling.pem), /certificate/);
        });
    }
});

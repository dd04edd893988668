import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openApiCaller, openServerCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readBody, writeJson } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { exportCluster } from "../../../maintenance/cli/commands/runExport";
import { Duration } from "../../../model/duration";
import { kubeconfigOf } from "../../fakes/apiServer";
import { fakeIo } from "../../fakes/fakeIo";
import { testCa } from "../../fakes/testCertificates";

const timeout = Duration.seconds(60);
const PODS = { path: "/api/v1/pods" };

describe("a response with Retry-After", () => {
    let ca, identity, servers, requests;
    before(() => {
        ca = testCa();
        identity = ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000));
    });
    beforeEach(() => void ([servers, requests] = [[], []]));
    afterEach(() => servers.forEach((server) => server.close().closeAllConnections()));

    /** A server that gives these responses, each a status with its headers and body, and then succeeds. */
    async function start(...responses) {
        const index = servers.length;
        const server = createServer(identity, (_, response) => {
            requests.push({ index, at: performance.now() });
            const [status, headers, body = {}] = responses.shift() ?? [200];
            response.writeHead(status, headers).end(JSON.stringify(body));
        });
        servers.push(server);
        await once(server.listen(0, "127.0.0.1"), "listening");
        return `https://127.0.0.1:${server.address().port}`;
    }
    const access = (url) => readKubeconfig({ subject: "test", text: kubeconfigOf(url, ca.pem) });
    const api = (...urls) => openApiCaller(access(urls[0]), urls, timeout);
    const after = (seconds, status = 429, headers = {}) => [status, { "retry-after": seconds, ...headers }];
    const times = (count, response) => Array.from({ length: count }, () => response);
    const reached = () => requests.map(({ index }) => index);

    it("is retried no earlier than it asks, and on the same server", async () => {
        await readBody(api(await start(after(2)), await start()), PODS);
        assert.deepEqual(reached(), [0, 0]);
        assert.ok(requests[1].at - requests[0].at > 1900);
    });

    for (const status of [429, 500, 503]) {
        it(`is retried ten times for status ${status}, as by client-go`, async () => {
            await readBody(api(await start(...times(10, after(0, status)))), PODS);
            await assert.rejects(readBody(api(await start(...times(11, after(0, status)))), PODS), RegExp(`${status}`));
        });
    }

    it("leads to another server at once if this one is starting or stopping", async () => {
        const stopping = await start(after(30, 429, { connection: "close" }));
        await readBody(api(stopping, await start(after(30, 503)), await start()), PODS);
        assert.deepEqual(reached(), [0, 1, 2]);
    });

    it("is not waited for if a PDB refuses an eviction", async () => {
        const refusal = [...after(10), { details: { causes: [{ reason: "DisruptionBudget" }] } }];
        await assert.rejects(writeJson(api(await start(refusal)), "POST", PODS), /429/);
    });

    it("resends a write that must not be applied twice only after a 429", async () => {
        const url = await start(after(0), after(0, 500));
        await assert.rejects(writeJson(api(url), "POST", PODS, { failOver: false }), /500/);
        assert.equal(requests.length, 2);
    });

    it("is reported after a few retries by a check of that server", async () => {
        const url = await start(...times(5, after(0)));
        await assert.rejects(readBody(openServerCaller(access(url), url, timeout), PODS), /429/);
    });

    it("does not delay an export's exit after a signal", async () => {
        const directory = mkdtempSync(join(tmpdir(), "quorate-busy-"));
        const caller = api(await start(...times(100, after(30))));
        const { io } = fakeIo({ onInterrupt: (stop) => servers[0].once("request", stop) });
        try {
            const exported = exportCluster(caller, join(directory, "objects"), { namespace: [] }, io);
            await assert.rejects(exported, /interrupted: a signal; nothing was written/);
            assert.deepEqual(readdirSync(directory), []);
        } finally {
            rmSync(directory, { recursive: true });
        }
    });
});

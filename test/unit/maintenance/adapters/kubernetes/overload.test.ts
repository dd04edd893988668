import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";
import { openServerCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { startOverload } from "../../../../../maintenance/adapters/kubernetes/overload";
import { Duration } from "../../../../../model/duration";
import { kubeconfigOf, startApiServer } from "../../../../fakes/apiServer";
import { testCa } from "../../../../fakes/testCertificates";

describe("an overload of an API server on loopback @slow", function () {
    this.timeout(120_000);
    let server;
    afterEach(() => server.close());

    async function overload(answer, lifetime: string) {
        const ca = testCa();
        server = await startApiServer(ca, { "/api/v1/pods": answer });
        const access = readKubeconfig({ subject: "test", text: kubeconfigOf(server.url, ca.pem) });
        return startOverload(openServerCaller(access, server.url, Duration.seconds(60)), Duration.parse(lifetime));
    }

    it("only lists pods, and stops after its lifetime", async () => {
        const stop = await overload({ body: { items: [] } }, "300ms");
        // Allows time for further requests, of which there must be none.
        await setTimeout(1500);
        const { sent, served } = await stop();
        assert.ok(sent >= 100 && sent <= 400, String(sent));
        assert.deepEqual([served, server.requests.length], [sent, sent]);
        assert.deepEqual([...new Set(server.requests)], ["/api/v1/pods?labelSelector=quorate.dev%2Fdrill%3Doverload"]);
    });

    it("sends no further request once it is stopped", async () => {
        const stop = await overload({ body: { items: [] } }, "2s");
        assert.deepEqual(await stop(), { sent: 100, served: 100, lastError: undefined });
    });
});

describe("an overload of a fast API", () => {
    it("keeps its rate, and stops at the first denial", async () => {
        const sentIn = async (call) => {
            const start = performance.now();
            const stop = startOverload({ call }, Duration.seconds(2));
            await setTimeout(350);
            return { ...(await stop()), milliseconds: performance.now() - start };
        };
        const { sent, milliseconds } = await sentIn(async () => Buffer.alloc(0));
        assert.ok(sent > 100 && sent <= 100 + milliseconds, `${sent} in ${milliseconds} ms`);
        const denied = await sentIn(() => Promise.reject(new ApiError(403, "forbidden", [])));
        assert.deepEqual([denied.sent, denied.served], [100, 0]);
        assert.match(denied.lastError, /403: forbidden/);
    });
});

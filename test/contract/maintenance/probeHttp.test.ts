import assert from "node:assert/strict";
import { openCaller } from "../../../maintenance/probe/caller";
import type { Caller } from "../../../maintenance/probe/httpExchange";
import { preciseNow } from "../../../maintenance/probe/preciseClock";
import { unwatched } from "../../../maintenance/probe/stallWatch";
import type { HttpTarget } from "../../../maintenance/probe/target";
import { toSample } from "../../../maintenance/probe/toSample";
import {
    respondOk,
    badGateway,
    cut,
    hang,
    reset,
    resetReusedConnection,
    startProbeServer,
    type ProbeServer,
} from "./probeServer";

describe("requests to a server that misbehaves", () => {
    let server: ProbeServer;
    const callers: Caller[] = [];

    const target = (connection: "new" | "reused"): HttpTarget => ({
        name: `ingress/${connection}`,
        kind: "ingress",
        connection,
        channels: 1,
        rate: 1,
        counted: true,
        endpoint: { secure: false, host: "127.0.0.1", port: server.port, path: "/", headers: {} },
    });

    /** Sends requests to the same target one at a time. */
    function client(connection: "new" | "reused") {
        const probeTarget = target(connection);
        const caller = openCaller(probeTarget, false, unwatched);
        callers.push(caller);
        return async (method: "GET" | "PATCH" = "GET", timeoutMs = 5000) => {
            const planned = preciseNow();
            const call = await caller.call({ ...probeTarget.endpoint, method }, 0, timeoutMs);
            return toSample(probeTarget, { channel: 0, planned, timeoutMs }, call);
        };
    }

    beforeEach(async () => {
        server = await startProbeServer();
    });

    afterEach(async () => {
        callers.splice(0).forEach((caller) => caller.close());
        await server.close();
    });

    it("succeed when it responds, and name the pod", async () => {
        const { ok, status, error, pod, connection } = await client("new")();
        assert.deepEqual([ok, status, error, pod, connection], [true, 200, null, "web-1", "new"]);
    });

    it("use a new connection each, or a keep-alive connection", async () => {
        const fresh = client("new");
        for (let count = 0; count < 3; count += 1) assert.equal((await fresh()).connection, "new");
        assert.equal(server.connections, 3);
        const keepAlive = client("reused");
        const used = [await keepAlive(), await keepAlive(), await keepAlive()].map(({ connection }) => connection);
        assert.deepEqual(used, ["new", "reused", "reused"]);
        assert.equal(server.connections, 4);
    });

    for (const [what, handler, error, status, detail] of [
        ["resets", reset, "reset", null, /ECONNRESET|hang up/],
        ["answers 502", badGateway, "status", 502, /^no server$/],
        ["disconnects in the middle of a response", cut, "cut", 200, /response was truncated/],
    ] as const) {
        it(`fail when it ${what}`, async () => {
            server.handler = handler;
            const sample = await client("new")();
            assert.deepEqual([sample.ok, sample.error, sample.status], [false, error, status]);
            assert.match(sample.detail, detail);
        });
    }

    it("fail on a closed port", async () => {
        const send = client("new");
        await server.close();
        const sample = await send();
        assert.deepEqual([sample.ok, sample.error], [false, "refused"]);
        server = await startProbeServer();
    });

    it("fail at their deadline when it hangs, before or during a response", async () => {
        const halfway = ({ response }: Parameters<typeof hang>[0]) => {
            response.writeHead(200);
            response.write("some");
        };
        for (const handler of [hang, halfway]) {
            server.handler = handler;
            const { ok, error, planned, end } = await client("new")("GET", 200);
            assert.deepEqual([ok, error], [false, "timeout"]);
            assert.ok(end - planned >= 199, `${end - planned}`);
        }
    });

    it("do not queue on a busy keep-alive connection, but open a second one", async () => {
        const keepAlive = client("reused");
        await keepAlive();
        server.handler = hang;
        const stuck = keepAlive("GET", 500);
        while (server.requests < 2) await new Promise(setImmediate);
        server.handler = respondOk;
        const concurrent = await keepAlive();
        assert.deepEqual([concurrent.ok, concurrent.connection], [true, "new"]);
        assert.equal((await stuck).error, "timeout");
    });

    describe("when it resets keep-alive connections at their second request", () => {
        beforeEach(() => {
            server.handler = resetReusedConnection;
        });

        it("are retried once on a new connection, which is recorded", async () => {
            const keepAlive = client("reused");
            await keepAlive();
            const second = await keepAlive();
            assert.deepEqual([second.ok, second.retriedOnFreshConnection, second.connection], [true, true, "new"]);
            assert.equal(server.requests, 3);
        });

        it("are not retried if they write", async () => {
            const keepAlive = client("reused");
            await keepAlive();
            const second = await keepAlive("PATCH");
            assert.deepEqual([second.ok, second.error, second.retriedOnFreshConnection], [false, "reset", false]);
        });

        it("are retried only once", async () => {
            const keepAlive = client("reused");
            await keepAlive();
            server.handler = reset;
            const second = await keepAlive();
            assert.deepEqual([second.ok, second.error, second.retriedOnFreshConnection], [false, "reset", true]);
            assert.equal(server.requests, 3);
        });
    });

    it("are not retried once the response has started", async () => {
        const keepAlive = client("reused");
        await keepAlive();
        server.handler = cut;
        const second = await keepAlive();
        assert.deepEqual([second.ok, second.error, second.retriedOnFreshConnection], [false, "cut", false]);
    });
});

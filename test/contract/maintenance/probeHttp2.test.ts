import assert from "node:assert/strict";
import { constants, type Http2ServerRequest, type Http2ServerResponse } from "node:http2";
import { createSecureContext } from "node:tls";
import { parseEndpoint } from "../../../maintenance/probe/clusterTargets";
import { http2Caller } from "../../../maintenance/probe/caller";
import { unwatched } from "../../../maintenance/probe/stallWatch";
import { testCa } from "../../fakes/testCertificates";
import { pause } from "./probedCluster";
import { startTlsServer, type TlsServer, TOMORROW } from "./probeTlsServer";

type Handler = (request: Http2ServerRequest, response: Http2ServerResponse) => unknown;

describe("the prober's HTTP/2 client", function () {
    this.timeout(60_000);
    let certificate, secureContext;
    let web: TlsServer;
    let caller: ReturnType<typeof http2Caller>;
    let requests: number;

    before(() => {
        const ca = testCa();
        certificate = ca.issue("127.0.0.1", TOMORROW);
        secureContext = createSecureContext({ ca: ca.pem });
    });
    beforeEach(async () => {
        web = await startTlsServer(certificate);
        caller = http2Caller("reused", unwatched);
        requests = 0;
    });
    afterEach(() => {
        caller.close();
        return web.close();
    });

    /** Handles the next requests with these handlers, and serves later ones normally. */
    function next(...handlers: Handler[]): void {
        web.handle = (request, response) => {
            requests += 1;
            request.stream.on("error", () => undefined);
            request.resume().on("end", () => (handlers.shift() ?? (() => response.end("ok")))(request, response));
        };
    }
    async function post(timeout = 20_000) {
        const request = { ...parseEndpoint(web.url, undefined), method: "POST", body: "order", secureContext } as const;
        const { error, reused, retriedOnFreshConnection: resent } = await caller.call(request, 0, timeout);
        return { error, reused, resent };
    }
    const [FRESH, KEPT] = [false, true].map((reused) => ({ error: null, reused, resent: false }));
    const refuse: Handler = ({ stream }) => stream.on("error", () => undefined).close(constants.NGHTTP2_REFUSED_STREAM);
    const cut = () => web.sockets.forEach((socket) => socket.resetAndDestroy());
    const closeSockets = () => web.sockets.forEach((socket) => socket.destroy());
    /** Acts when the client has acknowledged everything that was sent before. */
    const then = ({ stream }: Http2ServerRequest, act: () => void) => stream.session!.ping(() => act());

    it("keeps its connection", async () => assert.deepEqual([await post(), await post()], [FRESH, KEPT]));

    it("closes each connection of a target that uses new ones", async () => {
        caller = http2Caller("new", unwatched);
        assert.deepEqual([await post(), await post()], [FRESH, FRESH]);
        while (web.sockets.size > 0) await pause(10);
    });

    it("finishes a request after GOAWAY, and opens a new connection for the next", async () => {
        next(({ stream }, response) => {
            stream.session!.goaway();
            setTimeout(() => response.end("ok"), 50);
        });
        assert.deepEqual([await post(), await post()], [FRESH, FRESH]);
        assert.equal(requests, 2);
    });

    it("resends a refused stream", async () => {
        next(refuse);
        assert.deepEqual([await post(), await post()], [{ ...FRESH, resent: true }, FRESH]);
    });

    it("resends on a dedicated connection, which no other request can use up", async () => {
        const used = new WeakSet();
        web.handle = (request, response) => {
            if (used.has(request.stream.session!)) return refuse(request, response);
            used.add(request.stream.session!);
            response.end();
        };
        const results = await Promise.all([post(), post(), post()]);
        assert.deepEqual(results, [FRESH, { ...FRESH, resent: true }, { ...FRESH, resent: true }]);
    });

    it("resends it only once", async () => {
        next(refuse, refuse);
        assert.deepEqual([await post(), requests], [{ error: "reset", reused: false, resent: true }, 2]);
    });

    for (const code of [constants.NGHTTP2_NO_ERROR, constants.NGHTTP2_ENHANCE_YOUR_CALM]) {
        it(`resends a stream above the last one of a GOAWAY with code ${code}`, async () => {
            await post();
            next(({ stream }) => stream.session!.goaway(code, 1));
            assert.deepEqual(await post(), { ...FRESH, resent: true });
        });
    }

    const FAULTS: Record<string, [Handler, string]> = {
        "a stream that is reset": [({ stream }) => stream.close(constants.NGHTTP2_INTERNAL_ERROR), "reset"],
        "a stream that is cancelled": [({ stream }) => stream.close(constants.NGHTTP2_CANCEL), "reset"],
        "a stream that is closed without a response": [({ stream }) => stream.close(), "reset"],
        "a connection that is reset": [cut, "reset"],
        "a connection that is closed": [closeSockets, "reset"],
        "a stream that GOAWAY covers, when the connection is reset": [
            ({ stream }) => (stream.session!.goaway(), setTimeout(cut, 50)),
            "reset",
        ],
        "a response whose connection is closed": [
            (request, response) => response.write("a", () => then(request, closeSockets)),
            "cut",
        ],
        "a response whose connection is reset after GOAWAY": [
            ({ stream }, response) => response.write("a", () => (stream.session!.goaway(), setTimeout(cut, 50))),
            "cut",
        ],
        "a response whose stream is reset": [
            (request, response) => response.write("a", () => request.stream.destroy(new Error("crash"))),
            "cut",
        ],
        "a response that is shorter than announced": [
            (_, response) => response.writeHead(200, { "content-length": 9 }).end("a"),
            "cut",
        ],
    };
    for (const [what, [handler, error]] of Object.entries(FAULTS)) {
        it(`fails ${what}, does not resend it, and recovers`, async () => {
            await post();
            next(handler);
            assert.deepEqual([await post(), requests], [{ error, reused: true, resent: false }, 1]);
            assert.equal((await post()).error, null);
        });
    }

    it("abandons a connection on which a request has timed out", async () => {
        await post();
        next(() => undefined);
        assert.deepEqual([(await post(500)).error, await post()], ["timeout", FRESH]);
    });

    it("fails when nothing listens", async () => {
        await web.close();
        assert.equal((await post()).error, "refused");
    });

    it("falls back to HTTP/1.1 if the server lacks HTTP/2, and reports that", async () => {
        await web.close();
        web = await startTlsServer(certificate, { http2: false });
        const request = { ...parseEndpoint(web.url, undefined), method: "GET", secureContext } as const;
        const { status, fellBack } = await caller.call(request, 0, 20_000);
        assert.deepEqual([status, fellBack], [200, true]);
    });
});

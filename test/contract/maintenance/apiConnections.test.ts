import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { NoAnswerError } from "../../../maintenance/ports/apiErrors";
import { openApiCaller, type ApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import {
    createBody,
    patchBody,
    readBody,
    writeJson,
} from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { withLockCheck } from "../../../maintenance/base/lockGuard";
import { Duration } from "../../../model/duration";
import { testCa } from "../../fakes/testCertificates";
import { kubeconfigFor } from "./rebootApi";

const ca = testCa();
const QUERY = { path: "/api/v1/nodes" };
const EMPTY = '{"items":[]}';

/** What a server does with a request. */
type Behaviour = "answers" | "closes" | "says nothing";

describe("connections to the Kubernetes API", () => {
    let servers: Server[];
    let connections: Socket[];
    /** The method of each request, with the index of the server that received it. */
    let requests: string[];
    let behaviour: (server: number, request: IncomingMessage, isReused: boolean) => Behaviour;

    beforeEach(() => {
        servers = [];
        connections = [];
        requests = [];
        behaviour = () => "answers";
    });
    afterEach(() => {
        for (const server of servers) {
            server.close();
            server.closeAllConnections();
        }
    });

    async function start(count = 1, timeout = Duration.seconds(10)): Promise<ApiCaller> {
        const urls = await Promise.all(Array.from({ length: count }, (_, index) => startServer(index)));
        return openApiCaller(
            readKubeconfig({ subject: "test", text: kubeconfigFor(urls[0] ?? "", ca.pem) }),
            urls,
            timeout,
        );
    }

    async function startServer(index: number): Promise<string> {
        const seen = new Set<Socket>();
        const identity = ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000));
        const server = createServer(identity, (request, response) => {
            requests.push(`${request.method} ${index}`);
            const does = behaviour(index, request, seen.has(request.socket));
            seen.add(request.socket);
            if (does === "closes") request.socket.destroy();
            if (does === "answers") response.setHeader("content-type", "application/json").end(EMPTY);
        });
        servers.push(server);
        server.on("secureConnection", (socket) => connections.push(socket));
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    }

    it("are shared by consecutive reads and writes", async () => {
        const api = await start();
        await readBody(api, QUERY);
        await patchBody(api, "apply", { ...QUERY, query: {}, object: {} });
        await createBody(api, { ...QUERY, query: {}, object: {} });
        await writeJson(api, "DELETE", { ...QUERY, object: {} });
        assert.equal(connections.length, 1);
    });

    it("are closed soon after the last response, so that the next poll reaches the current server", async () => {
        const api = await start();
        await readBody(api, QUERY);
        await new Promise((resolve) => connections[0]?.once("close", resolve));
        await readBody(api, QUERY);
        assert.equal(connections.length, 2);
    });

    it("are replaced when the server has closed an idle connection", async () => {
        const api = await start();
        behaviour = (_, __, isReused) => (isReused ? "closes" : "answers");
        await readBody(api, QUERY);
        assert.equal(String(await readBody(api, QUERY)), EMPTY);
        assert.equal(connections.length, 2);
    });

    it("are replaced only after the lock is verified again", async () => {
        const api = await start();
        behaviour = (_, __, isReused) => (isReused ? "closes" : "answers");
        await readBody(api, QUERY);
        const lost = new Error("the lock is lost");
        let lockChecks = 0;
        const verifyLock = () => (++lockChecks === 2 ? Promise.reject(lost) : Promise.resolve());
        const read = withLockCheck(verifyLock, () => readBody(api, QUERY));
        await assert.rejects(read, lost);
        assert.equal(requests.length, 2);
    });

    it("are not reused for a write that must not be applied twice, which is not resent without a response", async () => {
        const api = await start();
        await readBody(api, QUERY);
        behaviour = () => "closes";
        await assert.rejects(writeJson(api, "POST", { ...QUERY, object: {} }, { failOver: false }), NoAnswerError);
        assert.deepEqual(requests, ["GET 0", "POST 0"]);
        assert.equal(connections.length, 2);
    });

    it("cost a read only one timeout if the server has become unreachable", async () => {
        const api = await start(2, Duration.seconds(1));
        await readBody(api, QUERY);
        behaviour = (server) => (server === 0 ? "says nothing" : "answers");
        assert.equal(String(await readBody(api, QUERY)), EMPTY);
        assert.deepEqual(requests, ["GET 0", "GET 0", "GET 1"]);
    });
});

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { Agent } from "node:http";
import type { Socket } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { NaiveClient } from "../../../maintenance/probe/naiveClient";
import { unwatched } from "../../../maintenance/probe/stallWatch";
import { type TestCa, testCa } from "../../fakes/testCertificates";
import { ProbedCluster } from "./probedCluster";
import { resetReusedConnection } from "./probeServer";

describe("quorate probe --method", function () {
    this.timeout(120_000);
    let ca: TestCa;
    let cluster: ProbedCluster;

    before(() => void (ca = testCa()));
    beforeEach(async () => void (cluster = await ProbedCluster.start(ca)));
    afterEach(() => cluster.stop());

    function probe(body: string | Buffer = "order", ...more: string[]) {
        const file = join(cluster.folder, "body");
        writeFileSync(file, body);
        const run = ["--no-api", "--duration", "2s", "--out", cluster.folder];
        return cluster.probe(...cluster.ingress, ...run, "--method", "GET,POST", "--body-file", file, ...more);
    }
    const failingTargets = () => [...new Set(cluster.report().failures.map(({ target }) => target))];

    it("shares the rate among the methods, counts each separately, and sends the body unchanged", async () => {
        const seen = new Set<string>();
        cluster.web.handler = ({ request, response }) =>
            void buffer(request).then((body) => {
                seen.add(`${request.method} ${request.headers["content-type"]} ${body.toString("hex")}`);
                response.end();
            });
        const { code, stderr } = await probe(Buffer.from("00ff0d0a", "hex"), "--content-type", "image/png");
        assert.equal(code, 0, stderr);
        assert.deepEqual([...seen], ["GET undefined ", "POST image/png 00ff0d0a"]);
        assert.deepEqual(
            cluster.report().targets.flatMap(({ name, planned, counted }) => (counted ? `${name} ${planned}` : [])),
            ["ingress/new 20", "ingress/reused 20", "ingress/post-new 20", "ingress/post-reused 20"],
        );
    });

    it("fails the next POST, but no GET, when the server closes an idle connection", async () => {
        cluster.web.handler = ({ response, socket }) => void response.end("ok", () => socket.end());
        assert.equal((await probe()).code, 1);
        assert.deepEqual(failingTargets(), ["ingress/post-reused"]);
    });

    it("does not retry a POST whose connection is reset", async () => {
        cluster.web.handler = resetReusedConnection;
        await probe();
        assert.deepEqual(failingTargets(), ["ingress/post-reused"]);
    });

    it("reconnects after Connection: close", async () => {
        cluster.web.handler = ({ response, count }) =>
            void response.writeHead(200, count === 2 ? { connection: "close" } : {}).end("ok");
        assert.equal((await probe()).code, 0);
    });

    it("does not count the server's idle timeout as a failure", async () => {
        let elapsed = 0;
        const client = new NaiveClient(
            () => new Agent({ keepAlive: true }),
            () => ({ ...unwatched(), at: elapsed, awake: elapsed }),
        );
        let last: Socket;
        cluster.web.handler = ({ response, socket }) => {
            last = socket;
            response.end();
        };
        const post = { secure: false, host: "127.0.0.1", port: cluster.web.port, path: "/", headers: {} };
        const errorAfter = async (idle: number) => {
            await client.send({ ...post, method: "POST" }, 5000);
            await once(last.end(), "close");
            elapsed += idle;
            return (await client.send({ ...post, method: "POST" }, 5000)).error;
        };
        assert.deepEqual([await errorAfter(3000), await errorAfter(5000)], ["reset", null]);
    });

    for (const [status, code] of [
        [500, 1],
        [400, 2],
    ] as const) {
        it(`reveals nothing of a body that the application repeats with ${status}`, async () => {
            cluster.web.handler = ({ request, response }) =>
                void request.pipe(response.writeHead(request.method === "GET" ? 200 : status));
            const result = await probe("pod=hunter2");
            assert.equal(result.code, code);
            assert.match(result.stderr, new RegExp(`post.* HTTP ${status}`, "i"));
            const files = code === 1 ? ["report.json", "report.html", "samples.ndjson"] : [];
            const stored = files.map((name) => readFileSync(join(cluster.folder, name), "utf8"));
            assert.doesNotMatch([result.stdout, result.stderr, ...stored].join(), /hunter2/);
        });
    }

    for (const [args, message] of [
        [["--method", "HEAD"], /expected one or more of GET,POST/],
        [["--method", "POST"], /add --ingress-url/],
        [["--body-file", __filename], /a GET has no body/],
        [["--body-file", "/no/such/file"], /--body-file \/no\/such\/file: cannot be read/],
        [["--body-file", '{"password":"hunter2"}'], /takes the path of a file, not its content/],
        [["--content-type", "json"], /expected a media type/],
    ] as const) {
        it(`refuses bad input: ${message.source}`, async () => {
            const { code, stderr } = await cluster.probe(...args);
            assert.equal(code, 2);
            assert.match(stderr, message);
            assert.doesNotMatch(stderr, /hunter2/);
        });
    }
});

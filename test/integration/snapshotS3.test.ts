import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { createServer, request, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { testCa } from "../fakes/testCertificates";
import { bashHost } from "../unit/steps/bashHost";
import { droppingProxy } from "../contract/steps/droppingProxy";
import { ensureS3Server, S3Server } from "../contract/steps/s3Server";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";
import { FILES, StoreHost } from "../contract/steps/storeHost";

const OK = { code: 0, stdout: "", stderr: "" };
const MEBI = 2 ** 20;

/** A bucket with default KMS encryption responds with ETags that look like MD5 sums and are not. */
async function withKmsEtags(port: number): Promise<Server> {
    const server = createServer((received, response) => {
        const { method, url: path, headers } = received;
        const forwarded = request({ host: "127.0.0.1", port, method, path, headers }, (upstream) => {
            const etag = upstream.headers.etag === undefined ? {} : { etag: `"${"0a".repeat(16)}"` };
            upstream.pipe(response.writeHead(upstream.statusCode ?? 500, { ...upstream.headers, ...etag }));
        });
        received.pipe(forwarded.on("error", () => response.destroy()));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return server;
}

describe("an S3 store", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    let s3: S3Server;
    before(async function () {
        skipWithoutRoot(this);
        await ensurePrograms(["rclone"], new Progress());
        s3 = await S3Server.start(await ensureS3Server());
    });
    after(() => s3?.stop());
    afterEach(() => execFileSync("find", [s3.bucket, "-type", "f", "-delete"]));

    const s3Port = () => Number(new URL(s3.endpoint).port);
    const storedFiles = () => readdirSync(s3.bucket).filter((name) => !name.startsWith("."));
    function storeHostFor(port: number, bucket = "snapshots"): StoreHost {
        const store = { kind: "s3", name: "offsite", endpoint: `http://127.0.0.1:${port}`, bucket } as const;
        return new StoreHost(host(), { ...store, accessKeyId: s3.accessKeyId }, s3.secretAccessKey);
    }

    it("is listed as empty while its bucket is empty, and names a bucket that does not exist", async () => {
        assert.deepEqual(await storeHostFor(s3Port()).run("list"), { ...OK, stdout: "store offsite\n" });
        const { code, stderr } = await storeHostFor(s3Port(), "snapshost").run("list");
        assert.equal(code, 1);
        assert.match(stderr, /^offsite cannot be listed: the bucket snapshost does not exist/);
    });

    it("receives a snapshot when its ETags are not MD5 sums", async () => {
        const proxy = await withKmsEtags(s3Port());
        const result = await storeHostFor((proxy.address() as AddressInfo).port).deliver();
        proxy.close();
        assert.deepEqual(result, OK);
        assert.deepEqual(storedFiles().sort(), FILES);
    });

    it("receives a snapshot when the connection drops once in each direction", async () => {
        const proxy = Object.assign(await droppingProxy(s3Port()), { drops: { up: 1, down: 1 }, afterBytes: MEBI });
        const result = await storeHostFor(proxy.port).deliver(3 * MEBI);
        proxy.close();
        assert.deepEqual(result, OK);
        assert.deepEqual([storedFiles().sort(), proxy.drops], [FILES, { up: 0, down: 0 }]);
    });

    it("is reached through TLS with a private CA, and only with that CA", async () => {
        const ca = testCa();
        const front = createTlsServer(ca.issue("127.0.0.1", new Date(Date.now() + 86_400_000)), (client) => {
            const upstream = connect(s3Port(), "127.0.0.1");
            client.on("error", () => upstream.destroy()).pipe(upstream);
            upstream.on("error", () => client.destroy()).pipe(client);
        });
        await new Promise<void>((resolve) => front.listen(0, "127.0.0.1", resolve));
        const endpoint = `https://127.0.0.1:${(front.address() as AddressInfo).port}`;
        const store = {
            kind: "s3",
            name: "offsite",
            endpoint,
            bucket: "snapshots",
            accessKeyId: s3.accessKeyId,
        } as const;
        const storeHostTrusting = (ca?: string) =>
            new StoreHost(host(), { ...store, ...(ca && { ca }) }, s3.secretAccessKey);
        try {
            assert.deepEqual(await storeHostTrusting(`# Root\n${ca.pem}`.replaceAll("\n", "\r\n")).deliver(), OK);
            assert.match((await storeHostTrusting().run("list")).stderr, /certificate signed by unknown authority/);
        } finally {
            front.close();
        }
    });

    it("names the permissions that a denied upload needs", async () => {
        host().fake("sleep");
        host().fake("rclone", 'echo "Failed to copyto: AccessDenied: Access Denied" >&2; exit 1');
        assert.match(
            (await storeHostFor(s3Port()).deliver()).stderr,
            /with rclone before 1\.61 also s3:PutObjectAcl\n$/,
        );
    });

    it("prunes a file that is already gone", async () => {
        assert.deepEqual(await storeHostFor(s3Port()).run("drop offsite gone.json"), OK);
    });
});

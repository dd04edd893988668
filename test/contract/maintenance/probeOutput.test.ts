import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseProbeReport } from "../../../maintenance/probe/reportShape";
import { testCa } from "../../fakes/testCertificates";
import { GENEROUS_LIMITS, ProbedCluster } from "./probedCluster";

const MAIN = join(__dirname, "../../../dist/maintenance/cli/main.js");

describe("what the prober leaves", function () {
    this.timeout(10 * 60_000);
    let ca, cluster, out;
    before(() => void (ca = testCa()));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        out = join(cluster.folder, "out");
    });
    afterEach(() => cluster.stop());

    const files = () => readdirSync(out).map((name) => [name, readFileSync(join(out, name), "utf8")]);

    for (const [status, headers, body] of [
        [302, { location: "https://id.test/login?token=s3cret" }, ""],
        [302, { location: "//ann:s3cret@id.test/login;jsessionid=s3cret#s3cret" }, ""],
        [403, {}, '<a href="https://id.test/login?a=b&amp;token=s3cret">Log in</a>'],
    ])
        it(`has no token of a response with ${headers.location ?? body}`, async () => {
            const refuse = ({ response }) => void response.writeHead(status, headers).end(body);
            cluster.web.handler = (exchange) =>
                cluster.web.requests === 1 ? exchange.response.end() : refuse(exchange);
            const args = [...cluster.ingress, "--no-api", "--duration", "500ms", "--out", out];
            for (const expected of [1, 2]) {
                const { code, stdout, stderr } = await cluster.probe(...args);
                assert.equal(code, expected);
                assert.match(stdout + stderr, /id\.test\/login/);
                assert.doesNotMatch([stdout, stderr, ...files()].join(), /s3cret/);
            }
        });

    it("has no password of a URL, which is refused with advice that works", async () => {
        cluster.web.handler = ({ response }) => void response.writeHead(401).end();
        const args = ["--no-api", "--duration", "500ms", "--ingress-url"];
        const { code, stderr } = await cluster.probe(...args, cluster.web.url.replace("//", "//ann:s3cret@"));
        assert.deepEqual([code, cluster.web.requests], [2, 0]);
        assert.doesNotMatch(stderr, /s3cret/);
        const advice = /add (--\S+) (\d+)/.exec(stderr).slice(1);
        assert.equal((await cluster.probe(...args, cluster.web.url, ...advice)).code, 0);
    });

    for (const [what, size, duration] of [
        ["samples", "20k", "3s"],
        ["report", "12k", "300ms"],
    ])
        it(`is readable, and has the verdict, if the disk fills under the ${what}`, async () => {
            mkdirSync(out);
            const script = `mkdir "$0.full"; mount -t tmpfs -o size=${size} full "$0.full" || exit 99
                "$@" --out "$0.full"; code=$?; cp -r "$0.full/." "$0"; exit $code`;
            const probe = ["probe", "--outputs", cluster.outputs, ...cluster.ingress, ...GENEROUS_LIMITS, "--no-api"];
            const words = [
                "--mount",
                "sh",
                "-c",
                script,
                out,
                process.execPath,
                MAIN,
                ...probe,
                "--duration",
                duration,
            ];
            const [code, stdout, stderr] = await new Promise((resolve) =>
                execFile("unshare", words, (error, ...printed) => resolve([error?.code, ...printed])),
            );
            assert.equal(code, 1, stderr);
            assert.match(stdout, /0 of \d+ requests failed in \d s: within budget\n$/);
            assert.match(stderr, /ENOSPC/);
            const READERS = {
                "samples.ndjson": (text) => text.split(/(?<=\n)/).forEach((line) => line === "" || JSON.parse(line)),
                "report.json": parseProbeReport,
                "report.html": (text) => assert.match(text, /<\/html>\s*$/),
            };
            for (const [name, text] of files()) READERS[name](text);
        });
});

import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testCa } from "../../fakes/testCertificates";
import { debianProgram } from "../steps/balancerPrograms";
import { freePort } from "../steps/freePort";
import { servicePrograms } from "../steps/servicePrograms";
import { pause, ProbedCluster } from "./probedCluster";
import { TOMORROW } from "./probeTlsServer";
import { skipWithoutRoot } from "../steps/startedForEachTest";

/** An nginx configuration that closes each connection after 3 requests, with GOAWAY or `Connection: close`. */
function configuration(port: number): string {
    const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
    return `daemon off; master_process off; pid pid; events {}
        http { ${temporary.join(" ")} log_format short $server_protocol; access_log requests short;
            server { listen 127.0.0.1:${port} ssl; http2 on; ssl_certificate pem; ssl_certificate_key pem;
                keepalive_requests 3;
                location /early { return 200; }
                location /large { root .; error_page 405 =200 $uri; } } }`;
}

describe("quorate probe against nginx with a request limit per connection", function () {
    this.timeout(600_000);
    let cluster: ProbedCluster;
    let nginx: ChildProcess;
    let port: number;
    const pathOf = (name: string) => join(cluster.folder, name);

    before(async function () {
        skipWithoutRoot(this);
        const [program, ...words] = debianProgram(await servicePrograms(), "usr/sbin/nginx");
        const ca = testCa();
        const { cert, key } = ca.issue("127.0.0.1", TOMORROW);
        [cluster, port] = await Promise.all([ProbedCluster.start(ca), freePort()]);
        // Larger than a flow-control window, so that data still flows after GOAWAY.
        const files = { pem: cert + key, ca: ca.pem, conf: configuration(port), large: "x".repeat(200_000) };
        for (const [name, text] of Object.entries(files)) writeFileSync(pathOf(name), text);
        nginx = spawn(program, [...words, "-p", cluster.folder, "-e", "stderr", "-c", "conf"], { stdio: "inherit" });
        while (!existsSync(pathOf("pid")) && nginx.exitCode === null) await pause(20);
    });
    after(async () => {
        if (nginx?.kill()) await once(nginx, "exit");
        await cluster?.stop();
    });

    for (const [path, what] of [
        ["large", "with large responses"],
        ["early", "with responses that precede the end of the request"],
    ]) {
        it(`fails no request and has none processed twice, ${what}`, async () => {
            writeFileSync(pathOf("requests"), "");
            const { code, stdout, stderr } = await cluster.probe(
                ...["--ingress-url", `https://127.0.0.1:${port}/${path}`, "--ca-file", pathOf("ca"), "--no-api"],
                ...["--method", "GET,POST", "--body-file", pathOf("large"), "--out", cluster.folder],
                ...["--rate", "80", "--duration", "2s", "--timeout", "1m"],
            );
            assert.equal(code, 0, stdout + stderr);
            const overHttp2 = cluster.report().targets.filter(({ protocol }) => protocol === "HTTP/2");
            assert.deepEqual(
                overHttp2.map(({ ok }) => ok),
                [20, 20, 20, 20],
            );
            // Each method is also tried once before the measurement.
            assert.equal(readFileSync(pathOf("requests"), "utf8").match(/HTTP\/2/g)?.length, 82);
        });
    }
});

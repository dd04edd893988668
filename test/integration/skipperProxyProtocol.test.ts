import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import * as tls from "node:tls";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { until } from "../../lab/wait";
import { parseWorkloadsConfig } from "../../model/workloadsConfig";
import { skipperArgs } from "../../stacks/skipper";
import { freePort } from "../contract/steps/freePort";
import { killAndWait } from "../contract/steps/killAndWait";
import { sampleInventory } from "../fakes/sampleCluster";
import { testCa } from "../fakes/testCertificates";
import { missingForLab } from "../runner/steps";

const [BALANCER, OTHER] = ["127.90.45.11", "127.90.45.31"];

describe("Skipper with proxyProtocolFrom", function () {
    this.timeout(60_000);
    const pod = createServer(({ headers }, reply) =>
        reply.end(`${headers["x-forwarded-proto"]} ${headers["x-forwarded-for"]}`),
    );
    let skipper, port, directory;

    /** What the pod sees of a request over TLS. @param client sent in a PROXY header, if given */
    async function seen(localAddress, client?): Promise<string> {
        const socket = connect({ host: "127.0.0.1", port, localAddress });
        await once(socket, "connect");
        if (client !== undefined)
            await new Promise((resolve) => socket.write(`PROXY TCP4 ${client} 192.0.2.10 40000 443\r\n`, resolve));
        const secure = tls.connect({ socket, rejectUnauthorized: false });
        secure.write("GET / HTTP/1.1\r\nHost: web.test\r\nConnection: close\r\n\r\n");
        return (await text(secure)).split("\r\n\r\n")[1];
    }

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        this.timeout(20 * 60_000);
        const artifact = clusterArtifacts.find(({ name }) => name === "skipper");
        const program = path.join(await ensureArtifact(artifact, new Progress()), "skipper");
        await once(pod.listen(await freePort(), "127.0.0.1"), "listening");
        directory = mkdtempSync(path.join(tmpdir(), "skipper-"));
        const { cert, key } = testCa().issue("127.0.0.1", new Date(Date.now() + 86_400_000));
        writeFileSync(`${directory}/pem`, `${cert}\n${key}`, { mode: 0o600 });
        const image = "registry.example/skipper:v0.26.0";
        const { ingress } = parseWorkloadsConfig({
            cluster: "prod",
            ingress: { controller: "skipper", image, tls: true, proxyProtocolFrom: [`${BALANCER}/32`] },
        });
        const { args } = skipperArgs(ingress, "skipper", sampleInventory(), undefined);
        port = await freePort();
        const flags = [
            ...args.filter((flag) => !/kubernetes|^-((insecure-)?address|support-listener|status-checks)=/.test(flag)),
            ...[`-address=127.0.0.1:${port}`, `-tls-cert=${directory}/pem`, `-tls-key=${directory}/pem`],
            `-support-listener=127.0.0.1:${await freePort()}`,
            `-inline-routes=* -> "http://127.0.0.1:${pod.address().port}"`,
        ];
        skipper = spawn(program, flags, { stdio: "ignore" });
        await until({
            what: "Skipper to serve",
            deadlineMs: 60_000,
            observe: () => seen(OTHER).catch(String),
            satisfied: (output) => output.startsWith("https "),
            describe: String,
        });
    });
    after(async () => {
        await killAndWait(skipper);
        pod.close();
        if (directory !== undefined) rmSync(directory, { recursive: true });
    });

    it("forwards the client's address from a load balancer's header", async () => {
        assert.equal(await seen(BALANCER, "192.0.2.7"), "https 192.0.2.7");
    });

    it("serves a load balancer that sends no header yet", async () => {
        assert.equal(await seen(BALANCER), `https ${BALANCER}`);
    });

    it("sends no response after a header from any other address", async () => {
        // The connection ends with a reset or without one, depending on what Skipper has read.
        for (let count = 0; count < 20; count++)
            assert.equal(await seen(OTHER, "192.0.2.7").catch(() => undefined), undefined);
    });
});

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { until } from "../../../lab/wait";
import { ingressTargets } from "../../../maintenance/adapters/proofs/ingressCheck";
import { parseInventory } from "../../../model/inventory";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { END_SESSIONS, endSessionsFile } from "../../../steps/loadBalancer/endSessions";
import { CHROOT, renderHaproxyConfig } from "../../../steps/loadBalancer/haproxyConfig";
import { ingressScript } from "../../../steps/proofs/ingressScripts";
import { testCa } from "../../fakes/testCertificates";
import { refuses } from "../../unit/model/refusals";
import { configWith } from "../../unit/model/sampleConfig";
import { balancerPrograms } from "./balancerPrograms";
import { killAndWait } from "./killAndWait";
import { onLoopback } from "./onLoopback";
import { skipWithoutRoot } from "./startedForEachTest";

const NETWORK = "127.90.44.";
const CLIENT = `${NETWORK}99`;
const INGRESS = [
    { name: "web", port: 80, protocol: "http", checkPath: "/up", proxyProtocol: true },
    { name: "tls", port: 443, proxyProtocol: true },
    // Its checks are HTTP, so they fail on a TLS port.
    { name: "failing", port: 444, targetPort: 443, checkPath: "/up", proxyProtocol: true },
    { name: "plain", port: 81, protocol: "http" },
];
const run = promisify(execFile);

describe("endpoint.ingress[].proxyProtocol", function () {
    this.timeout(60_000);
    const config = configWith((input) => {
        input.security = { trustForwardedFor: true };
        Object.assign(input.endpoint, { ingress: INGRESS, ingressHosts: ["w1"] });
    });

    it("leaves X-Forwarded-For to `option forwardfor` while no port has it", () => {
        const without = configWith((input) => void (input.security = { trustForwardedFor: true }));
        assert.deepEqual(renderHaproxyConfig(without).match(/.*forward(ed-)?for.*/gi), ["    option forwardfor"]);
    });

    it("is refused where Pound forwards the requests", () => {
        const pound = (input) => Object.assign(input.endpoint, { kind: "pound", ingress: INGRESS });
        refuses(pound, ["endpoint.ingress[0].proxyProtocol"], /Pound cannot send/);
    });

    describe("with HAProxy, and a controller that requires the header", () => {
        const listeners = [];
        /** The header's source address, by the port that the connection came from. */
        const clients = new Map();
        let folder, haproxy;

        const reply = ({ socket }, response) => response.end(clients.get(socket.remotePort) ?? "no header");
        // Like Skipper, it reads only the first line of X-Forwarded-For.
        const plainReply = ({ url, headersDistinct }, response) =>
            response.end(url === "/forwarded" ? headersDistinct["x-forwarded-for"][0] : "no header");
        const requiringHeader = (server) =>
            createServer((socket) => {
                socket.on("error", () => undefined);
                socket.once("readable", () => {
                    const data = socket.read() ?? Buffer.alloc(0);
                    const [header, source] = /^PROXY TCP4 (\S+) .*\r\n/.exec(data.toString("latin1")) ?? [];
                    if (header === undefined) return void socket.destroy();
                    clients.set(socket.remotePort, source);
                    socket.unshift(data.subarray(header.length));
                    server.emit("connection", socket);
                });
            });
        const curl = async (...args) => {
            const options = ["--silent", "--insecure", "--noproxy", "*", "--max-time", "10", "--interface", CLIENT];
            return (await run("curl", [...options, ...args])).stdout;
        };

        before(async function () {
            skipWithoutRoot(this);
            const tls = testCa().issue(`${NETWORK}31`, new Date(Date.now() + 86_400_000));
            for (const [port, listener] of [
                [80, requiringHeader(http.createServer(reply))],
                [443, requiringHeader(https.createServer(tls, reply))],
                [81, http.createServer(plainReply)],
            ]) {
                listeners.push(listener);
                await once(listener.listen(port, `${NETWORK}31`), "listening");
            }
            folder = mkdtempSync(path.join(tmpdir(), "haproxy-"));
            chmodSync(folder, 0o755);
            const lua = endSessionsFile(END_SESSIONS);
            const text = onLoopback(renderHaproxyConfig(config), { folder, network: NETWORK });
            for (const directory of [CHROOT, "/run/haproxy", path.dirname(lua.path)])
                mkdirSync(path.join(folder, directory), { recursive: true });
            writeFileSync(path.join(folder, lua.path), lua.content);
            writeFileSync(path.join(folder, "haproxy.cfg"), text);
            const [program, ...args] = (await balancerPrograms()).haproxy;
            haproxy = spawn(program, [...args, "-db", "-f", path.join(folder, "haproxy.cfg")], { stdio: "ignore" });
            await untilMetric(/^haproxy_backend_active_servers\{proxy="failing"\} 0/m);
        });
        after(async () => {
            await killAndWait(haproxy);
            for (const listener of listeners) listener.close();
            if (folder !== undefined) rmSync(folder, { recursive: true });
        });

        const untilMetric = (metric) =>
            until({
                what: `the metric ${metric}`,
                deadlineMs: 30_000,
                observe: () => curl(`http://${NETWORK}10:8404/metrics`).catch(String),
                satisfied: (text) => metric.test(text),
                describe: (text) => text.slice(0, 200),
            });

        it("passes the client's address with TLS, with reads and writes, and while all checks fail", async () => {
            const vip = `${NETWORK}10`;
            const requests = [
                [`https://${vip}`],
                [`http://${vip}`],
                ["--data", "a", `http://${vip}`],
                [`https://${vip}:444`],
            ];
            for (const args of requests) assert.equal(await curl(...args), CLIENT, args.join(" "));
        });

        it("sends no header on another port", async () => {
            assert.equal(await curl(`http://${NETWORK}10:81`), "no header");
        });

        it("appends the client's address to the first line of a trusted X-Forwarded-For", async () => {
            const seen = (...sent) =>
                curl(...sent.flatMap((one) => ["-H", `X-Forwarded-For: ${one}`]), `http://${NETWORK}10:81/forwarded`);
            assert.equal(await seen(), CLIENT);
            assert.equal(await seen("192.0.2.1, 192.0.2.2"), `192.0.2.1, 192.0.2.2, ${CLIENT}`);
            assert.equal(await seen("192.0.2.1", "192.0.2.2"), `192.0.2.1, ${CLIENT}`);
        });

        it("sends the header with health checks", async () => {
            await untilMetric(/^haproxy_server_check_status\{proxy="web",server="w1",state="L7OK"\} 1/m);
        });

        it("sends it with quorate's own requests to an ingress host, on those ports only", async () => {
            const inventory = parseInventory(clusterInventory(config, ""));
            const script = ingressScript(
                ingressTargets(inventory, "w1", [{ hostHeader: "web.test", path: "/" }], true),
            );
            const patient = script.replace("--max-time 2 ", "--max-time 20 ").replace(/^answers=\d+$/m, "answers=1");
            const { stdout } = await run("bash", ["-c", patient.replaceAll("10.89.0.", NETWORK)]);
            assert.match(stdout, /^(proven \S+\n){4}$/);
        });
    });
});

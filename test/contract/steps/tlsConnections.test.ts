import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { Agent, request } from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { until } from "../../../lab/wait";
import { AGE_LIMITS } from "../../../maintenance/adapters/loadBalancers/connectionAge";
import { busyConnectionsScript, endServerConnectionsScript } from "../../../steps/connections/connectionScripts";
import { closeConnectionsScript } from "../../../steps/handWritten/handWrittenScripts";
import { endConnectionsScript } from "../../../steps/virtualAddress/addressScripts";
import { balancerPrograms, debianProgram } from "./balancerPrograms";
import { servicePrograms } from "./servicePrograms";
import { skipWithoutRoot } from "./startedForEachTest";

const NETWORK = "127.90.81.";
/** The second address simulates the VIP's new owner. Behind the port LIMITED, nginx limits the age of connections. */
const [CLIENT, VIP, NEW_OWNER, NGINX] = [1, 10, 11, 21].map((last) => NETWORK + last);
const [UNLIMITED, LIMITED, APPLICATION] = [18443, 18444, 18080];

describe("TLS connections through HAProxy in tcp mode to nginx", function () {
    this.timeout(120_000);
    const running: ChildProcess[] = [];
    let directory: string;
    let application: Server;
    let agents: Agent[] = [];
    const file = (name) => path.join(directory, name);
    const admin = (command) => text(connect(file("admin.sock")).end(`${command}\n`)).catch(() => "");
    const run = async (script) => {
        const env = { PATH: `${directory}:${process.env.PATH}` };
        return (await promisify(execFile)("bash", ["--norc", "-c", script], { env })).stdout;
    };
    const eventually = (what, observe, satisfied) =>
        until({ what, deadlineMs: 60_000, observe, satisfied, describe: String });

    /** A client with one keep-alive connection, which retries nothing. */
    function client(port: number, address = () => VIP) {
        const agent = new Agent({ keepAlive: true, maxSockets: 1 });
        const createConnection = agent.createConnection.bind(agent);
        agent.createConnection = (options) => createConnection({ ...options, host: address() });
        agents.push(agent);
        const options = { host: VIP, port, agent, localAddress: CLIENT, method: "POST", rejectUnauthorized: false };
        return (path = "/") =>
            new Promise<string>((resolve) =>
                request({ ...options, path }, (response) => resolve(text(response).catch(String)))
                    .on("error", (error) => resolve(String(error)))
                    .end("order"),
            );
    }

    /** Sends requests back to back while `work` runs. @returns its result, and the distinct responses */
    async function whileBusy(send, work) {
        const responses = new Set([await send()]);
        let isDone = false;
        const result = work().finally(() => (isDone = true));
        while (!isDone) responses.add(await send());
        return [await result, [...responses]];
    }

    before(async function () {
        skipWithoutRoot(this);
        directory = mkdtempSync(path.join(tmpdir(), "tls-"));
        const [{ haproxy, socat }, services] = await Promise.all([balancerPrograms(), servicePrograms()]);
        application = createServer((incoming, response) => {
            if (incoming.url === "/download") {
                const timer = setInterval(() => response.write("x"), 200);
                response.on("close", () => clearInterval(timer));
            } else if (incoming.url !== "/slow") setTimeout(() => response.end("done"), 20);
        }).listen(APPLICATION, NGINX);
        const create = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -keyout - -out -";
        writeFileSync(file("tls.pem"), (await promisify(execFile)("openssl", create.split(" "))).stdout);
        const server = (port, setting) =>
            `server { listen ${NGINX}:${port} ssl; ${setting}; location / { proxy_pass http://${NGINX}:${APPLICATION}; } }`;
        const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
            (name) => `${name}_temp_path ${directory};`,
        );
        writeFileSync(
            file("nginx.conf"),
            `daemon off; master_process off; pid ${file("nginx.pid")}; events { worker_connections 2000; }
            http { access_log off; proxy_buffering off; keepalive_requests 100000; ${temporary.join(" ")}
                ssl_certificate ${file("tls.pem")}; ssl_certificate_key ${file("tls.pem")};
                ${server(UNLIMITED, "keepalive_time 1h")} ${server(LIMITED, AGE_LIMITS.nginx.replace("10s", "4s"))} }`,
        );
        const listen = (port) =>
            `listen tls-${port}\n bind ${VIP}:${port}\n bind ${NEW_OWNER}:${port}\n server w1 ${NGINX}:${port}\n`;
        writeFileSync(
            file("haproxy.cfg"),
            `global\n maxconn 1000\n stats socket ${file("admin.sock")} level admin\n` +
                `defaults\n timeout connect 5s\n timeout client 5m\n timeout server 5m\n${listen(UNLIMITED)}${listen(LIMITED)}`,
        );
        writeFileSync(file("socat"), `#!/bin/sh\nexec ${socat.join(" ")} "$@"\n`, { mode: 0o755 });
        writeFileSync(file("systemctl"), "#!/bin/sh\n", { mode: 0o755 });
        const start = ([program, ...words]) => running.push(spawn(program, words, { stdio: "ignore" }));
        start([...debianProgram(services, "usr/sbin/nginx"), "-e", "stderr", "-c", file("nginx.conf")]);
        start([...haproxy, "-db", "-f", file("haproxy.cfg")]);
        await eventually(
            "a response",
            () => client(UNLIMITED)(),
            (body) => body === "done",
        );
    });
    beforeEach(async () => {
        agents.forEach((agent) => agent.destroy());
        agents = [];
        await eventually(
            "no session",
            () => admin("show sess"),
            (shown) => !shown.includes("fe=tls-"),
        );
    });
    after(async () => {
        agents.forEach((agent) => agent.destroy());
        await Promise.all(running.filter((child) => child.kill("SIGKILL")).map((child) => once(child, "exit")));
        application?.close().closeAllConnections();
        if (directory) rmSync(directory, { recursive: true });
    });

    const closing = {
        "quorate's load balancer": (port, wait) =>
            endConnectionsScript(
                { address: VIP, apiPort: 6443, adminSocket: file("admin.sock"), ingressPorts: [], tcpPorts: [port] },
                9,
                wait,
            ),
        "a hand-written load balancer": (port, wait) =>
            closeConnectionsScript(
                { address: VIP, adminSocket: file("admin.sock"), apiPorts: [], tcpPorts: [port], httpPorts: [] },
                9,
                wait,
            ),
    };

    for (const [name, script] of Object.entries(closing)) {
        it(`leave ${name} without a failed request if they are busy, and nginx has the advised limit`, async () => {
            let owner = VIP;
            const send = client(LIMITED, () => owner);
            const move = () => ((owner = NEW_OWNER), run(script(LIMITED, 30)));
            assert.deepEqual(await whileBusy(send, move), ["0\n", ["done"]]);
        });

        it(`are closed by ${name} after the wait if they are idle, and not counted as cut`, async () => {
            assert.equal(await client(UNLIMITED)(), "done");
            assert.equal(await run(script(UNLIMITED, 1)), "0\n");
        });
    }

    it("are closed at an ingress host if they are idle, however many, but not during a slow request or a download", async () => {
        const idle = Array.from({ length: 600 }, () => client(UNLIMITED));
        for (let from = 0; from < idle.length; from += 50)
            await Promise.all(idle.slice(from, from + 50).map((send) => send()));
        const ended = [];
        for (const path of ["/slow", "/download"]) {
            const send = client(UNLIMITED);
            await send();
            // The client's think time. A request that immediately follows a response looks like an HTTP/2
            // acknowledgment.
            await pause(300);
            void send(path).then((result) => ended.push(result));
        }
        const route = { backend: `tls-${UNLIMITED}`, server: "w1", ports: [UNLIMITED] };
        assert.equal(await run(endServerConnectionsScript(file("admin.sock"), [route], 9, "ingress")), "2\n");
        assert.deepEqual(ended, []);
    });

    it("count as busy if they are old and in use, but not if they are idle or limited in age", async () => {
        await client(UNLIMITED)();
        const [old, limited] = [client(UNLIMITED), client(LIMITED)];
        const count = () => run(busyConnectionsScript(file("admin.sock"), [UNLIMITED, LIMITED], 8));
        const [counted] = await whileBusy(
            () => Promise.all([old(), limited()]).then(String),
            async () => [await count(), await eventually("an old connection", count, Boolean)],
        );
        assert.deepEqual(counted, ["", `busy\t${UNLIMITED} 1\n`]);
    });
});

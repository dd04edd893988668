import assert from "node:assert/strict";
import { type ChildProcess, execFile, execSync, spawn } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { Agent as PlainAgent, get } from "node:http";
import { Agent, createServer, request, type Server } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { until } from "../../../lab/wait";
import { drainScript } from "../../../steps/apiDrain/apiDrainScripts";
import { ADMIN } from "../../../steps/connections/connectionScripts";
import { END_SESSIONS, endSessionsFile } from "../../../steps/loadBalancer/endSessions";
import { CHROOT, renderHaproxyConfig } from "../../../steps/loadBalancer/haproxyConfig";
import { testCa } from "../../fakes/testCertificates";
import { configWith } from "../../unit/model/sampleConfig";
import { bashHost } from "../../unit/steps/bashHost";
import { balancerPrograms } from "./balancerPrograms";
import { killAndWait } from "./killAndWait";
import { onLoopback } from "./onLoopback";
import { skipWithoutRoot } from "./startedForEachTest";

/** The sample cluster's network on loopback. */
const NETWORK = "127.90.0.";
const NAMES = ["cp1", "cp2", "cp3"] as const;
const DEADLINE_MS = 30_000;
/** How long to watch for closed sessions: longer than HAProxy takes to close them. */
const OBSERVE_MS = 3500;
/** A health check with this delay passes, but indicates a busy server. */
const SLOW_MS = 300;

/** An interface that drops everything, so that an address routed there is like a host without power. */
const BLACKHOLE = "quorate-nowhere";
const CREATE_BLACKHOLE = `ip link add ${BLACKHOLE} type veth peer name quorate-end && ip link set ${BLACKHOLE} arp off up &&
ip link set quorate-end up && echo 1 > /proc/sys/net/ipv4/conf/${BLACKHOLE}/route_localnet`;

/** An ingress server in its own process. */
const PROXY = `const [, address] = process.argv;
require("node:http").createServer((_, response) => response.end(address)).listen(80, address);`;

describe("HAProxy in front of the API", function () {
    this.timeout(2 * DEADLINE_MS);
    const folder = mkdtempSync(path.join(tmpdir(), "haproxy-"));
    const agents: Agent[] = [];
    /** The servers whose health checks fail. */
    const unready = new Set<string>();
    /** The health check delays of slow servers, in milliseconds. */
    const delays = new Map<string, number>();
    let servers: Server[] = [];
    let haproxy: ChildProcess | undefined;

    before(async function () {
        skipWithoutRoot(this);
        const programs = await balancerPrograms();
        servers = await Promise.all(NAMES.map((name, index) => apiServer(name, `${NETWORK}${21 + index}`)));
        const [program, ...args] = programs.haproxy;
        haproxy = spawn(program, [...args, "-db", "-f", configuration()], { stdio: "ignore" });
    });
    beforeEach(() => untilReady(3));
    afterEach(() => {
        unready.clear();
        delays.clear();
        for (const agent of agents.splice(0)) agent.destroy();
    });
    after(async () => {
        await killAndWait(haproxy);
        for (const server of servers) {
            server.closeAllConnections();
            server.close();
        }
        rmSync(folder, { recursive: true });
    });

    function apiServer(name: string, address: string): Promise<Server> {
        const tls = testCa().issue(address, new Date(Date.now() + 86_400_000));
        const server = createServer({ ...tls, keepAliveTimeout: DEADLINE_MS }, ({ url }, response) => {
            response.statusCode = url === "/readyz" && unready.has(name) ? 500 : 200;
            const timer = setTimeout(() => response.end(name), url === "/readyz" ? delays.get(name) : 0);
            response.once("close", () => clearTimeout(timer));
        });
        return new Promise((resolve, reject) =>
            server.once("error", reject).listen(6443, address, () => resolve(server)),
        );
    }

    function configuration(): string {
        const lua = endSessionsFile(END_SESSIONS);
        const text = onLoopback(renderHaproxyConfig(configWith()), { folder, network: NETWORK });
        for (const [name, content] of [
            [lua.path, lua.content],
            ["/etc/haproxy/haproxy.cfg", text],
            ["/run/haproxy/.keep", ""],
            [`${CHROOT}/.keep`, ""],
        ] as const) {
            mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
            writeFileSync(path.join(folder, name), content);
        }
        chmodSync(folder, 0o755);
        return path.join(folder, "/etc/haproxy/haproxy.cfg");
    }

    /**
     * Sends a request on a keep-alive connection, and returns the server's name and whether the connection was reused.
     */
    function sendRequest(agent: Agent): Promise<{ readonly name: string; readonly kept: boolean }> {
        return new Promise((resolve, reject) => {
            const where = { host: `${NETWORK}10`, port: 6443, rejectUnauthorized: false, agent };
            const outgoing = request(where, (response) => {
                let name = "";
                response
                    .on("data", (part) => (name += part))
                    .on("end", () => resolve({ name, kept: outgoing.reusedSocket }));
            });
            outgoing.on("error", reject).end();
        });
    }

    /** Opens keep-alive connections to all API servers. */
    async function connections(): Promise<readonly Agent[]> {
        const clients = Array.from({ length: 6 }, () => new Agent({ keepAlive: true, maxSockets: 1 }));
        agents.push(...clients);
        const responses = await Promise.all(clients.map(sendRequest));
        assert.deepEqual([...new Set(responses.map(({ name }) => name))].sort(), NAMES);
        return clients;
    }

    /** Waits until `count` servers of a backend pass their checks. */
    async function untilReady(count: number, backend = "k8s-api"): Promise<void> {
        const metric = new RegExp(`^haproxy_backend_active_servers\\{proxy="${backend}"\\} (\\d)`, "m");
        await until({
            what: `${count} servers of ${backend} to pass their checks`,
            deadlineMs: DEADLINE_MS,
            observe: async () => {
                const response = await fetch(`http://${NETWORK}10:8404/metrics`).catch(() => undefined);
                const [, active] = metric.exec((await response?.text()) ?? "") ?? [];
                return Number(active ?? -1);
            },
            satisfied: (active) => active === count,
            describe: (active) => `${active} do`,
        });
    }

    /**
     * Fails cp2, waits until it serves no more requests, and returns the servers whose sessions were closed.
     * @param fail makes cp2 fail
     */
    async function serversClosedAfter(fail: () => void): Promise<string[]> {
        const clients = await connections();
        const before = await Promise.all(clients.map(sendRequest));
        const reconnected = new Set<string>();
        fail();
        await until({
            what: "cp2 to stop serving requests",
            deadlineMs: DEADLINE_MS,
            observe: async () => {
                // The request in flight when a session closes gets no response.
                const responses = await Promise.all(
                    clients.map((agent) => sendRequest(agent).catch(() => ({ name: "", kept: false }))),
                );
                responses.forEach(({ kept }, index) => kept || reconnected.add(before[index]?.name ?? ""));
                return responses.map(({ name }) => name);
            },
            satisfied: (names) => names.every((name) => name === "cp1" || name === "cp3"),
            describe: (names) => names.join(", "),
        });
        return [...reconnected];
    }

    function overload(): void {
        delays.set("cp1", SLOW_MS).set("cp2", DEADLINE_MS).set("cp3", SLOW_MS);
    }

    describe("with a drain by pulumi up", () => {
        const host = bashHost();
        const socket = path.join(folder, "/run/haproxy/admin.sock");
        // Not synchronous: this process serves the health checks.
        const bash = async (script) =>
            (
                await promisify(execFile)("bash", [
                    "--norc",
                    "-c",
                    `PATH=${host().at("/fakes")}:$PATH\n${host().moved(script)}`,
                ])
            ).stdout;
        const admin = (command) => bash(`admin_socket=${socket}\n${ADMIN}\nadmin <<<"${command}"`);
        const set = (name, state) => admin(`set server k8s-api/${name} state ${state}`);
        const state = async () => /^k8s-api,cp1,.*/m.exec(await admin("show stat"))[0].split(",")[17];
        const drain = (seconds) => bash(drainScript(socket, "k8s-api", "cp1", seconds));
        const unitExit = () => bash("flock /run/unit true");

        beforeEach(() => {
            host().write("/run/unit", "");
            host().fake("systemctl", "echo not-found");
            host().fake("systemd-run", `flock ${host().at("/run/unit")} "\${@:4}" &>/dev/null &`);
        });
        afterEach(() => Promise.all(NAMES.map((name) => set(name, "ready"))));

        it("returns the server to rotation after its restart", async () => {
            await drain(120);
            assert.match(await state(), /^DRAIN/);
            unready.add("cp1");
            await unitExit();
            assert.match(await state(), /^DOWN/);
            unready.clear();
            await untilReady(3);
            assert.match(await state(), /^UP/);
        });

        it("returns the server to rotation if no restart follows", async () => {
            await drain(3);
            await unitExit();
            assert.match(await state(), /^UP/);
        });

        it("waits until the unit of an interrupted drain has freed its name", async () => {
            const isLoaded = `(($(grep -c "^systemctl show" ${host().at("/calls")}) < 3))`;
            host().fake("systemctl", `if ${isLoaded}; then echo loaded; else echo not-found; fi`);
            const start = `flock ${host().at("/run/unit")} "\${@:4}" &>/dev/null &`;
            host().fake("systemd-run", `if ${isLoaded}; then echo "Unit was already loaded" >&2; exit 1; fi\n${start}`);
            await drain(3);
            await unitExit();
        });

        it("keeps an operator's drain", async () => {
            await set("cp1", "drain");
            await drain(1);
            await unitExit();
            assert.match(await state(), /^DRAIN/);
        });

        it("does not drain the last server in rotation", async () => {
            await Promise.all([set("cp2", "drain"), set("cp3", "drain")]);
            await assert.rejects(drain(3), { stderr: "no other API server is in rotation\n" });
            assert.match(await state(), /^UP/);
        });
    });

    it("closes the sessions of an API server that is down, and no others", async () => {
        assert.deepEqual(await serversClosedAfter(() => unready.add("cp2")), ["cp2"]);
    });

    it("closes the sessions of an API server whose health checks time out", async () => {
        assert.deepEqual(await serversClosedAfter(() => delays.set("cp2", DEADLINE_MS)), ["cp2"]);
    });

    it("keeps the sessions of an API server that briefly misses its checks while the others are slow, too", async () => {
        const clients = await connections();
        overload();
        await untilReady(2);
        delays.clear();
        await untilReady(3);
        const responses = await Promise.all(clients.map(sendRequest));
        assert.ok(responses.every(({ kept }) => kept));
    });

    it("closes those sessions if the overload lasts", async () => {
        assert.deepEqual(await serversClosedAfter(overload), ["cp2"]);
    });

    it("uses all servers while none passes its checks, and closes no session", async () => {
        const clients = await connections();
        for (const name of NAMES) unready.add(name);
        await untilReady(0);
        for (const end = Date.now() + OBSERVE_MS; Date.now() < end;) {
            const responses = await Promise.all(clients.map(sendRequest));
            assert.ok(responses.every(({ kept }) => kept));
        }
        await connections();
    });

    describe("and ingress servers", () => {
        const addresses = NAMES.map((_, index) => `${NETWORK}${21 + index}`);
        const agent = new PlainAgent({ keepAlive: true });
        let proxies: readonly ChildProcess[] = [];

        /** Sends a request on a keep-alive connection, and returns the address of the ingress server that responded. */
        const requestIngress = (): Promise<string> =>
            new Promise((resolve, reject) => {
                const outgoing = get({ host: `${NETWORK}10`, port: 80, agent }, (response) => {
                    let text = "";
                    response
                        .on("data", (part) => (text += part))
                        .on("end", () =>
                            response.statusCode === 200
                                ? resolve(text)
                                : reject(new Error(`${response.statusCode} ${text}`)),
                        );
                });
                outgoing.on("error", reject);
            });
        /** The responses to several concurrent requests. */
        const responses = () => Promise.all(Array.from({ length: 9 }, requestIngress));

        before(async () => {
            execSync(CREATE_BLACKHOLE, { shell: "/bin/bash" });
            proxies = addresses.map((address) => spawn(process.execPath, ["-e", PROXY, address], { stdio: "ignore" }));
            await untilReady(addresses.length, "ingress-http");
            assert.deepEqual([...new Set(await responses())].sort(), addresses);
        });
        after(async () => {
            agent.destroy();
            execSync(`ip link del ${BLACKHOLE}`);
            for (const proxy of proxies) await killAndWait(proxy);
        });

        it("retries requests on other servers if a server's host is unreachable", async () => {
            execSync(`ip route add ${addresses[1]} dev ${BLACKHOLE} table local`);
            const names = await responses();
            assert.deepEqual([...new Set(names)].sort(), [addresses[0], addresses[2]]);
        });
    });
});

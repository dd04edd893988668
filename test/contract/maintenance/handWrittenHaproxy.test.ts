import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { until } from "../../../lab/wait";
import { runningHaproxy } from "../../../maintenance/adapters/loadBalancers/haproxy/haproxySetup";
import { execOk, type Remote } from "../../../maintenance/adapters/ssh/remote";
import { availabilityGaps } from "../../../maintenance/adapters/loadBalancers/gaps/availabilityGaps";
import { systemClock } from "../../../maintenance/base/clock";
import { restoreIngress } from "../../../maintenance/phases/traffic/restoreTraffic";
import { RebootingHost } from "../../unit/maintenance/phases/rebootingHost";
import { gapsText } from "../../../maintenance/report/gapsText";
import { balancerInventory } from "../../../model/clusterFileBalancers";
import { hostLayoutSchema } from "../../../model/hostLayout";
import type { ClusterInventory, InventoryHandWritten } from "../../../model/inventory";
import { closeConnectionsScript } from "../../../steps/handWritten/handWrittenScripts";
import { discoverReadableBalancers } from "../../fakes/discoveredFile";
import { applyEdit, printedGaps } from "../../fakes/printedGaps";
import { sampleInventory } from "../../fakes/sampleCluster";
import { type BalancerPrograms, balancerPrograms } from "../steps/balancerPrograms";
import { skipWithoutRoot } from "../steps/startedForEachTest";
import { openBalancerControl } from "../../fakes/endpoint";

const NETWORK = "127.90.45.";
const VIP = `${NETWORK}10`;
const [ENDPOINT_PORT, API_PORT, WEB_PORT, NODE_PORT] = [18451, 18452, 80, 18453];
const TOOLS = "bash awk cat chmod cut date grep sed sleep ss timeout tr wc readlink".split(" ");

const STOCK = `global
    maxconn 500

defaults
    mode http
    retries 1
    timeout connect 5s
    timeout client 35s
    timeout server 35s

frontend Kube_API
    bind ${VIP}:${ENDPOINT_PORT}
    mode tcp
    default_backend kube_api.servers

backend kube_api.servers   # the control planes
	mode tcp
	option httpchk
	http-check connect ssl
	http-check send meth GET uri /healthz
	http-check expect status 200
	balance roundrobin
	server Master_A ${NETWORK}21:${API_PORT} check verify none
	server Master_B ${NETWORK}22:${API_PORT} check verify none

listen web
    bind ${VIP}:${WEB_PORT}
    server one ${NETWORK}31:${NODE_PORT} check
    server elsewhere ${NETWORK}99:${NODE_PORT}  weight 0

listen stats
    bind ${VIP}:18454
    stats enable
    stats auth admin:hunter2
`;

const KEEPALIVED = [
    "supervisor\tunit keepalived",
    "nft\tyes",
    "file\t/etc/keepalived/keepalived.conf",
    `line\tvrrp_instance api { nopreempt`,
    `line\tvirtual_ipaddress { ${VIP} } }`,
].join("\n");

const host = (name: string, role: string, last: number) => ({
    ...sampleInventory().hosts[0]!,
    name,
    role,
    address: `${NETWORK}${last}`,
    layout: hostLayoutSchema.parse({ apiPort: API_PORT }),
});
const HOSTS = [
    host("lb1", "load-balancer", 11),
    host("cp1", "control-plane", 21),
    host("cp2", "control-plane", 22),
    host("w1", "worker", 31),
] as ClusterInventory["hosts"];

describe("a hand-written HAProxy", function () {
    this.timeout(180_000);
    let programs: BalancerPrograms;
    let directory: string;
    let master: ChildProcess;
    let servers: http.Server[];
    let unready: string[];
    let outputs: string[];
    let inventory: ClusterInventory;
    const file = (name: string) => path.join(directory, name);

    /**
     * A fake SSH port on which only lb1 runs commands. Its shell has no socat, and cannot see this machine's keepalived
     * or control plane.
     */
    const remote: Remote = {
        close() {},
        exec({ name }, command, { stdin = "" } = {}) {
            if (name !== "lb1") return Promise.resolve({ code: 0, stdout: "", stderr: "" });
            if (command.startsWith("# quorate: show-keepalived"))
                return Promise.resolve({ code: 0, stdout: KEEPALIVED, stderr: "" });
            return new Promise((resolve) => {
                const env = { PATH: file("bin") };
                const child = execFile("/bin/bash", ["--norc", "-c", command], { env }, (error, stdout, stderr) => {
                    outputs.push(stdout);
                    resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
                });
                child.stdin!.on("error", () => undefined).end(stdin);
            });
        },
    };

    const install = (name: string) =>
        symlinkSync(["/usr/bin", "/bin"].map((bin) => path.join(bin, name)).find(existsSync)!, file(`bin/${name}`));
    const eventually = <T>(what: string, observe: () => Promise<T>, satisfied: (seen: T) => boolean) =>
        until({ what, deadlineMs: 60_000, observe, satisfied, describe: (seen) => JSON.stringify(seen) });
    const states = async () => {
        const [view] = await openBalancerControl(remote, inventory).observe();
        return view!.servers.map(({ host, administrative, up }) => `${host} ${administrative} ${up ? "up" : "down"}`);
    };

    async function start(): Promise<void> {
        master = spawn(file("haproxy"), ["-W", "-db", "-f", file("haproxy.cfg")], { stdio: "ignore" });
        const discover = () =>
            discoverReadableBalancers(remote, HOSTS, HOSTS.slice(1, 3), { address: VIP, port: ENDPOINT_PORT });
        const found = await eventually("HAProxy to listen", discover, ({ haproxy }) => haproxy.length > 0);
        // No systemd runs them here.
        const haproxy = found.haproxy.map((each) => ({ ...each, keepalived: { advertIntervalMs: 1000 } }));
        const { loadBalancers, endpoint } = balancerInventory({ haproxy }, HOSTS);
        inventory ??= {
            ...sampleInventory(),
            installer: "kubeadm",
            hosts: HOSTS,
            loadBalancers,
            endpoint: { ...endpoint, address: VIP, port: ENDPOINT_PORT },
        };
    }

    async function stop(): Promise<void> {
        if (master.exitCode === null && master.kill("SIGTERM")) await once(master, "exit");
    }

    /** Adds the printed lines and restarts HAProxy. The inventory stays as it was discovered before. */
    async function closeGaps(): Promise<void> {
        const text = gapsText(await availabilityGaps(remote, inventory));
        const local = text.replace(/stats socket \S+/, `stats socket ${file("admin.sock")}`);
        for (const edit of printedGaps(local).flatMap(({ edits }) => edits)) {
            assert.equal(edit.file, file("haproxy.cfg"));
            writeFileSync(edit.file, applyEdit(readFileSync(edit.file, "utf8"), edit));
        }
        await stop();
        await start();
        await eventually("the admin socket", states, (seen) => seen.length > 0);
    }

    /** Clients that alternate GETs and POSTs, each on a keep-alive connection, and retry nothing. */
    async function underLoad(client: typeof http | typeof https, port: number, work: () => Promise<void>) {
        const seen = { failures: [] as string[], last: [] as string[] };
        const options = { host: VIP, port, localAddress: `${NETWORK}1`, rejectUnauthorized: false };
        const agents = [0, 1].map(() => new client.Agent({ keepAlive: true }));
        const send = (agent: http.Agent, index: number, method: string) =>
            new Promise<void>((resolve) => {
                const request = client.request({ ...options, agent, method }, (response) => {
                    if (response.statusCode !== 200) seen.failures.push(`status ${response.statusCode}`);
                    seen.last[index] = String(response.headers["x-server"]);
                    response.resume().on("end", resolve);
                });
                request.on("error", (error) => resolve(void seen.failures.push(error.message))).end();
            });
        const round = (method: string) => Promise.all(agents.map((agent, index) => send(agent, index, method)));
        await round("GET");
        const first = [...seen.last];
        let isDone = false;
        const working = work().finally(() => (isDone = true));
        // The pause is the clients' request rate.
        for (let count = 0; !isDone; count++) await Promise.all([round(count % 2 ? "GET" : "POST"), pause(1500)]);
        await working;
        await round("POST");
        agents.forEach((agent) => agent.destroy());
        return { ...seen, first };
    }

    before(async function () {
        skipWithoutRoot(this);
        programs = await balancerPrograms();
    });
    beforeEach(async () => {
        directory = mkdtempSync(path.join(tmpdir(), "hand-written-"));
        [unready, outputs, inventory] = [[], [], undefined!];
        mkdirSync(file("bin"));
        [...TOOLS, "perl"].forEach(install);
        const [loader, ...words] = programs.haproxy;
        writeFileSync(file("haproxy"), `#!/bin/sh\nexec ${loader} --argv0 "$0" ${words.join(" ")} "$@"\n`, {
            mode: 0o755,
        });
        symlinkSync(file("haproxy"), file("bin/haproxy"));
        writeFileSync(file("haproxy.cfg"), STOCK);
        const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=api -keyout - -out -";
        const { stdout: pem } = await promisify(execFile)("openssl", request.split(" "));
        servers = HOSTS.slice(1).map(({ name, role, address }) => {
            const respond: http.RequestListener = (request, response) => {
                response.statusCode = request.url === "/readyz" && unready.includes(name) ? 500 : 200;
                request.resume().on("end", () => response.setHeader("x-server", name).end());
            };
            const options = { keepAliveTimeout: 60_000, key: pem, cert: pem };
            return role === "worker"
                ? http.createServer(options, respond).listen(NODE_PORT, address)
                : https.createServer(options, respond).listen(API_PORT, address);
        });
        await Promise.all(servers.map((server) => once(server, "listening")));
        await start();
    });
    afterEach(async () => {
        await stop();
        servers.forEach((server) => server.close().closeAllConnections());
        rmSync(directory, { recursive: true });
    });

    it("is discovered without an admin socket, by its servers' addresses, and shows no password", () => {
        const [{ backends, bindsVirtualIp }] = inventory.loadBalancers as [InventoryHandWritten];
        assert.deepEqual(
            backends.map(({ name, purpose, protocol, servers }) => [
                name,
                purpose,
                protocol,
                servers.map((s) => s.name),
            ]),
            [
                ["kube_api.servers", "api", "tcp", ["cp1", "cp2"]],
                ["web", "ingress", "http", ["w1"]],
            ],
        );
        assert.equal(bindsVirtualIp, true);
        assert.doesNotMatch(outputs.join(""), /hunter2/);
    });

    it("does not block a run without an admin socket, but does while HAProxy is down", async () => {
        const control = openBalancerControl(remote, inventory);
        await control.setApi("cp1", "drain");
        assert.equal(await control.endApiConnections("cp1"), 0);
        assert.deepEqual(await control.observe(), [{ balancer: "lb1", unreachable: undefined, servers: [] }]);
        assert.deepEqual(await control.unserved("lb1"), []);
        await stop();
        assert.match((await control.observe())[0]!.unreachable, /no HAProxy listens on port 18451/);
    });

    it("has no gap left after the printed lines are added, and then notices a shutdown", async () => {
        const ids = async () => (await availabilityGaps(remote, inventory)).map(({ id }) => id);
        assert.deepEqual(await ids(), ["admin-socket", "readyz-check", "slow-check", "idle-close"]);
        await closeGaps();
        assert.deepEqual(await ids(), []);
        unready.push("cp1");
        await eventually("cp1 alone to be down", states, (seen) => /^cp1 ready down,cp2 ready up/.test(seen.join()));
    });

    it("gets no suggested lines for a health check that an API server fails, or that cannot be tested", async () => {
        const gap = async () => (await availabilityGaps(remote, inventory)).find(({ id }) => id === "readyz-check")!;
        unready.push("cp2");
        assert.deepEqual((await gap()).edits, []);
        assert.match((await gap()).next, /Master_B failed: .*code: 500/);
        unready.pop();
        rmSync(file("bin/timeout"));
        assert.deepEqual((await gap()).edits, []);
        assert.match((await gap()).next, /cannot try/);
    });

    it("is drained through Perl or Python, and advises installing socat if the host has neither", async () => {
        await closeGaps();
        await openBalancerControl(remote, inventory).setApi("cp2", "drain");
        rmSync(file("bin/perl"));
        assert.deepEqual(
            (await availabilityGaps(remote, inventory)).map(({ install }) => install),
            ["socat"],
        );
        install("python3");
        await openBalancerControl(remote, inventory).setIngress("w1", "maint");
        assert.match((await states()).join(), /^cp1 ready \w+,cp2 drain \w+,w1 maint down$/);
    });

    it("enables the server of a node without an ingress pod only once it is down", async () => {
        await closeGaps();
        const balancers = openBalancerControl(remote, inventory);
        await balancers.setIngress("w1", "maint");
        servers.at(-1)!.close();
        const host = new RebootingHost("w1");
        const services = { movableIngress: async () => [{ backend: "web", pods: [{ node: "w2", ready: true }] }] };
        await restoreIngress.run({ ...host.scope, ports: { balancers, services, clock: systemClock } });
        assert.deepEqual([(await states()).at(-1), host.warnings], ["w1 ready down", []]);
        servers.at(-1)!.listen(NODE_PORT, `${NETWORK}31`);
        await eventually("a pod that arrives to be used", states, (seen) => seen.includes("w1 ready up"));
    });

    it("moves keep-alive clients off a drained API server without a failed request", async () => {
        await closeGaps();
        const control = openBalancerControl(remote, inventory);
        const { failures, first, last } = await underLoad(https, ENDPOINT_PORT, async () => {
            await control.setApi("cp1", "drain");
            assert.equal(await control.endApiConnections("cp1"), 0);
        });
        assert.deepEqual([failures, first.sort(), last], [[], ["cp1", "cp2"], ["cp2", "cp2"]]);
    });

    it("closes no session of an ingress port in http mode, where each is a request", async () => {
        await closeGaps();
        const scripts = [];
        const watched = { ...remote, exec: (...call) => (scripts.push(call[1]), remote.exec(...call)) };
        await openBalancerControl(watched, inventory).endIngressConnections("w1");
        assert.match(scripts.at(-1), /^sessions=\(\)$/m);
    });

    it("closes HTTP connections with a response after the VIP has moved", async () => {
        await closeGaps();
        const [lb1] = HOSTS;
        const haproxy = await runningHaproxy(remote, lb1!, inventory.loadBalancers[0] as InventoryHandWritten);
        assert.equal(haproxy.master, master.pid);
        const script = closeConnectionsScript(
            { ...haproxy, address: VIP, apiPorts: [], tcpPorts: [], httpPorts: [WEB_PORT] },
            15,
            30,
        );
        const agent = new http.Agent({ keepAlive: true });
        const post = async () => {
            const request = http.request({ host: VIP, localAddress: `${NETWORK}1`, agent, method: "POST" }).end();
            const [response] = (await once(request, "response")) as [http.IncomingMessage];
            await once(response.resume(), "end");
            return `${response.statusCode} ${response.headers.connection}`;
        };
        await post();
        const closing = execOk(remote, lb1!, script);
        await eventually("a response that closes the connection", post, (seen) => seen === "200 close");
        assert.equal(await closing, "0\n");
    });
});

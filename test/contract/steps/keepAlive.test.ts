import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, createServer, type Server } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { until } from "../../../lab/wait";
import { NaiveClient } from "../../../maintenance/probe/naiveClient";
import { unwatched } from "../../../maintenance/probe/stallWatch";
import { ADMIN, endServerConnectionsScript } from "../../../steps/connections/connectionScripts";
import { END_SESSIONS, endSessionsFile } from "../../../steps/loadBalancer/endSessions";
import { ADMIN_SOCKET, CHROOT, RELOAD_DEFERRED, renderHaproxyConfig } from "../../../steps/loadBalancer/haproxyConfig";
import { RELOAD_HAPROXY } from "../../../steps/loadBalancer/reloadHaproxy";
import { RETRY } from "../../../steps/maintenanceScript";
import { endConnectionsScript } from "../../../steps/virtualAddress/addressScripts";
import { configWith } from "../../unit/model/sampleConfig";
import { type BalancerPrograms, balancerPrograms } from "./balancerPrograms";
import { onLoopback } from "./onLoopback";
import { skipWithoutRoot } from "./startedForEachTest";

const NETWORK = "127.90.14.";
const VIP = `${NETWORK}10`;
const CONFIG = "/etc/haproxy/haproxy.cfg";
const MASTER_SOCKET = "/run/haproxy/master.sock";
const POST = { secure: false, host: VIP, port: 80, path: "/", headers: {}, method: "POST", body: "order" } as const;

describe("POSTs on keep-alive connections through HAProxy", function () {
    this.timeout(120_000);
    const current = renderHaproxyConfig(configWith());
    const released = current.replace("    option idle-close-on-response\n", "");
    let master: ChildProcess | undefined;
    let programs: BalancerPrograms;
    let folder: string;
    let servers: Server[] = [];
    let clients: NaiveClient[];
    let received: number;

    before(async function () {
        skipWithoutRoot(this);
        programs = await balancerPrograms();
    });
    beforeEach(async () => {
        folder = mkdtempSync(path.join(tmpdir(), "keep-alive-"));
        write(END_SESSIONS, endSessionsFile(END_SESSIONS).content);
        for (const directory of [CHROOT, path.dirname(ADMIN_SOCKET)]) write(`${directory}/.keep`, "");
        received = 0;
        servers = [21, 22, 23].map((host) =>
            createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
                if (request.method === "POST") received++;
                if (request.url === "/reset") return void request.socket.destroy();
                response.statusCode = request.url === "/502" ? 502 : 200;
                request.resume().on("end", () => response.end(String(host)));
            }).listen(80, `${NETWORK}${host}`),
        );
        await Promise.all(servers.map((server) => once(server, "listening")));
        // Their clock is frozen, so that they keep their connections on a slow machine, too.
        const start = unwatched();
        const clock = () => ({ ...unwatched(), at: start.at });
        clients = Array.from({ length: 6 }, () => new NaiveClient(() => new Agent({ keepAlive: true }), clock));
    });
    afterEach(async () => {
        // The master exits after its workers.
        if (master?.kill("SIGTERM")) await once(master, "exit");
        master = undefined;
        servers.forEach(stop);
        rmSync(folder, { recursive: true });
    });

    const local = (content: string) => onLoopback(content, { folder, network: NETWORK });
    const admin = (command: string, socket = ADMIN_SOCKET) =>
        text(connect(local(socket)).end(`${command}\n`)).catch(() => "");
    const stop = (server: Server) => server.close().closeAllConnections();
    const post = () => Promise.all(clients.map((client) => client.send(POST, 30_000)));
    const outcomes = async () => [
        ...new Set(
            (await post()).map(({ error, status, headers }) => error ?? `${status} ${headers.connection ?? "open"}`),
        ),
    ];

    function write(name: string, content: string): void {
        mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
        writeFileSync(path.join(folder, name), content, { mode: 0o755 });
    }

    /** Runs a host script with the real socat, and the fakes in /bin. */
    function run(script: string) {
        write("/bin/socat", `#!/bin/sh\nexec ${programs.socat.join(" ")} "$@"\n`);
        const env = { PATH: `${folder}/bin:${process.env.PATH}` };
        return promisify(execFile)("bash", ["--norc", "-c", local(script)], { env });
    }

    async function untilShown(command: string, expected: RegExp, socket?: string): Promise<void> {
        const observe = () => admin(command, socket);
        const satisfied = (shown: string) => expected.test(shown);
        await until({ what: `HAProxy to show ${expected}`, deadlineMs: 30_000, observe, satisfied, describe: String });
    }

    /** Starts or reloads HAProxy in master-worker mode, as its systemd unit does. @returns the PID of the new worker */
    async function load(config: string): Promise<string> {
        const worker = async () => /^Pid: (\d+)$/m.exec(await admin("show info"))?.[1] ?? "";
        const previous = await worker();
        write(CONFIG, local(config));
        if (master === undefined) {
            const [loader, ...words] = programs.haproxy;
            write(
                "/bin/haproxy",
                `#!/bin/sh\nexec ${loader} --argv0 "$0" ${words.join(" ")} "$@" 2>>${folder}/journal\n`,
            );
            const options = ["-W", "-db", "-f", local(CONFIG), "-S", local(MASTER_SOCKET)];
            master = spawn(`${folder}/bin/haproxy`, options, { stdio: "ignore" });
        } else master.kill("SIGUSR2");
        await untilShown("show info", new RegExp(`^Pid: (?!${previous}$)`, "m"));
        await untilShown("show proc", /# workers/, MASTER_SOCKET);
        return worker();
    }

    const untilOldWorkersExit = () => untilShown("show proc", /# workers(?![^]*# old workers)/, MASTER_SOCKET);

    it("survive a reload, and move off the previous process after one more response", async () => {
        await load(current);
        assert.deepEqual(await outcomes(), ["200 open"]);
        await load(current);
        while ((await admin("show proc", MASTER_SOCKET)).includes("# old workers")) {
            for (const outcome of await outcomes()) assert.match(outcome, /^200/);
        }
        assert.deepEqual(await outcomes(), ["200 open"]);
    });

    it("keep the previous process only until their idle timeout", async () => {
        await load(current.replace("http-request 10s", "http-request 2s"));
        assert.deepEqual(await outcomes(), ["200 open"]);
        await load(current);
        await untilOldWorkersExit();
    });

    it("survive reloads while they are in flight, and arrive once", async () => {
        await load(current);
        let [reloading, sent] = [true, 0];
        const reloads = (async () => {
            for (let count = 0; count < 5; count++) await load(current);
        })().finally(() => (reloading = false));
        const failures = [];
        for (; reloading; sent += clients.length)
            failures.push(...(await post()).filter(({ status }) => status !== 200));
        await reloads;
        assert.deepEqual([failures.map(({ detail }) => detail), received], [[], sent]);
    });

    it("fail at a reload without idle-close-on-response, which the prober's client sees", async () => {
        await load(released);
        await post();
        await load(current);
        await untilOldWorkersExit();
        assert.deepEqual(await outcomes(), ["reset"]);
    });

    it("survive the VIP leaving a process whose reload pulumi up has deferred", async () => {
        write(RELOAD_DEFERRED, `${await load(released)}\n`);
        write(CONFIG, local(current));
        write("/bin/systemctl", `#!/bin/sh\necho "$*" >>${folder}/calls\n`);
        write("/calls", "");
        await post();
        const moving = { address: VIP, apiPort: 6443, adminSocket: ADMIN_SOCKET, ingressPorts: [80] };
        const script = run(endConnectionsScript(moving, 3, 5));
        await untilShown("show stat -1 1 -1", /^status,FRONTEND(?![^]*^ingress-http,.*,OPEN,)/m);
        assert.deepEqual(await outcomes(), ["200 close"]);
        const observe = async () => readFileSync(`${folder}/calls`, "utf8");
        await until({ what: "the reload", deadlineMs: 30_000, observe, satisfied: Boolean, describe: String });
        // Clients on the host itself still connect here, and wait for the reload.
        const waiting = new NaiveClient(() => new Agent(), unwatched).send(POST, 30_000);
        await load(current);
        assert.equal((await waiting).status, 200);
        assert.deepEqual([(await script).stdout, await observe()], ["0\n", "reload haproxy\n"]);
    });

    it("do not reach a server in maint after reload_haproxy, unless it has a new address", async () => {
        await load(current);
        write("/bin/systemctl", `#!/bin/sh\nkill -USR2 ${master!.pid}\n`);
        await admin("set server ingress-http/cp1 state maint; set server ingress-http/cp2 state maint");
        write(CONFIG, local(current).replaceAll(`${NETWORK}22:80`, `${NETWORK}24:80`));
        await run(
            `set -euo pipefail; admin_socket=${ADMIN_SOCKET}\n${RETRY}${ADMIN}${RELOAD_HAPROXY}reload_haproxy haproxy`,
        );
        assert.deepEqual((await admin("show stat")).match(/(?<=^ingress-http,)cp\d(?=,.*,MAINT,)/gm), ["cp1"]);
    });

    it("are served by the old process after a reload that reload_haproxy reports as failed", async () => {
        const before = await load(current);
        write("/bin/systemctl", `#!/bin/sh\nkill -USR2 ${master!.pid}\n`);
        write(
            "/bin/journalctl",
            `#!/bin/sh\ntimeout 9 sh -c 'until grep -q "cannot bind" ${folder}/journal; do sleep 0.1; done'\ncat ${folder}/journal\n`,
        );
        const reload = (functions: string) =>
            run(`admin_socket=${ADMIN_SOCKET}\n${RETRY}${ADMIN}${functions}reload_haproxy haproxy && serving_process`);
        write(CONFIG, local(`${current}\nfrontend taken\n    bind ${NETWORK}21:80\n`));
        const failed = await reload(RELOAD_HAPROXY.replace("retry 30", "retry 3")).catch(({ stderr }) => stderr);
        assert.match(failed, /^HAProxy did not load its new configuration .*cannot bind socket/);
        await untilShown("show proc", /failed: 1/, MASTER_SOCKET);
        assert.deepEqual(await outcomes(), ["200 open"]);
        write(CONFIG, local(current));
        assert.match((await reload(RELOAD_HAPROXY)).stdout, new RegExp(`^(?!${before}\n)\\d+\n$`));
    });

    it("leave an ingress server that is out of rotation, despite idle connections to it", async () => {
        await load(current);
        assert.ok((await post()).some(({ body }) => body === "21"));
        await admin("set server ingress-http/cp1 state maint");
        assert.ok((await post()).every(({ body, reused }) => reused && /^2[23]$/.test(body)));
        stop(servers[0]!);
        assert.deepEqual(await outcomes(), ["200 open"]);
    });

    it("are never sent twice", async () => {
        await load(current);
        for (const path of ["/502", "/reset"]) {
            assert.notEqual((await clients[0]!.send({ ...POST, path }, 30_000)).status, 200);
        }
        assert.equal(received, 2);
    });

    describe("to the API, after reloads", () => {
        const config = current.replaceAll(" check-ssl verify none", "").replace(/(server cp\d \S+):6443/g, "$1:80");
        const send = (client: NaiveClient) => client.send({ ...POST, port: 6443 }, 30_000);
        const open = async () => (await run(`ss -Htn state established src ${VIP}:6443 | wc -l`)).stdout;

        for (const program of ["socat", "perl", "python3"])
            it(`are closed in every worker process through ${program}, for one server and no other`, async () => {
                for (const group of [clients.slice(0, 3), clients.slice(3)]) {
                    await load(config);
                    for (const client of group) await send(client);
                }
                await load(config);
                const only = `type() { [ "$2" = ${program} ]; }\n`;
                const route = { backend: "k8s-api", server: "cp2", ports: [6443] };
                const { stdout } = await run(only + endServerConnectionsScript(ADMIN_SOCKET, [route], 15));
                assert.deepEqual([stdout, await open()], ["0\n", "4\n"]);
                const answers = await Promise.all(clients.map(send));
                const kept = answers.filter(({ status, reused }) => status === 200 && reused).map(({ body }) => body);
                assert.deepEqual(kept.sort(), ["21", "21", "23", "23"]);
            });
    });
});

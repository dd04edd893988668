import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import type { RequestListener } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { renderEtcdWatchdog } from "../../../steps/etcd/watchdogScript";
import { testCa, type TestCa } from "../../fakes/testCertificates";
import { configWith } from "../model/sampleConfig";
import { bashHost } from "./bashHost";

const [program] = renderEtcdWatchdog(configWith()).files!;
const PKI = "/etc/kubernetes/pki";
const TOMORROW = new Date(Date.now() + 86_400_000);

const ready: RequestListener = (_, response) => void response.end("ok\n");
const hung: RequestListener = () => undefined;

describe("the etcd watchdog's probe", () => {
    const host = bashHost();
    let ca: TestCa;
    let own: ReturnType<TestCa["issue"]>;
    let servers: Server[];
    let handshakes: number;

    before(() => {
        ca = testCa();
        own = ca.issue("127.0.0.1", TOMORROW);
    });
    beforeEach(() => {
        [servers, handshakes] = [[], 0];
        host().write(`${PKI}/etcd/ca.crt`, ca.pem);
        host().write(`${PKI}/apiserver-etcd-client.crt`, own.cert);
        host().write(`${PKI}/apiserver-etcd-client.key`, own.key);
    });
    afterEach(() => servers.forEach((server) => server.close().closeAllConnections()));

    /** Responds to each request with the next listener, and then with the last one. Returns its address. */
    async function member(listeners: RequestListener[], identity = own): Promise<string> {
        const options = { ...identity, ca: ca.pem, requestCert: true, keepAliveTimeout: 60_000 };
        const server = createServer(options, (...exchange) =>
            (listeners.length > 1 ? listeners.shift()! : listeners[0])(...exchange),
        );
        servers.push(server.on("secureConnection", () => handshakes++).listen(0, "127.0.0.1"));
        await once(server, "listening");
        return `127.0.0.1:${(server.address() as AddressInfo).port}`;
    }

    /** Runs bash after the watchdog's functions. `show MEMBER...` probes, and prints the results. */
    async function run(seconds: number, commands: string): Promise<string[]> {
        const functions = program.content.slice(0, program.content.search(/^ejected=/m));
        const text = `${functions}
            show() { local member shown=(); probe "$@"; for member; do shown+=("\${results[$member]}"); done; echo "\${shown[*]}"; }
            ${commands}
            for member in "\${!clients[@]}"; do disconnect "$member"; done`;
        const args = ["--norc", "-c", host().moved(text), "watchdog", String(seconds)];
        const { stdout, stderr } = await promisify(execFile)("bash", args);
        assert.equal(stderr, "");
        return stdout.trimEnd().split("\n");
    }

    it("opens one connection to each healthy member, and no more", async () => {
        const members = `${await member([ready])} ${await member([ready])}`;
        assert.deepEqual(await run(20, `for _ in 1 2 3; do show ${members}; done`), Array(3).fill("prompt prompt"));
        assert.equal(handshakes, 2);
    });

    it("distinguishes slow from hung members concurrently, and reconnects after a timeout", async () => {
        const respondLate: RequestListener = (...exchange) => void setTimeout(ready, 1150, ...exchange);
        const members = `${await member([ready, hung, ready])} ${await member([ready, respondLate, ready])} ${await member([ready])}`;
        const shown = await run(20, `show ${members}; seconds=2; show ${members}; seconds=20; show ${members}`);
        assert.deepEqual(shown.slice(1), ["timeout slow prompt", "prompt prompt prompt"]);
        assert.equal(handshakes, 4);
    });

    it("counts an unready, a refusing and an untrusted member as errors", async () => {
        const unready = await member([(_, response) => void response.writeHead(503).end("[-]linearizable_read")]);
        const foreign = await member([ready], testCa().issue("127.0.0.1", TOMORROW));
        const misnamed = await member([ready], ca.issue("127.0.0.2", TOMORROW));
        const refusing = await member([ready]);
        await once(servers.pop()!.close(), "close");
        assert.deepEqual(await run(20, `show ${unready} ${foreign} ${misnamed} ${refusing}`), [
            "error error error error",
        ]);
    });

    it("reconnects immediately to a member that has closed the connection, and leaks no file descriptor", async () => {
        const closing = await member([(request, response) => void response.end("ok\n", () => request.socket.end())]);
        const round = `show ${closing}; cat <&"\${responses[${closing}]}"; open=(/proc/$$/fd/*); echo \${#open[@]}`;
        const shown = await run(20, `for _ in 1 2 3; do ${round}; done`);
        assert.deepEqual(shown, Array(3).fill(["prompt", shown[1]]).flat());
    });

    it("reconnects after a response without a length", async () => {
        const chunked = await member([(_, response) => void response.writeHead(200).end("ok\n")]);
        assert.deepEqual(await run(20, `show ${chunked}; show ${chunked}`), ["prompt", "prompt"]);
    });

    it("drops its connection to a member that it ejects, or that the manifest no longer lists", async () => {
        const [ejected, removed] = [await member([ready]), await member([ready])];
        for (const name of ["nft", "ss"]) host().fake(name, name === "nft" ? "cat >/dev/null" : "");
        host().write("/run/quorate-etcd-watchdog/ejected", "");
        const connected = 'echo "to ${!clients[*]}."';
        const commands = `probe ${ejected} ${removed}; eject ${ejected}; ${connected}; check; ${connected}`;
        assert.deepEqual(await run(20, `PATH=${host().at("/fakes")}:$PATH; ${commands}`), [`to ${removed}.`, "to ."]);
    });
});

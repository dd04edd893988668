import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { until } from "../../../lab/wait";
import { openSystemSsh } from "../../../maintenance/adapters/openssh/systemSsh";
import type { PoolOptions } from "../../../maintenance/adapters/ssh/pooledRemote";
import type { Remote, RemoteHost } from "../../../maintenance/adapters/ssh/remote";
import { withLockCheck } from "../../../maintenance/base/lockGuard";
import { openRemote } from "../../../maintenance/cli/openRemote";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { fakeIo } from "../../fakes/fakeIo";
import { missingForLab } from "../../runner/steps";
import { TYPESCRIPT } from "../../runner/typescript";
import { droppingProxy } from "../steps/droppingProxy";
import { freePort } from "../steps/freePort";
import { LoginServer, SUDO_PASSWORD } from "./loginServer";

const PATIENT = Duration.seconds(100);
const environment = { PATH: process.env["PATH"] };
const HOLDER = [...TYPESCRIPT, require.resolve("./sshHolder")];

const hostAt = (address: string, ssh: RemoteHost["ssh"] = {}, name = address): RemoteHost => ({ name, address, ssh });

function eventually(what: string, holds: () => boolean): Promise<boolean> {
    return until({ what, deadlineMs: PATIENT.milliseconds, observe: holds, satisfied: Boolean, describe: String });
}

describe("SSH to a real sshd", function () {
    this.timeout(4 * PATIENT.milliseconds);
    let server: LoginServer;
    let jump: LoginServer;
    let configFile: string;
    const opened: Remote[] = [];

    before(async function () {
        if (missingForLab() !== undefined) return this.skip();
        [server, jump] = [await LoginServer.start(), await LoginServer.start()];
        server.sign("certified", "-n", "deploy");
        const known = [`@cert-authority target ${server.read("ca.pub")}`, `jump ${jump.read("host.pub")}`];
        writeFileSync(server.file("known_hosts"), `${known.join("\n")}\n`);
        configFile = server.file("ssh_config");
        const dead = await freePort();
        writeFileSync(
            configFile,
            `Host jump dead-jump
                HostKeyAlias jump
                IdentityFile ${jump.file("client")}
            Host jump
                Port ${jump.port}
            Host dead dead-*
                Port ${dead}
            Host certified
                IdentityFile ${server.file("certified")}
            Host certified dead-behind-jump
                ProxyJump jump
            Host behind-dead-jump
                ProxyJump dead-jump
            Host unknown
                HostKeyAlias unknown
            Host changed
                HostKeyAlias jump
            Host lax
                StrictHostKeyChecking no
                ProxyJump dead-jump
            Host * !certified !keyless
                IdentityFile ${server.file("client")}
            Host keyless
                IdentityFile none
            Host *
                HostName 127.0.0.1
                Port ${server.port}
                User deploy
                HostKeyAlias target
                UserKnownHostsFile ${server.file("known_hosts")}
                GlobalKnownHostsFile /dev/null
                IdentityAgent none
            Host target
                RequestTTY force
                RemoteCommand false
                ControlPersist yes\n`,
        );
    });
    afterEach(() => opened.splice(0).forEach((remote) => remote.close()));
    after(() => Promise.all([server?.stop(), jump?.stop()]));

    function open(options: PoolOptions = {}) {
        const remote = openSystemSsh({ environment, configFile, minTimeout: PATIENT, ...options });
        opened.push(remote);
        return remote;
    }
    const pinnedHost = (change: RemoteHost["ssh"] = {}, name = "pinned") =>
        hostAt("127.0.0.1", { user: "deploy", port: server.port, hostKey: server.read("host.pub"), ...change }, name);
    const count = (log: string, part: string) => log.split(part).length - 1;

    describe("with the system's client", () => {
        it("logs in with certificates through a jump host, once for all commands", async () => {
            const remote = open();
            const command = "id -un; cat; echo error >&2; exit 255";
            const inputs = Array.from({ length: 12 }, (_, index) => `~.\n${index}`.repeat(20_000));
            const results = await Promise.all(
                inputs.map((stdin) => remote.exec(hostAt("certified"), command, { stdin })),
            );
            assert.deepEqual(
                results,
                inputs.map((stdin) => ({ code: 255, stdout: `root\n${stdin}`, stderr: "error\n" })),
            );
            assert.equal(server.read("log").match(/Accepted publickey for deploy .*-CERT/g)?.length, 1);
            assert.equal(count(jump.read("log"), "Accepted publickey"), 1);
        });

        it("ignores settings for interactive logins, and needs no sudo as root", async () => {
            const { stdout } = await open().exec(
                hostAt("target", { user: "root" }),
                "[ -t 0 ] || cat /proc/$PPID/comm",
            );
            assert.match(stdout, /^sshd/);
        });

        for (const [alias, name, message] of [
            ["unknown", "HostKeyError", /is not known; run `ssh unknown true`/],
            ["changed", "HostKeyError", /has changed/],
            ["keyless", "RemoteError", /login at keyless refused: .*Permission denied/],
        ] as const) {
            it(`fails with ${name}, and without a prompt, for the host ${alias}`, () =>
                assert.rejects(open().exec(hostAt(alias), "true"), { name, message }));
        }

        it("reports a host as unreachable only if the jump host is not at fault", async () => {
            const remote = open({ dialTimeout: Duration.seconds(8) });
            const fails = (alias: string, name: string) =>
                assert.rejects(remote.exec(hostAt(alias), "true"), { name, message: /Connection refused/ });
            await Promise.all([
                fails("dead", "UnreachableError"),
                fails("dead-behind-jump", "UnreachableError"),
                fails("behind-dead-jump", "BrokenConnectionError"),
            ]);
        });

        it("prefers a pinned key and a bastion to the user's configuration", async () => {
            const proxy = { host: "jump", port: jump.port, user: "deploy", hostKey: jump.read("host.pub") };
            const host = pinnedHost({ address: "lax" });
            assert.equal((await open({ proxy }).exec(host, "id -un")).stdout, "root\n");
            const mismatch = { name: "HostKeyError", message: /host key mismatch .* found SHA256:/ };
            const other = pinnedHost({ address: "lax", hostKey: proxy.hostKey });
            await assert.rejects(open({ proxy }).exec(other, "true"), mismatch);
            const wrongBastion = { ...proxy, hostKey: server.read("host.pub") };
            await assert.rejects(open({ proxy: wrongBastion }).exec(host, "true"), {
                ...mismatch,
                host: "bastion jump",
            });
            const dead = pinnedHost({ port: await freePort() });
            const remote = open({ proxy, dialTimeout: Duration.seconds(8) });
            await assert.rejects(remote.exec(dead, "true"), { name: "UnreachableError" });
        });

        it("reports a connection that is killed during a command, and connects again", async () => {
            const proxy = await droppingProxy(server.port);
            const [remote, host] = [open(), hostAt("target", { port: proxy.port })];
            Object.assign(proxy, { afterBytes: 100_000, drops: { up: 0, down: 1 } });
            try {
                await assert.rejects(remote.exec(host, "head -c 9000000 /dev/zero"), { name: "BrokenConnectionError" });
                assert.equal((await remote.exec(host, "echo again")).stdout, "again\n");
            } finally {
                proxy.close();
            }
        });

        it("times out, and keeps the connection", async () => {
            const remote = open({ minTimeout: undefined, dialTimeout: PATIENT });
            const late = remote.exec(hostAt("target"), "sleep 5", { timeout: Duration.milliseconds(300) });
            await assert.rejects(late, { name: "RemoteError", message: /timed out after 300ms running: sleep 5/ });
            const logins = count(server.read("log"), "Accepted publickey");
            assert.equal((await remote.exec(hostAt("target"), "true", { timeout: PATIENT })).code, 0);
            assert.equal(count(server.read("log"), "Accepted publickey"), logins);
        });

        it("sends no script if the lock is lost while the session opens", async () => {
            let lockChecks = 0;
            const verifyLock = () => (++lockChecks < 2 ? Promise.resolve() : Promise.reject(new Error("lock lost")));
            const remote = open();
            const change = () => remote.exec(hostAt("target"), `touch ${server.file("changed")}`);
            await assert.rejects(withLockCheck(verifyLock, change), /lock lost/);
            assert.equal((await remote.exec(hostAt("target"), `test -e ${server.file("changed")}`)).code, 1);
        });

        it("carries a stream to the host's loopback, and reports a closed port", async () => {
            const echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(0, "127.0.0.1");
            await once(echo, "listening");
            const remote = open();
            try {
                const sent = "0123456789".repeat(200_000);
                const stream = await remote.connect(hostAt("target"), (echo.address() as AddressInfo).port);
                assert.ok((await text(stream.end(sent))) === sent);
                await assert.rejects(remote.connect(hostAt("target"), await freePort()), /nothing listens there/);
            } finally {
                echo.close();
            }
        });

        it("keeps its connection at Ctrl-C, and leaves nothing after SIGKILL", async () => {
            const TMPDIR = mkdtempSync("/tmp/quorate-holder-");
            const child = spawn(process.execPath, [...HOLDER, configFile], {
                env: { ...environment, TMPDIR },
                detached: true,
            });
            let output = "";
            for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => (output += String(data)));
            const directories = () => readdirSync(TMPDIR).filter((name) => name.startsWith("quorate-ssh-"));
            const hasMaster = () => spawnSync("pgrep", ["-f", `${TMPDIR}/quorate-ssh-`]).status === 0;
            try {
                const [started, resume] = [server.file("started"), server.file("resume")];
                child.stdin.write(`touch ${started}; until [ -e ${resume} ]; do sleep 0.1; done; echo finished\n`);
                await eventually("the command to start", () => existsSync(started));
                process.kill(-child.pid!, "SIGINT");
                await eventually("the signal", () => output.includes("interrupted"));
                writeFileSync(resume, "");
                await eventually("the command to finish", () => output.includes("finished") || child.exitCode !== null);
                assert.equal(output, "interrupted\nfinished\n");
                assert.deepEqual([hasMaster(), directories().length], [true, 1]);
                child.kill("SIGKILL");
                await eventually("the master to exit", () => !hasMaster() && directories().length === 0);
            } finally {
                child.kill("SIGKILL");
                rmSync(TMPDIR, { recursive: true, force: true });
            }
        });
    });

    for (const ssh of ["openssh", "builtin"] as const) {
        describe(`and sudo, with --ssh ${ssh}`, () => {
            const as = (user: string, name = user) => pinnedHost({ user }, name);
            beforeEach(() => rmSync(server.file("sudo.log"), { force: true }));

            async function login(password: string | undefined, hosts?: readonly RemoteHost[], more = {}) {
                const sudoPasswordFile = server.file("password");
                writeFileSync(sudoPasswordFile, `${password}\r\n`);
                const options = {
                    ssh,
                    sshConfig: configFile,
                    identity: server.file("client"),
                    explicitTimeout: PATIENT,
                    ...more,
                };
                const remote = await openRemote(
                    { ...options, ...(password !== undefined && { sudoPasswordFile }) },
                    fakeIo({ environment }).io,
                    hosts && ({ hosts } as ClusterInventory),
                );
                opened.push(remote);
                return remote;
            }

            it("gives the password only to a sudo that asks for it", async () => {
                const hosts = [as("admin"), as("deploy"), as("root")];
                const remote = await login(SUDO_PASSWORD, hosts);
                const command = "id -un; cat; cat /proc/{$$,$PPID}/{cmdline,environ} | grep -ac s3cret";
                for (const host of hosts) {
                    const { stdout, stderr } = await remote.exec(host, command, { stdin: "input\n" });
                    assert.deepEqual({ stdout, stderr }, { stdout: "root\ninput\n0\n", stderr: "" }, host.name);
                }
                assert.doesNotMatch(server.read("sudo.log") + server.read("log"), /s3cret|incorrect/);
            });

            it("gives a short command time for the password check", async () => {
                const remote = await login(SUDO_PASSWORD, undefined, { explicitTimeout: undefined });
                assert.equal((await remote.exec(as("admin"), "true", { timeout: Duration.milliseconds(1) })).code, 0);
            });

            it("tries a wrong password once, on one host", async () => {
                const hosts = ["a", "b", "c"].map((name) => as("admin", name));
                await assert.rejects(login("wrong", hosts), {
                    name: "RefusedError",
                    message: /sudo on \w rejected the password/,
                });
                assert.equal(await server.takeFailures(), 1);
            });

            it("refuses to start if one host has another password", async () => {
                const message = /sudo on other rejected the password/;
                await assert.rejects(login(SUDO_PASSWORD, [as("admin"), as("other")]), {
                    name: "RefusedError",
                    message,
                });
                assert.equal(await server.takeFailures(), 1);
            });

            it("tries once on a host that rejects it, and continues on the others", async () => {
                const remote = await login(SUDO_PASSWORD);
                await remote.exec(as("admin"), "true");
                const fails = () => assert.rejects(remote.exec(as("other"), "true"), { name: "SudoPasswordError" });
                await Promise.all([fails(), fails(), fails()]);
                assert.equal((await remote.exec(as("admin"), "true")).code, 0);
                assert.equal(await server.takeFailures(), 1);
            });

            it("names the options when a password is needed", async () => {
                await assert.rejects((await login(undefined)).exec(as("admin"), "true"), /pass --ask-sudo-password/);
            });
        });
    }

    it("reads a password from the terminal without echo, while output is redirected", async () => {
        const command = `${[process.execPath, ...HOLDER].join(" ")} </dev/null | cat`;
        const terminal = spawn("script", ["--quiet", "--return", "--command", command, "/dev/null"]);
        let output = "";
        terminal.stdout.on("data", (data) => {
            if ((output += String(data)).endsWith("password: ")) terminal.stdin.write("s3cret\r");
        });
        await once(terminal, "close");
        assert.equal(output.replaceAll("\r", ""), "password: \ngot 6 characters\n");
    });
});

import assert from "node:assert/strict";
import { once } from "node:events";
import { buffer } from "node:stream/consumers";
import type { ServerChannel } from "ssh2";
import {
    BrokenConnectionError,
    execOk,
    HostKeyError,
    RemoteError,
    UnreachableError,
} from "../../../../../maintenance/adapters/ssh/remote";
import { withLockCheck } from "../../../../../maintenance/base/lockGuard";
import { Duration } from "../../../../../model/duration";
import {
    finish,
    otherTypeKey,
    startSilentServer,
    startSshServer,
    testKey,
    type CommandHandler,
    type TestSshServer,
} from "../../../../fakes/sshServer";
import { framed } from "../../../../fakes/remoteHost";
import { clientKey, closingRemotes, LONG, SHORT } from "./closingRemotes";

let dropConnections = () => undefined as void;
/** The commands that the server has received. */
let received: string[] = [];

const handleCommand: CommandHandler = async (command, channel, stdin) => {
    received.push(command);
    if (command === "hang") return;
    if (command === "break") return dropConnections();
    if (command === "fail") return finish(channel, { stdout: "half", stderr: "one\ntwo\n", code: 3 });
    if (command === "slow") {
        await new Promise((resolve) => setTimeout(resolve, 30));
        return finish(channel, {});
    }
    if (command === "late status") {
        return statusAfterOutput(channel, 7);
    }
    finish(channel, { stdout: `${command} got ${stdin}` });
};

/** Sends the exit status after the end of the output, as sshd may. ssh2's server does not support that directly. */
async function statusAfterOutput(channel: ServerChannel, code: number): Promise<void> {
    const { _client, outgoing } = channel as unknown as {
        readonly _client: { readonly _protocol: { exitStatus(channel: number, code: number): void } };
        readonly outgoing: { readonly id: number; state: string };
    };
    channel.write(framed(""));
    (channel as unknown as { eof(): void }).eof();
    await new Promise((resolve) => setTimeout(resolve, 100));
    if (outgoing.state === "eof") _client._protocol.exitStatus(outgoing.id, code);
    channel.close();
}

describe("the SSH port", () => {
    let server: TestSshServer;
    const open = closingRemotes();

    beforeEach(async () => {
        server = await startSshServer({ clientKey, onCommand: handleCommand });
        dropConnections = server.dropConnections;
        received = [];
    });

    afterEach(() => server.close());

    it("runs a command with its standard input, and returns its result", async () => {
        const result = await open().exec(server.asHost("cp1"), "cat", { stdin: "a secret" });
        assert.deepEqual(result, { code: 0, stdout: "cat got a secret", stderr: "" });
    });

    it("returns a failing command's status and both outputs", async () => {
        assert.deepEqual(await open().exec(server.asHost("cp1"), "fail"), {
            code: 3,
            stdout: "half",
            stderr: "one\ntwo\n",
        });
    });

    it("throws for a command that must succeed, with host, status and error tail", async () => {
        await assert.rejects(execOk(open(), server.asHost("cp1"), "fail"), (error: RemoteError) => {
            assert.equal(error.host, "cp1");
            assert.equal(error.exit, 3);
            assert.match(error.message, /^cp1: fail failed with exit status 3:\none\ntwo$/);
            return true;
        });
    });

    it("names a binary that the host lacks in that error", async () => {
        for (const stderr of [
            "timeout: failed to run command 'nft': No such file or directory\n",
            "timeout: failed to run command ‘nft’: No such file or directory\n",
            "bash: line 4: nft: command not found\n",
        ]) {
            const lacking = { exec: async () => ({ code: 127, stdout: "", stderr }), close() {} };
            await assert.rejects(execOk(lacking, server.asHost("lb2"), "script", { what: "forwarding" }), {
                message: "lb2: forwarding failed: nft is not installed, or not on the PATH",
                exit: 127,
            });
        }
    });

    it("keeps secret output out of that error", async () => {
        const killed = { exec: async () => ({ code: 137, stdout: "database", stderr: "" }), close() {} };
        await assert.rejects(
            execOk(killed, server.asHost("cp1"), "read", { isOutputSecret: true }),
            /: cp1: read failed with exit status 137$/,
        );
    });

    it("keeps one connection for many commands, at most eight at a time", async () => {
        const remote = open();
        await Promise.all(Array.from({ length: 30 }, () => remote.exec(server.asHost("cp1"), "slow")));
        assert.equal(server.connections(), 1);
        assert.ok(server.mostChannels() <= 8, `${server.mostChannels()} channels at once`);
    });

    it("verifies the lock before each command of a guarded change, and sends none once it is lost", async () => {
        const remote = open();
        const host = server.asHost("cp1");
        const verifyLock = () =>
            received.length >= 2 ? Promise.reject(new Error("the lock was lost")) : Promise.resolve();
        const change = async () => {
            for (const command of ["one", "two", "fail"]) await remote.exec(host, command);
        };
        await assert.rejects(withLockCheck(verifyLock, change), /^Error: the lock was lost$/);
        await remote.exec(host, "a question");
        assert.deepEqual(received, ["one", "two", "a question"]);
    });

    it("sends no command when the lock is lost while its channel is opened", async () => {
        const remote = open();
        const host = server.asHost("cp1");
        let lockChecks = 0;
        const verifyLock = () =>
            ++lockChecks > 1 ? Promise.reject(new Error("the lock was lost")) : Promise.resolve();
        await remote.exec(host, "a question");
        await assert.rejects(
            withLockCheck(verifyLock, () => remote.exec(host, "one")),
            /^Error: the lock was lost$/,
        );
        await remote.exec(host, "another");
        assert.deepEqual(
            received.filter((command) => command !== ""),
            ["a question", "another"],
        );
    });

    it("reconnects after the connection broke", async () => {
        const remote = open();
        await remote.exec(server.asHost("cp1"), "one");
        // A tunnel closes once the client has seen its connection close.
        const tunnel = (await remote.connect(server.asHost("cp1"), server.port)).resume();
        server.dropConnections();
        await once(tunnel, "close");
        await remote.exec(server.asHost("cp1"), "two");
        assert.equal(server.connections(), 2);
    });

    it("refuses a host whose key is not the pinned one, without trying to log in", async () => {
        const wrongKeyHost = server.asHost("cp1", { hostKey: testKey().publicLine });
        await assert.rejects(open().exec(wrongKeyHost, "id"), (error: Error) => {
            assert.ok(error instanceof HostKeyError);
            assert.match(
                error.message,
                /expected ssh-ed25519 SHA256:\S+, found SHA256:\S+; if the host was reinstalled/,
            );
            return true;
        });
        assert.equal(server.connections(), 0);
    });

    it("checks the pinned key although a connection to the same address is open", async () => {
        const remote = open();
        await remote.exec(server.asHost("cp9"), "id");
        await assert.rejects(remote.exec(server.asHost("cp1", { hostKey: testKey().publicLine }), "id"), HostKeyError);
    });

    it("refuses a host that has only a key of another type", async () => {
        const other = await startSshServer({ clientKey, hostKey: otherTypeKey() });
        try {
            const pinned = other.asHost("cp1", { hostKey: testKey().publicLine });
            await assert.rejects(open().exec(pinned, "id"), HostKeyError);
        } finally {
            await other.close();
        }
    });

    it("accepts a pinned key of another type than ed25519", async () => {
        const other = await startSshServer({ clientKey, hostKey: otherTypeKey(), onCommand: handleCommand });
        try {
            assert.equal((await open().exec(other.asHost("cp1"), "id")).code, 0);
        } finally {
            await other.close();
        }
    });

    it("distinguishes a refused login from an unreachable host, and does not retry it", async () => {
        const started = Date.now();
        const wrong = open({ identity: { privateKey: testKey().privateKey } });
        await assert.rejects(wrong.exec(server.asHost("cp1"), "id"), (error: Error) => {
            assert.ok(error instanceof RemoteError && !(error instanceof UnreachableError));
            assert.match(error.message, /login as root at 127\.0\.0\.1:\d+ refused: .*--identity/);
            return true;
        });
        assert.ok(Date.now() - started < LONG.milliseconds);
    });

    it("gives up on a closed port at the connect timeout", async () => {
        const port = server.port;
        await server.close();
        const started = Date.now();
        await assert.rejects(
            open({ dialTimeout: SHORT }).exec(server.asHost("cp1", { port }), "id"),
            (error: Error) => {
                assert.ok(error instanceof UnreachableError);
                assert.match(error.message, /^cp1: cannot connect to SSH at 127\.0\.0\.1:\d+: .*ECONNREFUSED/);
                return true;
            },
        );
        const took = Date.now() - started;
        assert.ok(took <= SHORT.milliseconds + 3000, `took ${took} ms`);
    });

    it("gives up on a host that accepts connections but sends nothing", async () => {
        const silentServer = await startSilentServer();
        try {
            await assert.rejects(
                open({ dialTimeout: SHORT }).exec(server.asHost("cp1", { port: silentServer.port }), "id"),
                (error: Error) => {
                    assert.ok(error instanceof UnreachableError);
                    assert.match(error.message, /no response within|Timed out/);
                    return true;
                },
            );
        } finally {
            silentServer.close();
        }
    });

    it("reaches a host that comes up within the connect timeout", async () => {
        const hostKey = testKey();
        const { port } = server;
        await server.close();
        const pending = open().exec(server.asHost("cp1", { port, hostKey: hostKey.publicLine }), "id");
        await new Promise((resolve) => setTimeout(resolve, 100));
        server = await startSshServer({ clientKey, hostKey, port, onCommand: handleCommand });
        assert.equal((await pending).code, 0);
    });

    it("keeps the connect timeout if the wall clock is corrected during the attempt", async () => {
        const { now } = Date;
        const hostKey = testKey();
        const { port } = server;
        await server.close();
        try {
            const pending = open().exec(server.asHost("cp1", { port, hostKey: hostKey.publicLine }), "id");
            Date.now = () => now() + 3_600_000;
            await new Promise((resolve) => setTimeout(resolve, 100));
            server = await startSshServer({ clientKey, hostKey, port, onCommand: handleCommand });
            assert.equal((await pending).code, 0);
        } finally {
            Date.now = now;
        }
    });

    it("stops a command at its timeout", async () => {
        const hanging = open().exec(server.asHost("cp1"), "hang", { timeout: Duration.milliseconds(100) });
        await assert.rejects(hanging, /^RemoteError: cp1: timed out after 100ms running: hang$/);
    });

    it("sends no more input after a command's timeout", async () => {
        const login = Promise.withResolvers<ServerChannel>();
        const slow = await startSshServer({ clientKey, onLogin: (_, channel) => login.resolve(channel) });
        try {
            // More than SSH's window, which the host does not read in time.
            const options = { stdin: "x".repeat(8 << 20), timeout: Duration.milliseconds(500) };
            await assert.rejects(open().exec(slow.asHost("cp1"), "upload", options), /timed out/);
            const { length } = await buffer(await login.promise);
            assert.ok(length < options.stdin.length, `${length} bytes`);
        } finally {
            await slow.close();
        }
    });

    it("raises a command's timeout to the one that the operator has given", async () => {
        const remote = open({ minTimeout: Duration.milliseconds(300) });
        const hanging = remote.exec(server.asHost("cp1"), "hang", { timeout: Duration.milliseconds(100) });
        await assert.rejects(hanging, /timed out after 300ms/);
    });

    it("accepts a response that arrived while the process was stopped, even after the timeout", async () => {
        const remote = open();
        await remote.exec(server.asHost("cp1"), "id");
        const slow = remote.exec(server.asHost("cp1"), "slow", { timeout: Duration.milliseconds(500) });
        // Blocks this whole process, like SIGSTOP.
        setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000));
        assert.equal((await slow).code, 0);
    });

    it("waits for an exit status that comes after the end of the output, as from a busy sshd", async () => {
        assert.equal((await open().exec(server.asHost("cp1"), "late status")).code, 7);
    });

    it("reports a connection that broke during a command", async () => {
        await assert.rejects(open().exec(server.asHost("cp1"), "break"), (error: Error) => {
            assert.ok(error instanceof BrokenConnectionError);
            assert.equal(error.message, "cp1: the connection was lost while running break");
            return true;
        });
    });

    it("reconnects for the next command", async () => {
        const remote = open();
        await assert.rejects(remote.exec(server.asHost("cp1"), "break"), BrokenConnectionError);
        assert.equal((await remote.exec(server.asHost("cp1"), "id")).code, 0);
        assert.equal(server.connections(), 2);
    });
});

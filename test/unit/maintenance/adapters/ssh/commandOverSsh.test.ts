import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import type { ServerChannel } from "ssh2";
import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import { startSshServer, type TestSshServer } from "../../../../fakes/sshServer";
import { needs } from "../../../../runner/requirements";
import { LOGIN_SHELLS, LoginHost, REFUSING_SUDO, SUDO } from "../../../steps/shells";
import { clientKey, closingRemotes } from "./closingRemotes";

/** Runs commands in a login shell of this machine, as sshd does. */
function loginShell(host: LoginHost, shell: string) {
    return (sent: string, channel: ServerChannel) => {
        const command = host.withPrograms(sent);
        const child = spawn(shell, ["-c", command], {
            env: { HOME: host.home, PATH: "/usr/bin:/bin", SSH_CLIENT: "x" },
        });
        channel.pipe(child.stdin);
        child.stdin.on("error", () => undefined);
        child.stdout.pipe(channel, { end: false });
        child.stderr.pipe(channel.stderr, { end: false });
        child.on("close", (code) => {
            channel.exit(code ?? 255);
            channel.end();
        });
    };
}

describe("a command over SSH", () => {
    let host: LoginHost;
    let server: TestSshServer | undefined;
    const open = closingRemotes();

    before(function () {
        if (process.platform !== "linux") this.skip();
    });
    beforeEach(() => {
        host = new LoginHost();
        host.program("sudo", SUDO);
    });
    afterEach(async () => {
        await server?.close();
        host.remove();
    });

    const exec = async (shell: string, user: string, command: string, stdin = "") => {
        server = await startSshServer({ clientKey, onLogin: loginShell(host, shell) });
        return open().exec(server.asHost("w1", { user }), command, { stdin });
    };

    for (const shell of LOGIN_SHELLS) {
        it(`runs in bash as root with its own input, and returns only its own output, from ${shell}`, async function () {
            needs(this, shell);
            host.greet("ended 0");
            const command = "set -o pipefail; [[ $LC_ALL == C ]] && cat; echo careful >&2; exit 3";
            assert.deepEqual(await exec(shell, "deploy", command, "a secret"), {
                code: 3,
                stdout: "a secret",
                stderr: "careful\n",
            });
            assert.ok(host.usedSudo());
        });
    }

    it("is an error when sudo refuses, with advice", async () => {
        host.program("sudo", REFUSING_SUDO);
        await assert.rejects(exec("/bin/sh", "deploy", "echo installed"), (error: RemoteError) => {
            assert.ok(error instanceof RemoteError);
            assert.equal(error.exit, 1);
            assert.match(error.message, /^w1: sudo needs a password; pass --ask-sudo-password/);
            assert.match(error.message, /needs sudo without a password; write into/);
            return true;
        });
    });

    it("is an error if something else ran and succeeded, whatever that printed", async () => {
        host.program("forced", "#!/bin/sh\ncat >/dev/null; echo installed\n");
        await assert.rejects(
            exec(`${host.home}/forced`, "deploy", "echo"),
            /status 0 before it started a command; check whether sshd forces a command for this user \(ForceCommand\):\ninstalled$/,
        );
    });

    it("returns its partial output if the host kills it", async () => {
        const { code, stdout } = await exec("/bin/bash", "root", "echo half; kill -KILL $$; sleep 1");
        assert.deepEqual([code, stdout], [255, "half\n"]);
    });
});

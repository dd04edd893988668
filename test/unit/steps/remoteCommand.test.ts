import assert from "node:assert/strict";
import {
    answerOf,
    errorsOf,
    handshakeCommand,
    MARK_ERRORS,
    PASSWORD_PROMPT,
    READY,
    readAnswer,
    remoteCommand,
    remoteInput,
} from "../../../steps/remoteCommand";
import { needs } from "../../runner/requirements";
import { LOGIN_SHELLS, LoginHost, REFUSING_SUDO, SUDO } from "./shells";

const SECRET = "token abc\nkey déf\n";

describe("the SSH command that quorate sends to every host", () => {
    let host: LoginHost;
    before(function () {
        if (process.platform !== "linux") this.skip();
    });
    beforeEach(() => (host = new LoginHost()));
    afterEach(() => host.remove());

    it("has nothing in its quotes that any login shell would interpret", () => {
        const withHandshake = [true, false].map((mayPrompt) => handshakeCommand({ mayPrompt }));
        for (const command of [remoteCommand("root"), remoteCommand("deploy"), ...withHandshake]) {
            assert.match(command, /^exec \/bin\/sh -c '[^'\\!\n]+' quorate '[^'\\!\n]+'$/);
            for (const word of command.split("'")) assert.ok(word.length < 1000, "old csh: Word too long");
        }
    });

    it("cannot be mistaken for sudo's prompt, or for root, if a login shell prints it", () => {
        for (const mark of [PASSWORD_PROMPT, READY])
            assert.equal(handshakeCommand({ mayPrompt: true }).search(mark), -1);
    });

    it("is the same for all users but root", () => {
        assert.equal(remoteCommand("deploy"), remoteCommand("admin"));
        assert.notEqual(remoteCommand("deploy"), remoteCommand("root"));
    });

    for (const shell of LOGIN_SHELLS) {
        for (const user of ["root", "deploy"]) {
            describe(`to ${shell}, as ${user}`, () => {
                before(function () {
                    needs(this, shell);
                });
                beforeEach(() => host.program("sudo", SUDO));
                const run = (script: string, stdin = "", environment = {}) =>
                    host.login(shell, user, remoteInput(script, stdin), environment);

                it("runs a bash script, with the rest of the input as its standard input", () => {
                    const script = `set -euo pipefail
list=(one "t'wo" three!)
[[ \${list[1]} == t* ]] && printf '%s|' "\${list[@]}"
cat`;
                    const { code, stdout, stderr } = run(script, SECRET);
                    assert.deepEqual([code, answerOf(stdout), stderr], [0, `one|t'wo|three!|${SECRET}`, ""]);
                    assert.equal(host.usedSudo(), user !== "root");
                });

                it("exits with the script's status, and keeps its output", () => {
                    const { code, stdout } = run("set -e; trap 'echo bye' EXIT; echo half; (exit 7); echo never");
                    assert.deepEqual([code, answerOf(stdout)], [7, "half\nbye\n"]);
                });

                it("runs a script longer than an argument may be", () => {
                    const long = "äöü€ ".repeat(60_000);
                    const { code, stdout } = run(`text='${long}'; printf %s "\${#text} "; cat`, SECRET);
                    assert.deepEqual([code, answerOf(stdout)], [0, `${Buffer.byteLength(long)} ${SECRET}`]);
                });

                it("gives it a clean environment", () => {
                    const { stdout } = run("env -u _ -u SHLVL -u PWD -u OLDPWD | sort", "", {
                        LC_NUMERIC: "de_DE.UTF-8",
                        LC_ALL: "de_DE.UTF-8",
                        https_proxy: "http://proxy.example:3128",
                        HTTP_PROXY: "http://proxy.example:3128",
                        BASH_ENV: "/nowhere",
                    });
                    assert.equal(answerOf(stdout), `HOME=/root\nLC_ALL=C\nPATH=${host.programs}\n`);
                });

                it("separates its output from that of rc files", () => {
                    host.greet("Welcome\nended 0");
                    const { code, stdout } = run("echo boot-id");
                    assert.deepEqual([code, answerOf(stdout)], [0, "boot-id\n"]);
                });

                it("does not start a truncated script", () => {
                    const { code, stdout, stderr } = host.login(shell, user, "100\necho half");
                    assert.deepEqual([code, readAnswer(stdout).kind], [1, "none"]);
                    assert.match(stderr, /did not arrive whole; run again/);
                });
            });
        }
    }

    it("works in a locale with a decimal comma", () => {
        const { stdout } = host.login(
            "/bin/bash",
            "root",
            remoteInput(`TIMEFORMAT=%R; { time true; } 2>&1 | tr -d 0-9`),
            { LC_ALL: "de_DE.UTF-8" },
        );
        assert.equal(answerOf(stdout), ".\n");
    });

    it("reports that bash, or sudo, is missing", () => {
        host.programs = host.home;
        assert.deepEqual(host.login("/bin/sh", "root", ""), {
            code: 127,
            stdout: "",
            stderr: "bash is missing on this host; install it\n",
        });
        host.program("bash", "");
        const { code, stderr } = host.login("/bin/sh", "deploy", "");
        assert.deepEqual([code, stderr], [127, "sudo is missing on this host; install it, or give ssh.user root\n"]);
    });

    it("gives advice when sudo asks for a password", () => {
        host.program("sudo", REFUSING_SUDO);
        const { code, stderr } = host.login("/bin/sh", "deploy", remoteInput("echo"));
        assert.equal(code, 1);
        assert.match(
            stderr,
            /needs sudo without a password; write into \/etc\/sudoers.d\/quorate: \S+ ALL=\(ALL\) NOPASSWD: ALL/,
        );
    });

    it("does not blame sudo for a script that failed", () => {
        host.program("sudo", SUDO);
        const { code, stderr } = host.login("/bin/sh", "deploy", remoteInput("exit 1"));
        assert.deepEqual([code, stderr], [1, ""]);
    });
});

describe("the output of a remote command", () => {
    const withStartMarker = (text: string) => `Welcome\n\nquorate:answer\n${text}`;

    it("is the text between the markers, byte for byte", () => {
        for (const text of ["", "one", "one\n", "\n\none\n\n"]) {
            assert.equal(answerOf(withStartMarker(`${text}\nquorate:end\n`)), text);
            assert.equal(answerOf(withStartMarker(`${text}\nquorate:end`)), text, "as the plugin of Pulumi keeps it");
        }
    });

    it("is none if the script never started, whatever was printed", () => {
        for (const noise of ["", "installed\n", "\nquorate:end\n", "quorate:answer"]) {
            assert.deepEqual(readAnswer(noise), { kind: "none", text: "" });
        }
    });

    it("is partial when its end is missing", () => {
        assert.deepEqual(readAnswer(withStartMarker("half")), { kind: "partial", text: "half" });
        assert.equal(answerOf(withStartMarker("half")), undefined);
    });

    it("excludes the login shell's errors", () => {
        assert.match(MARK_ERRORS, />&2$/);
        assert.equal(errorsOf("locale: cannot set\n\nquorate:answer\nreal\n"), "real\n");
        assert.equal(errorsOf("sudo: a password is required\n"), "sudo: a password is required\n");
    });
});

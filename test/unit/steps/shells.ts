import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { remoteCommand } from "../../../steps/remoteCommand";

/** Paths of the shells that a user may log in with. */
export const LOGIN_SHELLS = ["bash", "dash", "sh", "zsh", "fish", "csh", "tcsh", "ksh", "mksh"].map(
    (name) => `/bin/${name}`,
);

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** A login shell's startup files, which print and set things before a command starts. */
const RC_FILES = [".bashrc", ".profile", ".zshenv", ".cshrc", ".tcshrc", ".config/fish/config.fish"];

/** A fake host for login tests. It uses this machine's basic programs, such as `/usr/bin/env`, and a fake sudo. */
export class LoginHost {
    readonly home = mkdtempSync(path.join(os.tmpdir(), "quorate-login-"));
    /** The host's PATH, with the test's programs first. */
    programs = `${this.home}:${PATH}`;

    remove(): void {
        rmSync(this.home, { recursive: true, force: true });
    }

    /** Makes every login shell print something before it runs a command. */
    greet(words: string): void {
        spawnSync("mkdir", ["-p", path.join(this.home, ".config/fish")]);
        for (const name of RC_FILES) writeFileSync(path.join(this.home, name), `echo "${words}"\n`);
    }

    /** Adds a fake program that hides the machine's own. */
    program(name: string, text: string): void {
        writeFileSync(path.join(this.home, name), text);
        chmodSync(path.join(this.home, name), 0o755);
    }

    /** Whether the fake sudo was called. */
    usedSudo(): boolean {
        return existsSync(path.join(this.home, "sudo.calls"));
    }

    /** The fixed SSH command that quorate sends to every host, adapted to this host's programs. */
    command(user: string): string {
        return this.withPrograms(remoteCommand(user));
    }

    /** Adapts a command to this host's programs. */
    withPrograms(sent: string): string {
        return sent.replaceAll(`PATH=${PATH}`, `PATH=${this.programs}`);
    }

    /**
     * Passes the fixed SSH command to a login shell, as sshd does.
     * @param environment the login session's environment
     */
    login(shell: string, user: string, input: string | Buffer, environment: Readonly<Record<string, string>> = {}) {
        const { status, stdout, stderr } = spawnSync(shell, ["-c", this.command(user)], {
            input,
            encoding: "utf8",
            maxBuffer: 16 * 1024 * 1024,
            env: {
                HOME: this.home,
                XDG_CONFIG_HOME: path.join(this.home, ".config"),
                PATH: "/usr/bin:/bin",
                SSH_CLIENT: "192.0.2.1 40000 22",
                ...environment,
            },
        });
        return { code: status, stdout, stderr };
    }
}

/** A fake sudo that runs the command, or refuses as if it needed a password. */
export const SUDO = `#!/bin/sh
[ "$1" = -n ] || exit 99
shift
echo "$1" >>"$0.calls"
exec "$@"
`;
export const REFUSING_SUDO = `#!/bin/sh
echo "sudo: a password is required" >&2
exit 1
`;

import type { Duration } from "../../../model/duration";
import {
    errorsOf,
    handshakeCommand,
    MARK_ERRORS,
    PASSWORD_PROMPT,
    READY,
    readAnswer,
    remoteInput,
} from "../../../steps/remoteCommand";
import { verifyLock } from "../../base/lockGuard";
import { suspendSafeTimeout } from "../../base/suspendSafeTimeout";
import { BrokenConnectionError, RemoteError, tail, type ExecResult, type RemoteHost } from "./remote";
import type { SudoPassword, Verdict } from "./sudoPassword";

// Runs one command as root over an SSH session, for both the built-in client and OpenSSH. It answers sudo's password
// prompt if necessary.

/** The exit status of a command that an unknown signal killed. Shells add the signal's number to it. */
export const SIGNALLED = 128;

/** A command that sshd was asked to run. */
export interface Session {
    /** Resolves once it can take input. */
    readonly opened: Promise<void>;
    /** Its exit status, after all output; undefined if the connection was lost. Rejects if it cannot be started. */
    readonly exit: Promise<number | undefined>;
    write(text: string): void;
    /** Writes the last of its input. */
    end(text: string): void;
    abort(): void;
}

/** Starts commands on one host. */
export interface Sessions {
    /**
     * A command that needs no sudo handshake. Only set by a client that knows the login user, and can tell when a
     * session has opened.
     */
    readonly plainCommand?: string;
    start(command: string, output: Output): Session;
}

/** What a session has printed so far. */
export class Output {
    private readonly chunks = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
    private changed: (() => void) | undefined;

    add(stream: "stdout" | "stderr", chunk: Buffer): void {
        this.chunks[stream].push(chunk);
        this.changed?.();
    }

    text(stream: "stdout" | "stderr"): string {
        return Buffer.concat(this.chunks[stream]).toString("utf8");
    }

    /** Resolves once the condition holds. Replaces an earlier wait. */
    until(holds: () => boolean): Promise<void> {
        return new Promise((resolve) => {
            this.changed = () => {
                if (!holds()) return;
                this.changed = undefined;
                resolve();
            };
            this.changed();
        });
    }
}

/** A call of `Remote.exec`. */
export interface Request {
    readonly host: RemoteHost;
    readonly command: string;
    readonly stdin: string | undefined;
    readonly timeout: Duration;
}

/** Runs one command as root. @throws the errors of `Remote.exec`; SudoPasswordError */
export async function runCommand(sessions: Sessions, request: Request, sudo?: SudoPassword): Promise<ExecResult> {
    const plain = sudo === undefined ? sessions.plainCommand : undefined;
    const text = plain ?? handshakeCommand({ mayPrompt: sudo !== undefined });
    let run: Run | undefined;
    const start = () => (run ??= new Run(sessions, text, request));
    try {
        await sudo?.authenticate(request.host.name, (password) => start().answerPrompt(password));
        return await start().finish({ hasHandshake: plain === undefined });
    } catch (error) {
        run?.abort();
        throw error;
    }
}

class Run {
    private readonly output = new Output();
    private readonly session: Session;
    /** The exit status. Rejects at the timeout, and when the connection is lost. */
    private readonly ended: Promise<number>;

    constructor(
        private readonly sessions: Sessions,
        text: string,
        private readonly request: Request,
    ) {
        const { host, command, timeout } = request;
        this.session = sessions.start(text, this.output);
        this.ended = new Promise((resolve, reject) => {
            const onTimeout = () =>
                reject(new RemoteError(host.name, `timed out after ${timeout} running: ${summary(command)}`));
            const lost = () =>
                reject(
                    new BrokenConnectionError(host.name, `the connection was lost while running ${summary(command)}`),
                );
            const endTimeout = suspendSafeTimeout(onTimeout, timeout.milliseconds);
            this.session.exit.finally(endTimeout).then((code) => (code === undefined ? lost() : resolve(code)), reject);
        });
    }

    /** Sends the password only if sudo asks for it, and only once. */
    async answerPrompt(password: string): Promise<Verdict> {
        const prompts = () => [...this.output.text("stderr").matchAll(PASSWORD_PROMPT)];
        const next = (seen: number) => this.output.until(() => this.isReady() || prompts().length > seen);
        if (!(await this.beforeEnd(next(0)))) return "unknown";
        if (this.isReady()) return "not asked";
        this.session.write(`${password}\n`);
        if (!(await this.beforeEnd(next(1)))) return (await this.ended) === 1 ? "rejected" : "unknown";
        if (this.isReady()) return "accepted";
        await this.killSudo(Number(prompts()[1]?.[1])).catch(() => undefined);
        return "rejected";
    }

    /**
     * Kills a sudo that is prompting again. PAM would count the end of its input, or any signal that it can catch, as
     * another failed attempt.
     */
    private async killSudo(pid: number): Promise<void> {
        const killer = this.sessions.start(`exec /bin/sh -c 'kill -KILL ${pid}'`, new Output());
        try {
            await Promise.race([killer.exit, this.ended]);
        } finally {
            killer.abort();
        }
    }

    async finish({ hasHandshake }: { readonly hasHandshake: boolean }): Promise<ExecResult> {
        const { host, command, stdin } = this.request;
        const ready = hasHandshake ? this.output.until(() => this.isReady()) : this.session.opened;
        // Opening a session takes round trips, during which this process may be suspended and lose its lock.
        if ((await this.beforeEnd(ready)) && (await this.beforeEnd(verifyLock())))
            this.session.end(remoteInput(`${MARK_ERRORS}\n${command}`, stdin));
        const code = await this.ended;
        return commandResult(host, { code, stdout: this.output.text("stdout"), stderr: this.output.text("stderr") });
    }

    abort(): void {
        this.session.abort();
    }

    private isReady(): boolean {
        return this.output.text("stdout").includes(READY);
    }

    private beforeEnd(event: Promise<void>): Promise<boolean> {
        return Promise.race([event.then(() => true), this.ended.then(() => false)]);
    }
}

/** As sudo and sudo-rs report it. */
const NEEDS_PASSWORD = /a password is required|interactive authentication is required/;

/**
 * Extracts the command's own result from the session's output, without what the login shell printed. If the command
 * never started, because sudo or sshd refused or the user may not log in, the shell's output and exit status become an
 * error.
 * @throws RemoteError
 */
function commandResult(host: RemoteHost, { code, stdout, stderr }: ExecResult): ExecResult {
    const { kind, text } = readAnswer(stdout);
    const errors = errorsOf(stderr);
    if (kind === "none" && code < SIGNALLED) {
        if (stderr.includes("you must have a tty")) {
            const line = `Defaults:${host.ssh.user ?? "USER"} !requiretty`;
            throw new RemoteError(
                host.name,
                `sudo requires a terminal; add \`${line}\` with visudo, or log in as root`,
                code,
            );
        }
        const why = code === 0 ? "; check whether sshd forces a command for this user (ForceCommand)" : "";
        const shell = host.ssh.user === undefined ? "the login shell" : `the login shell of ${host.ssh.user}`;
        const what = NEEDS_PASSWORD.test(stderr)
            ? "sudo needs a password; pass --ask-sudo-password or --sudo-password-file"
            : `${shell} exited with status ${code} before it started a command${why}`;
        throw new RemoteError(host.name, what, code, tail(stderr.trim() === "" ? stdout : stderr));
    }
    if (kind !== "whole" && code === 0)
        throw new RemoteError(host.name, "the output was truncated", code, tail(errors));
    return { code, stdout: text, stderr: errors };
}

function summary(command: string): string {
    // A script's first line is a comment with its name.
    const firstLine = (command.trim().split("\n", 1)[0] ?? "").replace(/^# quorate: /, "the script ");
    return firstLine.length > 80 ? `${firstLine.slice(0, 80)}...` : firstLine;
}

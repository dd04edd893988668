import { type ChildProcessWithoutNullStreams as Client, spawn } from "node:child_process";
import { Duplex } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { Duration } from "../../../model/duration";
import { readAnswer } from "../../../steps/remoteCommand";
import { systemClock } from "../../base/clock";
import type { DialAttempt } from "../ssh/dialBackoff";
import { type Bastion, type Connection, type PoolOptions, PooledRemote } from "../ssh/pooledRemote";
import {
    BrokenConnectionError,
    dialAddress,
    dialTarget,
    HostKeyError,
    loginText,
    type Remote,
    RemoteError,
    type RemoteHost,
    SessionRefusedError,
    type Tunnels,
    UnreachableError,
} from "../ssh/remote";
import { Output, type Session } from "../ssh/runCommand";
import { clientArguments, Master, type OpenSshSettings } from "./master";

const RETRY_PAUSE_MILLISECONDS = 250;
const BASTION_ANSWER_MILLISECONDS = 5000;
/** ssh's own failures; a command may have this status, too. */
const SSH_FAILED = 255;

const WRONG_KEY = /Host key verification failed|no matching host key type/;
const REFUSED = /Permission denied \(|Too many authentication failures/;
/** ssh's error if the jump host works, but cannot reach the target. */
const NOT_FORWARDED = /open failed: connect failed|Stdio forwarding request failed/;
/** How ssh names a peer behind a ProxyCommand. Older versions print only the jump's error, and then their own. */
const PROXIED = /UNKNOWN port 65535|^ssh: [^]*_exchange_identification/m;
const NO_CONNECTION = /^ssh: (connect to host|Could not resolve)|timed out|Connection (closed|reset)|Broken pipe/m;
/** Lines that only follow from an earlier error line, which has the cause. */
const CONSEQUENCE = /UNKNOWN port 65535|_exchange_identification|^stdio forwarding failed/;

const SESSION_REFUSED = "Session open refused by peer";
/** The only sign that a forwarding is open, printed with -v. */
const FORWARDING_OPEN = "master session id";

/**
 * Runs commands with the system's OpenSSH, which reads the user's configuration and known hosts. A pinned host key and a bastion take
 * precedence over those. Never prompts.
 */
export function openSystemSsh(options: PoolOptions & OpenSshSettings): Remote & Tunnels {
    return new PooledRemote<MasterConnection>(
        (host, timeout, bastion, attempt) => dial(host, timeout, options, bastion, attempt),
        options,
    );
}

/** Retries failed connections until the time is over, but not a refused login or a wrong key. */
async function dial(
    host: RemoteHost,
    timeout: Duration,
    settings: OpenSshSettings,
    bastion: Bastion<MasterConnection> | undefined,
    attempt: DialAttempt,
): Promise<MasterConnection> {
    const end = systemClock.monotonic() + timeout.milliseconds;
    let seen: RemoteError | undefined;
    for (;;) {
        const through = await bastion?.connect();
        const start = systemClock.monotonic();
        const left = Duration.seconds(Math.max(1, Math.round((end - start) / 1000)));
        let failure: RemoteError;
        try {
            return await attempt(async () => {
                const master = new Master(host, left, settings, through?.master);
                if (await master.login()) return new MasterConnection(master, host, settings);
                throw loginFailure(host, master.errors);
            });
        } catch (error) {
            if (!(error instanceof UnreachableError || error instanceof BrokenConnectionError)) throw error;
            failure = error;
        }
        // An attempt that times out is the last one, even if rounding has left some time.
        if (systemClock.monotonic() + RETRY_PAUSE_MILLISECONDS >= Math.min(end, start + left.milliseconds)) {
            // The last attempt often has no time left; the one before has seen more.
            const last = seen ?? failure;
            throw through === undefined ? last : await through.blame(last);
        }
        seen = failure;
        await pause(RETRY_PAUSE_MILLISECONDS);
    }
}

class MasterConnection implements Connection {
    constructor(
        readonly master: Master,
        private readonly host: RemoteHost,
        private readonly settings: OpenSshSettings,
    ) {}

    start(command: string, output: Output): Session {
        const child = this.client("--", "master", command);
        for (const stream of ["stdout", "stderr"] as const)
            child[stream].on("data", (chunk: Buffer) => output.add(stream, chunk));
        const exit = new Promise<number | undefined>((resolve, reject) => {
            const refuse = (why: string) => reject(new RemoteError(this.host.name, `cannot start a command: ${why}`));
            child.on("error", (error) => refuse(error.message));
            child.on("close", (code) => {
                if (code !== SSH_FAILED) return resolve(code ?? undefined);
                const { kind } = readAnswer(output.text("stdout"));
                if (kind === "none" && output.text("stderr").includes(SESSION_REFUSED))
                    return reject(new SessionRefusedError(this.host.name));
                resolve(kind === "whole" ? code : undefined);
            });
        });
        return {
            opened: Promise.resolve(),
            exit,
            write: (text) => void child.stdin.write(text),
            end: (text) => void child.stdin.end(text),
            abort: () => stop(child),
        };
    }

    forward(port: number, address: string): Promise<Duplex> {
        const child = this.client("-v", "-W", `[${address}]:${port}`, "master");
        return new Promise((resolve, reject) => {
            let errors = "";
            const fail = (why: string) =>
                reject(new RemoteError(this.host.name, `cannot connect to port ${port} through SSH: ${why}`));
            const stream = streamOf(child);
            child.stderr.on("data", (chunk: Buffer) => {
                errors += chunk.toString();
                if (errors.includes(FORWARDING_OPEN)) resolve(stream);
            });
            child.on("error", (error) => fail(error.message));
            child.on("close", () =>
                fail(
                    errors.includes(SESSION_REFUSED)
                        ? "nothing listens there, or its sshd lacks AllowTcpForwarding"
                        : "its SSH connection has closed",
                ),
            );
        });
    }

    /**
     * Called on the bastion's connection, to decide which side has failed. A host behind it counts as unreachable only
     * if the bastion itself responds, even with a refusal.
     */
    async blame(failure: RemoteError): Promise<RemoteError> {
        const session = this.start("true", new Output());
        const responds = session.exit.then((code) => code !== undefined).catch(() => true);
        const isUp = await Promise.race([responds, pause(BASTION_ANSWER_MILLISECONDS, false, { ref: false })]);
        session.abort();
        if (isUp) return new UnreachableError(failure.host, failure.what);
        return new BrokenConnectionError(this.host.name, "it has stopped responding; no host is reachable");
    }

    onClose(listener: () => void): void {
        void this.master.ended.then(listener);
    }

    close(): void {
        this.master.stop();
    }

    destroy(): void {
        this.master.stop();
    }

    /** Detached, so that Ctrl-C does not end it. It ends with the master. */
    private client(...words: readonly string[]): Client {
        const { environment: env } = this.settings;
        const child = spawn("ssh", [...clientArguments(this.master.socket), ...words], { env, detached: true });
        for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.on("error", () => undefined);
        return child;
    }
}

/** Kills an ssh client and closes its pipes, because the master holds copies of them until the host responds. */
function stop(child: Client): void {
    child.kill();
    for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
}

/** Unlike `Duplex.from`, it keeps unread data when the process exits. */
function streamOf(child: Client): Duplex {
    const stream = new Duplex({
        read: () => void child.stdout.resume(),
        write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
        final(done) {
            child.stdin.end();
            done();
        },
        destroy(error, done) {
            stop(child);
            done(error);
        },
    });
    child.stdout.on("data", (chunk: Buffer) => void (stream.push(chunk) || child.stdout.pause()));
    child.stdout.on("close", () => stream.push(null));
    return stream;
}

/** The error for what `ssh` printed when it did not log in. Pure. */
function loginFailure(host: RemoteHost, errors: string): RemoteError {
    const lines = errors.split(/[\r\n]+/).filter((line) => line.trim() !== "");
    const cause = lines.findLast((line) => !CONSEQUENCE.test(line)) ?? lines.at(-1) ?? "ssh exited without a message";
    const failed = `cannot connect to SSH at ${dialTarget(host)}: ${cause}`;
    if (WRONG_KEY.test(errors)) return new HostKeyError(host.name, keyProblem(host, errors));
    if (REFUSED.test(errors)) {
        const next = "ssh cannot prompt here, so load the key into the SSH agent, or renew an expired certificate";
        return new RemoteError(host.name, `login ${loginText(host)} refused: ${cause.replace(/\.$/, "")}; ${next}`);
    }
    if (NOT_FORWARDED.test(errors)) return new UnreachableError(host.name, failed);
    if (PROXIED.test(errors))
        return new BrokenConnectionError(host.name, `${failed}; the jump host or proxy may be at fault`);
    if (NO_CONNECTION.test(errors)) return new UnreachableError(host.name, failed);
    return new RemoteError(host.name, failed);
}

function keyProblem(host: RemoteHost, errors: string): string {
    if (host.ssh.hostKey !== undefined) {
        const found = /SHA256:[\w+/]+/.exec(errors)?.[0] ?? "a host without a key of that type";
        return `host key mismatch at ${dialTarget(host)}: found ${found}; if the host was reinstalled, pin its new key in the configuration`;
    }
    const problem = /HAS CHANGED|REVOKED/.test(errors) ? "has changed or is revoked" : "is not known";
    return `the host key of ${dialTarget(host)} or of its jump host ${problem}; run \`ssh ${dialAddress(host)} true\` and verify the key`;
}

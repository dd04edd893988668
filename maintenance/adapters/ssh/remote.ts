import type { Duplex } from "node:stream";
import type { Duration } from "../../../model/duration";
import { redact } from "../../base/redact";

/** A host as SSH reaches it. OpenSSH takes what is missing from its own configuration. */
export interface RemoteHost {
    readonly name: string;
    readonly address: string;
    readonly ssh: {
        readonly user?: string | undefined;
        readonly port?: number | undefined;
        /** A public key line without the host: `ssh-ed25519 AAAA...`. */
        readonly hostKey?: string | undefined;
        readonly address?: string | undefined;
    };
}

/** The address, DNS name or OpenSSH alias at which a host's SSH server listens. */
export function dialAddress({ address, ssh }: RemoteHost): string {
    return ssh.address ?? address;
}

/** {@link dialAddress} with the port, if that is known. */
export function dialTarget(host: RemoteHost): string {
    return host.ssh.port === undefined ? dialAddress(host) : `${dialAddress(host)}:${host.ssh.port}`;
}

/** For messages: `as root at 192.0.2.1:22`. */
export function loginText(host: RemoteHost): string {
    return `${host.ssh.user === undefined ? "" : `as ${host.ssh.user} `}at ${dialTarget(host)}`;
}

export interface ExecOptions {
    /** Written to the command's standard input, the only channel for secrets. */
    readonly stdin?: string;
    /** How long the command may take once the host is connected; 30 s by default. */
    readonly timeout?: Duration;
}

export interface ExecResult {
    readonly code: number;
    readonly stdout: string;
    readonly stderr: string;
}

/** Runs shell commands on hosts. */
export interface Remote {
    /**
     * Runs a command and returns its result, whatever its exit status. It runs in bash as root, for any login user, in
     * the same environment as all steps. The output of login shells is removed. Within a fenced change, the cluster
     * lock is verified first.
     * @throws UnreachableError if the host does not respond
     * @throws HostKeyError if the host has another key
     * @throws BrokenConnectionError if the connection breaks, or the bastion is unreachable
     * @throws RemoteError if the login or sudo is refused, or the command times out
     */
    exec(host: RemoteHost, command: string, options?: ExecOptions): Promise<ExecResult>;
    /** Closes every connection. */
    close(): void;
}

/** Opens TCP tunnels through hosts. */
export interface Tunnels {
    /**
     * Connects to a port on the host's loopback interface, or on an address that the host can reach.
     * @throws UnreachableError, HostKeyError or BrokenConnectionError, like a command
     * @throws RemoteError if nothing listens there, or the host's sshd does not allow forwarding
     */
    connect(host: RemoteHost, port: number, address?: string): Promise<Duplex>;
}

/** A command on a host has failed. */
export class RemoteError extends Error {
    constructor(
        readonly host: string,
        /** What happened, without the host. */
        readonly what: string,
        /** The exit status, if the command has exited. */
        readonly exit?: number,
        /** The last lines of its standard error. */
        readonly stderrTail = "",
    ) {
        super(stderrTail === "" ? `${host}: ${what}` : `${host}: ${what}:\n${stderrTail}`);
        this.name = "RemoteError";
    }
}

/** Nothing responded at the host's address within the connection timeout. */
export class UnreachableError extends RemoteError {
    override readonly name = "UnreachableError";
}

/**
 * The connection broke, so the host's state is unknown: a command that was sent may be running, or may never have
 * started.
 */
export class BrokenConnectionError extends RemoteError {
    override readonly name = "BrokenConnectionError";
}

/** The host does not have the pinned or known key: it was reinstalled, or it is another host. */
export class HostKeyError extends RemoteError {
    override readonly name = "HostKeyError";
}

/** SSH reaches another machine than the cluster file describes, or a host of another cluster. */
export class OtherMachineError extends RemoteError {}

/** sshd has no session left on this connection, so the command has not started. */
export class SessionRefusedError extends RemoteError {
    constructor(host: string) {
        super(host, "cannot start a command: sshd refused another session; raise its MaxSessions to 10");
    }
}

const TAIL_LINES = 5;

/** The end of an output, for an error message. It can quote a journal, so secrets are redacted. */
export function tail(text: string, lines = TAIL_LINES): string {
    return redact(text.trimEnd().split("\n").slice(-lines).join("\n"));
}

/**
 * Runs a command that must succeed and returns its standard output.
 * @throws RemoteError with the exit status and the end of standard error, or else of standard output unless that is secret
 */
export async function execOk(
    remote: Remote,
    host: RemoteHost,
    command: string,
    options?: ExecOptions & { readonly what?: string; readonly isOutputSecret?: boolean },
): Promise<string> {
    const result = await remote.exec(host, command, options);
    if (result.code === 0) return result.stdout;
    const failed = `${options?.what ?? command.slice(0, 100)} failed`;
    const missing = missingBinary(result);
    if (missing !== undefined)
        throw new RemoteError(host.name, `${failed}: ${missing} is not installed, or not on the PATH`, result.code);
    const output = result.stderr || (options?.isOutputSecret ? "" : result.stdout);
    throw new RemoteError(host.name, `${failed} with exit status ${result.code}`, result.code, tail(output));
}

/** The binary that bash or `timeout` could not find, if that is why the command has failed. */
function missingBinary({ code, stderr }: ExecResult): string | undefined {
    const found = /([\w.-]+): command not found$|failed to run command ['‘]([\w.-]+)['’]/.exec(tail(stderr, 1));
    return code === 127 ? (found?.[1] ?? found?.[2]) : undefined;
}

/** For `catch`: turns an UnreachableError into undefined. @throws every other error */
export function unlessUnreachable(error: unknown): undefined {
    if (error instanceof UnreachableError) return undefined;
    throw error;
}

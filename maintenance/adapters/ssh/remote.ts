import type { Duplex } from "node:stream";
import type { Duration } from "../../../model/duration";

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

/** The same with its port, if that is known. */
export function dialTarget(host: RemoteHost): string {
    return host.ssh.port === undefined ? dialAddress(host) : `${dialAddress(host)}:${host.ssh.port}`;
}

/** For messages: `as root at 192.0.2.1:22`. */
export function loginText(host: RemoteHost): string {
    return `${host.ssh.user === undefined ? "" : `as ${host.ssh.user} `}at ${dialTarget(host)}`;
}

export interface ExecOptions {
    /** Written to the command's standard input; the only way for secrets. */
    readonly stdin?: string;
    /** How long the command may take once the host answers; 30 s when left out. */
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
     * Runs a command to its end, whatever its exit status: in bash, as root, whoever logs in, in the environment that all
     * steps have. What login shells print does not come back. One that is part of a fenced change looks at the lock first.
     * @throws UnreachableError when the host does not answer
     * @throws HostKeyError when another host answers
     * @throws BrokenConnectionError when the connection breaks, or the bastion before the host cannot be reached
     * @throws RemoteError when the login or sudo is refused or the time is over
     */
    exec(host: RemoteHost, command: string, options?: ExecOptions): Promise<ExecResult>;
    /** Closes every connection. */
    close(): void;
}

/** Carries byte streams to hosts. */
export interface Tunnels {
    /**
     * A connection to a port of the host's own loopback, or of an address that the host reaches.
     * @throws UnreachableError, HostKeyError, BrokenConnectionError as a command does
     * @throws RemoteError when nobody listens there, or the host's sshd forwards nothing
     */
    connect(host: RemoteHost, port: number, address?: string): Promise<Duplex>;
}

/** A command on a host did not do its work. */
export class RemoteError extends Error {
    constructor(
        readonly host: string,
        /** What happened, without the host. */
        readonly what: string,
        /** Exit status, when the command came to its end. */
        readonly exit?: number,
        /** The last lines of its standard error. */
        readonly stderrTail = "",
    ) {
        super(stderrTail === "" ? `${host}: ${what}` : `${host}: ${what}:\n${stderrTail}`);
        this.name = "RemoteError";
    }
}

/** Nothing answers at the host's address within the dialling time. */
export class UnreachableError extends RemoteError {
    constructor(host: string, what: string) {
        super(host, what);
        this.name = "UnreachableError";
    }
}

/** The way to the host broke. Of the host nothing is known: a command that was sent may still run there, or not have begun. */
export class BrokenConnectionError extends RemoteError {
    constructor(host: string, what: string) {
        super(host, what);
        this.name = "BrokenConnectionError";
    }
}

/** The host does not have the pinned or known key: it was reinstalled, or it is another host. */
export class HostKeyError extends RemoteError {
    constructor(host: string, what: string) {
        super(host, what);
        this.name = "HostKeyError";
    }
}

/** sshd has no session left on this connection, so the command has not started. */
export class SessionRefusedError extends RemoteError {
    constructor(host: string) {
        super(host, "cannot start a command: sshd refused another session; raise its MaxSessions to 10");
    }
}

const TAIL_LINES = 5;

/** The end of an output, for an error message. */
export function tail(text: string, lines = TAIL_LINES): string {
    return text.trimEnd().split("\n").slice(-lines).join("\n");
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
    const what = `${options?.what ?? command.slice(0, 100)} failed with exit status ${result.code}`;
    const output = result.stderr || (options?.isOutputSecret ? "" : result.stdout);
    throw new RemoteError(host.name, what, result.code, tail(output));
}

/** For `catch`: a host that does not answer has nothing to say. @throws every other error */
export function unlessUnreachable(error: unknown): undefined {
    if (error instanceof UnreachableError) return undefined;
    throw error;
}

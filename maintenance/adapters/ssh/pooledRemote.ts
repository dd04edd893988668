import type { Duplex } from "node:stream";
import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { systemClock } from "../../base/clock";
import { verifyLock } from "../../base/lockGuard";
import { handshakeLimit, type Limit } from "../../base/staggered";
import { type DialAttempt, dialBackoff } from "./dialBackoff";
import {
    BrokenConnectionError,
    dialTarget,
    type ExecOptions,
    type ExecResult,
    type Remote,
    type RemoteHost,
    SessionRefusedError,
    type Tunnels,
    UnreachableError,
} from "./remote";
import { runCommand, type Sessions } from "./runCommand";
import type { SudoPassword } from "./sudoPassword";

/** Runs a command when its connection has a free session. @throws SessionRefusedError if sshd still has none after `timeout` */
type SessionLimit = <T>(command: () => Promise<T>, timeout: Duration) => Promise<T>;

/** sshd's default MaxSessions is 10; two are left for people. */
const MAX_SESSIONS = 8;
/** sshd may free a session some time after its command has exited. */
const RETRY_MS = 500;

/** A bastion through which every host is reached; its key is pinned as well. */
export interface SshProxy {
    readonly host: string;
    readonly port: number;
    readonly user: string;
    readonly hostKey: string;
}

/** The options of every SSH client. */
export interface PoolOptions {
    readonly proxy?: SshProxy | undefined;
    /** The timeout for connecting to a host, including retries; 5 s by default. */
    readonly dialTimeout?: Duration | undefined;
    /** For slow hosts: raises every command's timeout, and the default of `dialTimeout`, to this. */
    readonly minTimeout?: Duration | undefined;
    readonly sudo?: SudoPassword | undefined;
}

/** One authenticated connection to a host. */
export interface Connection extends Sessions {
    /** See {@link Tunnels.connect}. */
    forward(port: number, address: string): Promise<Duplex>;
    onClose(listener: () => void): void;
    /** Logs out. */
    close(): void;
    /** Closes it without waiting for the host. */
    destroy(): void;
}

/** The bastion, and its shared connection. */
export interface Bastion<C> {
    readonly host: RemoteHost;
    /** @throws BrokenConnectionError if it is unreachable, which says nothing about the hosts behind it */
    connect(): Promise<C>;
}

/** Connects to a host, making each attempt through `attempt`. @throws the errors of {@link Remote.exec} */
export type Dial<C> = (
    host: RemoteHost,
    timeout: Duration,
    bastion: Bastion<C> | undefined,
    attempt: DialAttempt,
) => Promise<C>;

/** Connections are retried within this time, for a host that is booting. */
const DIAL_TIMEOUT = Duration.seconds(5);
const DEFAULT_TIMEOUT = Duration.seconds(30);

type Pending<C> = Promise<{ readonly connection: C; readonly limit: SessionLimit }>;

/** Runs commands over one connection for each host, opened at the first command and kept until `close`. */
export class PooledRemote<C extends Connection> implements Remote, Tunnels {
    private readonly connections = new Map<string, Pending<C>>();
    private readonly backoffs = new Map<string, DialAttempt>();
    private readonly handshakes = handshakeLimit();
    private isClosed = false;

    constructor(
        private readonly dial: Dial<C>,
        private readonly options: PoolOptions,
    ) {}

    /**
     * A broken connection is dropped from the pool immediately. A connection through a bastion does not close when the
     * host behind it dies, until the bastion notices that itself.
     */
    async exec(host: RemoteHost, command: string, options: ExecOptions = {}): Promise<ExecResult> {
        const pending = this.connection(host, this.bastion());
        const { connection, limit } = await pending;
        const timeout = this.raised(options.timeout ?? DEFAULT_TIMEOUT);
        try {
            return await limit(async () => {
                await verifyLock();
                return runCommand(connection, { host, command, stdin: options.stdin, timeout }, this.options.sudo);
            }, timeout);
        } catch (error) {
            if (error instanceof BrokenConnectionError) this.forget(host, pending);
            throw error;
        }
    }

    async connect(host: RemoteHost, port: number, address = "127.0.0.1"): Promise<Duplex> {
        // An abandoned API request may still ask for a tunnel after `close`.
        if (this.isClosed) throw new BrokenConnectionError(host.name, "its SSH connection has closed");
        return (await this.connection(host, this.bastion())).connection.forward(port, address);
    }

    close(): void {
        this.isClosed = true;
        for (const pending of this.connections.values()) {
            pending.then(({ connection }) => connection.close()).catch(() => undefined);
        }
        this.connections.clear();
    }

    private raised(timeout: Duration): Duration {
        const { minTimeout = timeout } = this.options;
        return minTimeout.isLongerThan(timeout) ? minTimeout : timeout;
    }

    private connection(host: RemoteHost, bastion?: Bastion<C>, throttle: Limit = this.handshakes): Pending<C> {
        const known = this.connections.get(keyOf(host));
        if (known) return known;
        const timeout = this.options.dialTimeout ?? this.raised(DIAL_TIMEOUT);
        const attempt = this.backoffs.getOrInsertComputed(keyOf(host), () => dialBackoff());
        const pending: Pending<C> = throttle(() => this.dial(host, timeout, bastion, attempt)).then((connection) => {
            connection.onClose(() => this.forget(host, pending));
            return { connection, limit: sessionLimit() };
        });
        this.connections.set(keyOf(host), pending);
        pending.catch(() => this.forget(host, pending));
        return pending;
    }

    private forget(host: RemoteHost, pending: Pending<C>): void {
        if (this.connections.get(keyOf(host)) !== pending) return;
        this.connections.delete(keyOf(host));
        pending.then(({ connection }) => connection.destroy()).catch(() => undefined);
    }

    private bastion(): Bastion<C> | undefined {
        if (this.options.proxy === undefined) return undefined;
        const { host: address, ...ssh } = this.options.proxy;
        const host: RemoteHost = { name: `bastion ${address}`, address, ssh };
        const connect = async () => {
            try {
                // Bypasses the handshake limit: the handshakes that hold its slots are waiting for this one.
                return (await this.connection(host, undefined, (work) => work())).connection;
            } catch (error) {
                if (error instanceof UnreachableError)
                    throw new BrokenConnectionError(host.name, `${error.what}; no host is reachable`);
                throw error;
            }
        };
        return { host, connect };
    }
}

/**
 * The key includes the host key: a removed host must not get the connection to the machine that has its address now.
 */
function keyOf(host: RemoteHost): string {
    return `${host.ssh.user}@${dialTarget(host)} ${host.ssh.hostKey}`;
}

/** For one connection. sshd does not announce a lower MaxSessions, so a refused command is retried when another has finished. */
function sessionLimit(): SessionLimit {
    const limit = pLimit(MAX_SESSIONS);
    const waiting = new Set<() => void>();
    const sessionFreed = () =>
        new Promise<void>((resolve) => {
            const wake = (): void => {
                waiting.delete(wake);
                clearTimeout(timer);
                resolve();
            };
            const timer = setTimeout(wake, RETRY_MS);
            waiting.add(wake);
        });
    return (command, timeout) =>
        limit(async () => {
            const end = systemClock.monotonic() + timeout.milliseconds;
            for (;;) {
                try {
                    const result = await command();
                    [...waiting][0]?.();
                    return result;
                } catch (error) {
                    if (!(error instanceof SessionRefusedError) || systemClock.monotonic() >= end) throw error;
                }
                await sessionFreed();
            }
        });
}

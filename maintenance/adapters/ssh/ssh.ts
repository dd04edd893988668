import type { Duplex } from "node:stream";
import type { Client, ClientChannel } from "ssh2";
import { remoteCommand } from "../../../steps/remoteCommand";
import { type Connection, type Dial, type PoolOptions, PooledRemote } from "./pooledRemote";
import { RemoteError, type Remote, type RemoteHost, type Tunnels, SessionRefusedError } from "./remote";
import { type Output, type Session, SIGNALLED } from "./runCommand";
import { DEFAULT_USER, dial, type SshIdentity, type Transport } from "./sshDial";
import { forward } from "./sshForward";

export interface SshOptions extends PoolOptions {
    readonly identity: SshIdentity;
}

/** Runs commands with the built-in SSH client, which accepts only pinned host keys. */
export function openSsh(options: SshOptions): Remote & Tunnels {
    const connect: Dial<ClientConnection> = async (host, timeout, bastion, attempt) => {
        const transport: Transport | undefined =
            bastion &&
            (async (milliseconds) => forward((await bastion.connect()).client, bastion.host, host, milliseconds));
        return new ClientConnection(await dial(host, options.identity, timeout, transport, attempt), host);
    };
    return new PooledRemote(connect, options);
}

class ClientConnection implements Connection {
    readonly plainCommand: string;

    constructor(
        readonly client: Client,
        private readonly host: RemoteHost,
    ) {
        this.plainCommand = remoteCommand(host.ssh.user ?? DEFAULT_USER);
        // A bastion's connection has a listener for each host that is being dialed.
        client.setMaxListeners(0);
    }

    onClose(listener: () => void): void {
        this.client.on("error", listener).on("end", listener).on("close", listener);
    }

    start(command: string, output: Output): Session {
        const { client, host } = this;
        let channel: ClientChannel | undefined;
        let isAborted = false;
        const { promise: opened, resolve: announce } = Promise.withResolvers<void>();
        let lost: () => void;
        const exit = new Promise<number | undefined>((resolve, reject) => {
            lost = () => resolve(undefined);
            const started = (error: Error | undefined, given: ClientChannel) => {
                if (error && "reason" in error && typeof error.reason === "number")
                    return reject(new SessionRefusedError(host.name));
                if (error) return reject(new RemoteError(host.name, `cannot start a command: ${error.message}`));
                channel = given;
                serverCloses(given);
                collect(given, output, resolve);
                if (isAborted) given.close();
                else announce();
            };
            client.on("close", lost);
            try {
                client.exec(command, started);
            } catch {
                // ssh2's "Not connected": the connection has closed, but the client has not emitted that yet.
                lost();
            }
        });
        return {
            opened,
            exit: exit.finally(() => client.off("close", lost)),
            write: (text) => void channel?.write(text),
            // After `end`, ssh2 would postpone `close` until the host has read all input.
            end: (text) => void channel?.write(text, () => channel?.end()),
            abort() {
                isAborted = true;
                channel?.close();
            },
        };
    }

    forward(port: number, address: string): Promise<Duplex> {
        return new Promise((resolve, reject) => {
            const fail = (why: string) =>
                reject(new RemoteError(this.host.name, `cannot connect to port ${port} through SSH: ${why}`));
            try {
                this.client.forwardOut("127.0.0.1", 0, address, port, (error, stream) => {
                    if (error === undefined) resolve(stream);
                    else fail(`${error.message}; if the port is open, enable AllowTcpForwarding in its sshd`);
                });
            } catch {
                fail("its SSH connection has closed");
            }
        });
    }

    close(): void {
        this.client.end();
    }

    destroy(): void {
        this.client.destroy();
    }
}

/**
 * Lets the server close the channel. By default, ssh2 closes a channel as soon as both directions have ended (Node's
 * autoDestroy). sshd then never sends an exit status that is still pending, and a busy sshd sends it after the output.
 */
function serverCloses(channel: ClientChannel): void {
    const { _readableState, _writableState } = channel as unknown as Record<string, { autoDestroy: boolean }>;
    for (const state of [_readableState, _writableState]) if (state !== undefined) state.autoDestroy = false;
}

function collect(channel: ClientChannel, output: Output, done: (code: number | undefined) => void): void {
    let code: number | undefined;
    channel.on("data", (chunk: Buffer) => output.add("stdout", chunk));
    channel.stderr.on("data", (chunk: Buffer) => output.add("stderr", chunk));
    channel.on("exit", (status: number | null) => (code = status ?? SIGNALLED));
    channel.on("error", () => undefined);
    channel.on("close", () => done(code));
}

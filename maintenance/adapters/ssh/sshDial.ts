import type { Readable } from "node:stream";
import { Client, type ConnectConfig, type ServerHostKeyAlgorithm } from "ssh2";
import { Duration } from "../../../model/duration";
import { fingerprint, hostKeyAlgorithms } from "../../../model/hostKey";
import { systemClock } from "../../base/clock";
import { type DialAttempt, dialBackoff } from "./dialBackoff";
import {
    dialAddress,
    dialTarget,
    HostKeyError,
    loginText,
    RemoteError,
    UnreachableError,
    type RemoteHost,
} from "./remote";

/** The SSH credentials. */
export type SshIdentity = ({ readonly privateKey: string } | { readonly agentSocket: string }) & {
    /** What to do if a host refuses them, for a caller that has no `--identity`. */
    readonly advice?: string;
};

/** Credentials that come from a stack, for the steps of `pulumi up`. */
export function stackIdentity(identity: SshIdentity): SshIdentity {
    const advice =
        "privateKey" in identity
            ? "set quorate:sshPrivateKey to a key that the host accepts, and run `pulumi up`"
            : "load a key that the host accepts into the SSH agent, other than a certificate or a hardware key";
    return { ...identity, advice };
}

const PASS_IDENTITY =
    "pass the right key with --identity or load it into the SSH agent (SSH certificates and hardware security keys are not supported by the built-in client)";

/** Opens a byte stream to a host's SSH port, for example through a bastion, within `milliseconds`. */
export type Transport = (milliseconds: number) => Promise<Readable>;

/** The same default as in a stack's configuration. */
export const DEFAULT_USER = "root";
/** The same default as in a stack's configuration. */
export const DEFAULT_PORT = 22;

const RETRY_PAUSE_MILLISECONDS = 250;
const KEEPALIVE_MILLISECONDS = 5000;

/**
 * Opens one authenticated connection to the host with the pinned key. Refused and broken connections are retried until
 * the timeout, for a booting host or sshd's MaxStartups. A refused login and a wrong host key are not retried.
 * @throws UnreachableError, HostKeyError or RemoteError (login refused)
 */
export async function dial(
    host: RemoteHost,
    identity: SshIdentity,
    dialTimeout: Duration,
    transport?: Transport,
    attempt: DialAttempt = dialBackoff(),
): Promise<Client> {
    const end = systemClock.monotonic() + dialTimeout.milliseconds;
    let seen: UnreachableError | undefined;
    for (;;) {
        try {
            return await attempt(() => dialOnce(host, identity, Math.max(1, end - systemClock.monotonic()), transport));
        } catch (error) {
            if (!(error instanceof UnreachableError)) throw error;
            // The last attempt often has no time left, so the previous attempt's error is more informative.
            if (systemClock.monotonic() + RETRY_PAUSE_MILLISECONDS >= end) throw seen ?? error;
            seen = error;
            await systemClock.pause(RETRY_PAUSE_MILLISECONDS);
        }
    }
}

async function dialOnce(
    host: RemoteHost,
    identity: SshIdentity,
    milliseconds: number,
    transport?: Transport,
): Promise<Client> {
    const where = dialTarget(host);
    const [type = "", encoded = ""] = (host.ssh.hostKey ?? "").trim().split(/\s+/);
    const pinned = Buffer.from(encoded, "base64");
    let refused: Buffer | undefined;
    const translate = ({ message, level }: Error & { level?: string }): RemoteError => {
        if (refused !== undefined || /no matching host key/.test(message)) {
            const found = refused === undefined ? "a host without a key of that type" : fingerprint(refused);
            return new HostKeyError(
                host.name,
                `host key mismatch at ${where}: expected ${type} ${fingerprint(pinned)}, found ${found}; if the host was ` +
                    "reinstalled, pin its new key in the configuration",
            );
        }
        if (level !== "client-authentication" && level !== "agent")
            return new UnreachableError(host.name, `cannot connect to SSH at ${where}: ${message}`);
        const { advice = PASS_IDENTITY } = identity;
        return new RemoteError(host.name, `login ${loginText(host)} refused: ${message}; ${advice}`);
    };
    const sock = await transport?.(milliseconds);
    const config: ConnectConfig = {
        host: dialAddress(host),
        port: host.ssh.port ?? DEFAULT_PORT,
        username: host.ssh.user ?? DEFAULT_USER,
        readyTimeout: milliseconds,
        keepaliveInterval: KEEPALIVE_MILLISECONDS,
        keepaliveCountMax: 2,
        algorithms: { serverHostKey: hostKeyAlgorithms(type) as ServerHostKeyAlgorithm[] },
        hostVerifier(key: Buffer) {
            if (key.equals(pinned)) return true;
            refused = key;
            return false;
        },
        ...(sock === undefined ? {} : { sock }),
        ...("privateKey" in identity ? { privateKey: identity.privateKey } : { agent: identity.agentSocket }),
    };
    return new Promise((resolve, reject) => {
        const client = new Client();
        let settled = false;
        const fail = (error: Error) => {
            if (settled) return;
            settled = true;
            clearTimeout(timer);
            client.destroy();
            reject(error);
        };
        const unreachable = (why: string) =>
            fail(new UnreachableError(host.name, `cannot connect to SSH at ${where}: ${why}`));
        const timer = setTimeout(
            () => unreachable(`no response within ${Duration.milliseconds(milliseconds)}`),
            milliseconds,
        );
        client.on("ready", () => {
            settled = true;
            clearTimeout(timer);
            client.on("error", () => client.destroy());
            resolve(client);
        });
        client.on("error", (error) => fail(translate(error)));
        client.on("close", () => unreachable("the connection was closed during the handshake"));
        try {
            client.connect(config);
            // Before the handshake: with Nagle's algorithm its small packets wait for delayed ACKs, 40 ms each time.
            client.setNoDelay(true);
        } catch (error) {
            fail(new RemoteError(host.name, `cannot connect to ${where}: ${(error as Error).message}`));
        }
    });
}

import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { Client, type ServerHostKeyAlgorithm, utils } from "ssh2";
import type { ClusterConfig } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { fieldsOf, hostKeyAlgorithms } from "../../../model/hostKey";
import { sshAddressOf, sshLogin } from "../../../model/hosts";

type SshTargets = Pick<ClusterConfig, "ssh" | "hosts">;

type Server = NonNullable<ClusterConfig["ssh"]["proxy"]>;

const TIMEOUT_MILLISECONDS = 60_000;
/** SSH_AGENTC_REQUEST_IDENTITIES, after its length. */
const REQUEST_IDENTITIES = Buffer.from([0, 0, 0, 1, 11]);
/** The response's message type and number of keys. */
const HEADER_BYTES = 5;

/**
 * Pulumi's `command` plugin can log in with certificates and hardware security keys, but `quorate` cannot, so it could
 * neither maintain nor destroy such a cluster. If the agent holds any, logs in to every host without them and runs nothing.
 * @throws ConfigError for the first login that fails
 */
export async function requireCliLogin({ ssh, hosts }: SshTargets, agent: string): Promise<void> {
    if (!(await hasUnusableKey(agent))) return;
    const { proxy } = ssh;
    const bastion = proxy && (await logIn(proxy, agent).catch(refusal(`bastion ${proxy.host}`)));
    try {
        for (const host of hosts) {
            const server = { host: sshAddressOf(host), hostKey: host.hostKey, ...sshLogin({ ssh }, host) };
            const client = await logIn(server, agent, bastion).catch(refusal(`${host.name} (${server.host})`));
            client.end();
        }
    } finally {
        bastion?.end();
    }
}

/**
 * Whether the agent holds a certificate or hardware key, and a login without those is rejected by the bastion or by the
 * first host that responds.
 */
export async function isCliLoginRefused({ ssh, hosts }: SshTargets, agent: string): Promise<boolean> {
    for (const host of hosts) {
        try {
            await requireCliLogin({ ssh, hosts: [host] }, agent);
            return false;
        } catch (error) {
            if (String(error).includes("authentication methods failed")) return true;
        }
    }
    return false;
}

async function hasUnusableKey(agent: string): Promise<boolean> {
    return (await agentKeys(agent)).some((key) => utils.parseKey(key) instanceof Error);
}

function refusal(server: string): (error: Error) => never {
    return (error) => {
        const message =
            "the agent holds an SSH certificate or a hardware security key, which the quorate CLI cannot use, and " +
            `without it the login to ${server} failed: ${error.message.trim()}; make sure that every host is up and ` +
            "has a plain key in authorized_keys, and load that key with `ssh-add FILE`";
        throw new ConfigError("SSH agent", [{ path: "SSH_AUTH_SOCK", message }]);
    };
}

/** Includes the keys that ssh2 omits from its own list. Empty if the agent is unreachable, which the first step reports. */
function agentKeys(agent: string): Promise<readonly Buffer[]> {
    return new Promise((resolve) => {
        const socket = createConnection(agent, () => socket.write(REQUEST_IDENTITIES));
        let received = Buffer.alloc(0);
        socket.setTimeout(TIMEOUT_MILLISECONDS, () => socket.destroy());
        socket.on("error", () => resolve([])).on("close", () => resolve([]));
        socket.on("data", (chunk: Buffer) => {
            received = Buffer.concat([received, chunk]);
            const [response] = fieldsOf(received);
            if (response === undefined) return;
            // Each key is followed by its comment.
            resolve(fieldsOf(response.subarray(HEADER_BYTES)).filter((_, index) => index % 2 === 0));
            socket.destroy();
        });
    });
}

async function logIn({ host, port, user, hostKey }: Server, agent: string, bastion?: Client): Promise<Client> {
    const [type = "", key = ""] = hostKey.split(" ");
    const sock = bastion && (await forward(bastion, host, port));
    return new Promise((resolve, reject) => {
        const client = new Client();
        client.on("ready", () => resolve(client));
        client.on("close", () => reject(new Error("the connection was closed")));
        client.on("error", (error) => {
            reject(error);
            client.destroy();
        });
        client.connect({
            host,
            port,
            username: user,
            agent,
            readyTimeout: TIMEOUT_MILLISECONDS,
            algorithms: { serverHostKey: hostKeyAlgorithms(type) as ServerHostKeyAlgorithm[] },
            hostVerifier: (presented: Buffer) => presented.equals(Buffer.from(key, "base64")),
            ...(sock && { sock }),
        });
    });
}

function forward(bastion: Client, host: string, port: number): Promise<Duplex> {
    return new Promise((resolve, reject) => {
        const timeout = new Error(`no response through the bastion within ${TIMEOUT_MILLISECONDS / 1000}s`);
        setTimeout(reject, TIMEOUT_MILLISECONDS, timeout).unref();
        bastion.forwardOut("127.0.0.1", 0, host, port, (error, stream) => (error ? reject(error) : resolve(stream)));
    });
}

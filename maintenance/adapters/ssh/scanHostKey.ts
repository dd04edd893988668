import { Client, type ServerHostKeyAlgorithm } from "ssh2";
import type { Duration } from "../../../model/duration";
import { hostKeyAlgorithms } from "../../../model/hostKey";

/** The shortest keys first. A host presents the first of these that it has. */
const PREFERRED: ServerHostKeyAlgorithm[] = [
    "ssh-ed25519",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ecdsa-sha2-nistp521",
    "rsa-sha2-512",
    "rsa-sha2-256",
];

/**
 * The public key that a host presents, as `ssh-keyscan` prints it without the host name. It does not log in, and does
 * not verify the key: the operator must confirm it.
 * @param types the key types to prefer, such as `ssh-rsa`
 * @throws Error with the reason if no key is received
 */
export function scanHostKey(
    address: string,
    port: number,
    timeout: Duration,
    types: readonly string[],
): Promise<string> {
    const wanted = types.flatMap(hostKeyAlgorithms);
    const algorithms = PREFERRED.toSorted((a, b) => Number(wanted.includes(b)) - Number(wanted.includes(a)));
    return new Promise((resolve, reject) => {
        const client = new Client();
        const fail = (why: string) => {
            client.destroy();
            reject(new Error(why));
        };
        const timer = setTimeout(() => fail(`no response within ${timeout}`), timeout.milliseconds);
        client.on("error", (error) => fail(error.message));
        client.on("close", () => {
            clearTimeout(timer);
            fail("the connection closed before the host sent a key");
        });
        client.connect({
            host: address,
            port,
            username: "nobody",
            readyTimeout: 0,
            algorithms: { serverHostKey: algorithms },
            hostVerifier: (key: Buffer) => {
                const type = key.toString("latin1", 4, 4 + key.readUInt32BE());
                resolve(`${type} ${key.toString("base64")}`);
                return false;
            },
        });
    });
}

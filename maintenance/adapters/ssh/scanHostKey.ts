import { Client, type ServerHostKeyAlgorithm } from "ssh2";
import type { Duration } from "../../../model/duration";

/** The shortest keys first: a host shows the first of these that it has. */
const PREFERRED: ServerHostKeyAlgorithm[] = [
    "ssh-ed25519",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ecdsa-sha2-nistp521",
    "rsa-sha2-512",
    "rsa-sha2-256",
];

/**
 * The public key that a host shows to whoever connects, as `ssh-keyscan` prints it without the host. Nobody logs in, and
 * nothing proves yet that it is the host's own: that is for a person to say.
 * @throws Error saying why there is none
 */
export function scanHostKey(address: string, port: number, timeout: Duration): Promise<string> {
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
            algorithms: { serverHostKey: PREFERRED },
            hostVerifier: (key: Buffer) => {
                const type = key.toString("latin1", 4, 4 + key.readUInt32BE());
                resolve(`${type} ${key.toString("base64")}`);
                return false;
            },
        });
    });
}

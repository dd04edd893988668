import { createCipheriv, createHmac, createPublicKey, diffieHellman, generateKeyPairSync, hkdfSync } from "node:crypto";
import { bech32 } from "@scure/base";

/** A replacement header that lets another recipient decrypt an age file. */
export interface ForeignHeader {
    readonly header: Buffer;
    /** The length of the file's original header, in bytes. */
    readonly ownLength: number;
}

/** SubjectPublicKeyInfo of X25519 keys up to the key itself (RFC 8410, section 4). */
const X25519_PREFIX = Buffer.from("302a300506032b656e032100", "hex");

/**
 * Lets another key decrypt this one age file. The file key is unwrapped here and wrapped again for the recipient, so
 * the operator's secret key never reaches the host that decrypts (C2SP age specification, "Header" and "The X25519
 * recipient type").
 * @param fileStart the start of the file, including its whole header
 * @param identities secret keys, in the format of `age-keygen`
 * @param recipient the other public key, `age1...`
 * @throws Error if no identity decrypts the file, or its header was modified
 */
export async function headerFor(fileStart: Buffer, identities: string, recipient: string): Promise<ForeignHeader> {
    const mac = fileStart.indexOf("\n--- ");
    const ownLength = fileStart.indexOf("\n", mac + 1) + 1;
    if (mac === -1 || ownLength === 0) throw new Error("the file has no age header; it is damaged");
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- slow to load, and `quorate status` does not need it
    const { Decrypter } = require("age-encryption") as typeof import("age-encryption");
    const decrypter = new Decrypter();
    identitiesIn(identities).forEach((identity) => decrypter.addIdentity(identity));
    const fileKey = Buffer.from(await decrypter.decryptHeader(fileStart.subarray(0, ownLength)));
    const start = `age-encryption.org/v1\n${wrapped(fileKey, recipient)}\n---`;
    const code = createHmac("sha256", derive(fileKey, "", "header"))
        .update(start)
        .digest();
    return { header: Buffer.from(`${start} ${unpadded(code)}\n`), ownLength };
}

/** The secret keys of a file, which may have comments. */
function identitiesIn(text: string): readonly string[] {
    return text
        .split("\n")
        .map((line) => line.trim())
        .filter((line) => line !== "" && !line.startsWith("#"));
}

function wrapped(fileKey: Buffer, recipient: string): string {
    const key = Buffer.from(bech32.decodeToBytes(recipient).bytes);
    const own = generateKeyPairSync("x25519");
    const share = own.publicKey.export({ format: "der", type: "spki" }).subarray(X25519_PREFIX.length);
    const publicKey = createPublicKey({ key: Buffer.concat([X25519_PREFIX, key]), format: "der", type: "spki" });
    const secret = diffieHellman({ privateKey: own.privateKey, publicKey });
    const wrappingKey = derive(secret, Buffer.concat([share, key]), "age-encryption.org/v1/X25519");
    // Each wrapping key is used only once, so the nonce may be all zeros.
    const cipher = createCipheriv("chacha20-poly1305", wrappingKey, Buffer.alloc(12), { authTagLength: 16 });
    const body = Buffer.concat([cipher.update(fileKey), cipher.final(), cipher.getAuthTag()]);
    return `-> X25519 ${unpadded(share)}\n${unpadded(body)}`;
}

function derive(secret: Buffer, salt: Buffer | string, purpose: string): Buffer {
    return Buffer.from(hkdfSync("sha256", secret, salt, purpose, 32));
}

function unpadded(bytes: Buffer): string {
    return bytes.toString("base64").replace(/=+$/, "");
}

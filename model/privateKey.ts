import { utils } from "ssh2";

/** Explanations for a key that the SSH library cannot parse. The first matching pattern applies. */
const CAUSES: readonly (readonly [looks: RegExp, cause: string])[] = [
    [/^$/, "is empty"],
    [/^\[secret\]$/, "is Pulumi's placeholder for a secret"],
    [/BEGIN (\w+ )?PUBLIC KEY|^(ssh|ecdsa|sk)-\S+ AAAA/, "is a public key"],
    [/BEGIN CERTIFICATE/, "is a certificate"],
    [/BEGIN ENCRYPTED PRIVATE KEY/, "is in PKCS#8 format and protected by a passphrase"],
    [
        /BEGIN PRIVATE KEY/,
        "is in PKCS#8 format, which is not supported (`ssh-keygen -p -N '' -f COPY` converts a copy of an RSA or ECDSA key)",
    ],
    [/^PuTTY-User-Key-File/, "is in PuTTY's format (`puttygen FILE -O private-openssh -o NEW` converts it)"],
    [/^AGE-SECRET-KEY-/m, "is an age key, not an SSH key"],
    [/BEGIN \w+ PRIVATE KEY/, "is truncated or damaged"],
];

/** Why a text cannot be used to log in over SSH, if so. Never quotes the text. */
export function privateKeyProblem(text: string): string | undefined {
    const parsed = utils.parseKey(text) as ReturnType<typeof utils.parseKey> | undefined;
    if (parsed !== undefined && !(parsed instanceof Error))
        return parsed.isPrivateKey() ? undefined : "is a public key";
    const message = parsed?.message ?? "";
    if (/passphrase/i.test(message)) return "is protected by a passphrase";
    if (/private key type: sk-/.test(message))
        return "belongs to a hardware security key, which quorate does not support, even in the SSH agent";
    return CAUSES.find(([pattern]) => pattern.test(text.trim()))?.[1] ?? "is not an SSH private key";
}

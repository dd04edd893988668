import { Decrypter } from "age-encryption";
import type { ConfigError } from "../../model/configError";
import { readTextFile, type TextFileKind } from "../base/textFile";
import { usageError } from "./usageError";

const USE_KEYGEN_FILE = "use the file that `age-keygen -o` created";
const KEY_FILE: TextFileKind = { source: "--key", maxMiB: 1, remedy: USE_KEYGEN_FILE, lenient: true };
/** Also as age-keygen prints it to a terminal, from where it gets copied together with the secret key. */
const PUBLIC_KEY = /^(public key: *)?age1[a-z0-9]+$/i;

/**
 * Reads the secret keys of the file that `--key` names, one per line. No error quotes any of its content.
 * @throws ConfigError naming the file, the line and the cause
 */
export function readAgeKeyFile(file: string): string {
    const refuse = (message: string) => usageError("--key", `${file} ${message}`);
    const text = readTextFile(file, KEY_FILE);
    if (/^\s*(-----BEGIN AGE ENCRYPTED FILE|age-encryption\.org\/)/.test(text))
        throw refuse("is encrypted; if it is a key with a passphrase, pass --key <(age --decrypt FILE)");
    if (/^\s*(-----BEGIN |ssh-|ecdsa-)/.test(text)) throw refuse(`is an SSH or PEM key; ${USE_KEYGEN_FILE}`);
    const lines = text.split("\n").map((line) => line.trim());
    const keys = lines.flatMap((line, index) => {
        if (line === "" || line.startsWith("#") || PUBLIC_KEY.test(line)) return [];
        const key = line.toUpperCase();
        const problem = problemOf(key);
        if (problem !== undefined) throw refuse(`line ${index + 1} ${problem}`);
        return [key];
    });
    if (keys.length > 0) return keys.join("\n");
    const found = lines.some((line) => PUBLIC_KEY.test(line)) ? "a public key, which cannot decrypt" : "no secret key";
    throw refuse(`holds ${found}; ${USE_KEYGEN_FILE}`);
}

/** For a command that cannot continue without a key. @param directory where it has looked for one */
export function missingKeyError(directory: string): ConfigError {
    return usageError(
        "--key",
        `is missing, and ${directory} has no key; use the file that \`quorate init\` or \`age-keygen -o\` created`,
    );
}

function problemOf(key: string): string | undefined {
    if (key.startsWith("AGE-PLUGIN-")) return `is a key of an age plugin, which is not supported; ${USE_KEYGEN_FILE}`;
    if (!key.startsWith("AGE-SECRET-KEY-")) return "is not an age secret key; expected AGE-SECRET-KEY-1... alone";
    try {
        new Decrypter().addIdentity(key);
        return undefined;
    } catch {
        // The library's message quotes the key.
        return "is a mistyped or incomplete secret key: its checksum does not match; compare it with the original";
    }
}

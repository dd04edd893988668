import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, readdirSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { ConfigError } from "../../model/configError";
import { errorLine } from "../base/errors";
import type { Io } from "../base/io";
import { operatorHome } from "../base/operator";
import { replaceFile } from "../base/replaceFile";
import { readAgeKeyFile } from "./ageKeyFile";

// The age keys on the operator's machine. `quorate init` creates them, and commands use them when `--key` is missing.

/** An age key pair, and the file that holds its secret key. */
export interface SnapshotKey {
    readonly file: string;
    /** The secret key. */
    readonly identity: string;
    readonly recipient: string;
}

/** `$XDG_DATA_HOME/quorate/keys`, by default under `~/.local/share`. @throws ConfigError without a home directory */
export function keysDirectory({ XDG_DATA_HOME = "" }: NodeJS.ProcessEnv): string {
    // A relative path would lead into the project.
    return join(isAbsolute(XDG_DATA_HOME) ? XDG_DATA_HOME : join(operatorHome(), ".local/share"), "quorate/keys");
}

/** Generates a key without saving it. Its file is named after the public key, so it never replaces another. */
export async function newSnapshotKey(cluster: string, environment: NodeJS.ProcessEnv): Promise<SnapshotKey> {
    const identity = await generateX25519Identity();
    const recipient = await identityToRecipient(identity);
    return { file: join(keysDirectory(environment), `${cluster}-${recipient.slice(0, 16)}.key`), identity, recipient };
}

/** Saves a key durably, in the format of `age-keygen`, and readable only by its owner. @throws ConfigError */
export function saveSnapshotKey({ file, identity, recipient }: SnapshotKey): void {
    const directory = dirname(file);
    try {
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        // A home directory may itself be a git repository.
        replaceFile(join(directory, ".gitignore"), "*\n");
        replaceFile(file, `# public key: ${recipient}\n${identity}\n`, 0o600);
        const descriptor = openSync(directory, "r");
        fsyncSync(descriptor);
        closeSync(descriptor);
    } catch (error) {
        const message = `the snapshot key cannot be stored there: ${errorLine(error)}; set XDG_DATA_HOME to a persistent directory of your own`;
        throw new ConfigError("environment", [{ path: directory, message }]);
    }
}

/** The keys in the `*.key` files of {@link keysDirectory}. What cannot be read is a warning, and hides no other key. */
export async function storedSnapshotKeys({ environment, stderr }: Io): Promise<SnapshotKey[]> {
    const orNone = (read: () => string[]): string[] => {
        try {
            return read();
        } catch (error) {
            const why = error instanceof ConfigError ? error.problems[0]?.message : errorLine(error);
            stderr.write(`quorate: warning: skipping a snapshot key: ${why}\n`);
            return [];
        }
    };
    const files = orNone(() => {
        const directory = keysDirectory(environment);
        return existsSync(directory) ? readdirSync(directory).map((name) => join(directory, name)) : [];
    });
    const keys = files
        .filter((file) => file.endsWith(".key"))
        .flatMap((file) => orNone(() => readAgeKeyFile(file).split("\n")).map((identity) => ({ file, identity })));
    return Promise.all(keys.map(async (key) => ({ ...key, recipient: await identityToRecipient(key.identity) })));
}

/**
 * The stored secret keys, one per line; undefined if there is none.
 * @param recipients selects the keys of these public keys; by default all
 */
export async function storedIdentities(io: Io, recipients?: readonly string[]): Promise<string | undefined> {
    const keys = (await storedSnapshotKeys(io)).filter(({ recipient }) => recipients?.includes(recipient) ?? true);
    return keys.map(({ identity }) => identity).join("\n") || undefined;
}

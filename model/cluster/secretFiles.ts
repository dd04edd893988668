import { z } from "zod";
import { parseConfig } from "../parseConfig";
import { EXTENSIBLE, type Extensible, SECRET_FILES, filesSchema } from "./extraSettings";

/** The content of files, by component and name. */
export type SecretFiles = Partial<Record<Extensible, Record<string, string> | undefined>>;

const secretFilesSchema = z.strictObject(
    Object.fromEntries(EXTENSIBLE.map((component) => [component, filesSchema.optional()])),
);

/** Validates `quorate:secretFiles`. @throws ConfigError without any content */
export function parseSecretFiles(input: unknown): SecretFiles {
    return parseConfig(secretFilesSchema, input, SECRET_FILES);
}

/**
 * Parses a configuration as if the secret files were among its components' `files`. The parser sees only their names, because it
 * refuses a private key in the unencrypted configuration.
 */
export function parseWithSecretFiles<T>(input: unknown, secrets: SecretFiles, parse: (input: unknown) => T): T {
    const config = parse(withFiles(input, secrets, () => ""));
    return withFiles(config, secrets, (content) => content) as T;
}

function withFiles(cluster: unknown, secrets: SecretFiles, contentOf: (secret: string) => string): unknown {
    return EXTENSIBLE.reduce<unknown>((result, component) => {
        const files = Object.entries(secrets[component] ?? {});
        return files.reduce(
            (at, [name, secret]) => withValue(at, [component, "files", name], contentOf(secret)),
            result,
        );
    }, cluster);
}

/** A copy with a value at a path. What is neither a map nor empty stays, for the parser to report. */
function withValue(parent: unknown, [key, ...rest]: readonly string[], value: string): unknown {
    if (key === undefined) return value;
    const map: unknown = parent === undefined || parent === null || parent === "" ? {} : parent;
    if (typeof map !== "object" || map === null || Array.isArray(map)) return parent;
    return { ...map, [key]: withValue(Reflect.get(map, key), rest, value) };
}

import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { brotliDecompressSync } from "node:zlib";

/** The directory of fixtures that the released version wrote. Its README explains how each was created. */
export const RELEASED = path.resolve(__dirname, "../../fixtures/released");

/** A fixture's content, decompressed. */
export function releasedBytes(name: string): Buffer {
    const bytes = readFileSync(path.join(RELEASED, name));
    return name.endsWith(".br") ? brotliDecompressSync(bytes) : bytes;
}

export const releasedText = (name: string) => releasedBytes(name).toString();
export const releasedJson = (name: string) => JSON.parse(releasedText(name));
export const releasedNames = (directory: string) => readdirSync(path.join(RELEASED, directory)).sort();

/** Every value of a JSON document by its path. */
export function leaves(value: unknown, at = ""): [path: string, value: unknown][] {
    if (typeof value !== "object" || value === null) return [[at, value]];
    if (Object.keys(value).length === 0) return [[at, JSON.stringify(value)]];
    return Object.entries(value).flatMap(([key, inner]) => leaves(inner, `${at}/${key}`));
}

/** Paths of stored values that were dropped or changed on reading. Fields added since are fine. */
export function lostFields(stored: unknown, read: unknown): string[] {
    const found = new Map(leaves(read));
    return leaves(stored).flatMap(([at, value]) => (found.get(at) === value ? [] : [at]));
}

/** A resource in the output of `pulumi stack export`. */
export interface StoredResource {
    readonly urn: string;
    readonly type: string;
    readonly id?: string;
    readonly inputs?: Record<string, unknown>;
    readonly outputs?: Record<string, unknown>;
}

/** The labs whose stacks are stored. */
export const PROFILES = releasedNames("pulumi").map((file) => path.basename(file, ".json.br"));

/** A stack of a lab profile with its secrets in clear text. */
export function releasedStack(profile: string, layer: "cluster" | "workloads" = "cluster") {
    const { config, state } = JSON.parse(releasedText(`pulumi/${profile}.json.br`), (_, value) =>
        typeof value?.plaintext === "string" ? JSON.parse(value.plaintext) : value,
    )[layer];
    const resources: StoredResource[] = state.deployment.resources;
    return {
        config: Object.fromEntries(Object.entries<{ value: string }>(config).map(([key, { value }]) => [key, value])),
        resources,
        outputs: resources.find(({ type }) => type === "pulumi:pulumi:Stack")!.outputs!,
    };
}

/** The commands of a stack that run `quorate leave`. */
export function leaveCommands(profile: string): StoredResource[] {
    return releasedStack(profile).resources.filter(
        ({ type, inputs }) =>
            type === "command:local:Command" && /quorate\/leave/.test(`${inputs?.delete ?? inputs?.create}`),
    );
}

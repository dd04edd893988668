import { homedir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { parseDocument } from "yaml";
import { ConfigError } from "../../../../model/configError";
import { QUORATE_REMEDIES, type Remedies } from "../../../../model/remedies";
import { attempt } from "../../../../model/attempt";
import { isRecord } from "../../../../model/records";

/** A kubeconfig's text, and the directory against which its relative file names are resolved. */
export interface KubeconfigSource {
    /** Where it came from, for messages. */
    readonly subject: string;
    readonly text: string;
    readonly directory?: string | undefined;
    /** The context to use instead of its current one. */
    readonly context?: string | undefined;
    /** How to get another; by default, from the stack. */
    readonly remedies?: Remedies | undefined;
}

/** Size limit of a kubeconfig file. */
export const KUBECONFIG_MAX_MIB = 16;

/** The lists of a kubeconfig, each with the key that holds an entry's settings. */
export const LISTS = { clusters: "cluster", users: "user", contexts: "context" } as const;

/** Parser options: kubectl reads only the first document, and the last of two equal keys. */
export const AS_KUBECTL = { merge: true, uniqueKeys: false, logLevel: "silent" } as const;

/** The top level of a kubeconfig. */
export type KubeconfigData = Readonly<Record<string, unknown>>;

/** A cluster, user or context. */
export interface KubeconfigEntry {
    readonly name: string;
    readonly settings: Readonly<Record<string, unknown>>;
}

/** The files that kubectl reads, whether or not they exist: those of `$KUBECONFIG`, else `~/.kube/config`. */
export function kubeconfigPaths(environment: NodeJS.ProcessEnv): readonly [string, ...string[]] {
    const [first, ...others] = (environment.KUBECONFIG ?? "").split(delimiter).filter((path) => path !== "");
    return [first ?? join(environment.HOME ?? homedir(), ".kube", "config"), ...others];
}

/**
 * Parses a kubeconfig; an empty one has no keys.
 * @throws ConfigError that says what the text is instead, without quoting it: parsers quote the line, which may hold a private key
 */
export function parseKubeconfig({ subject, text, remedies = QUORATE_REMEDIES }: KubeconfigSource): KubeconfigData {
    const refuse = (message: string) => new ConfigError(subject, [{ path: "(whole)", message }]);
    if (text.trim() === "[secret]") {
        throw refuse("is Pulumi's placeholder for a secret; save it with `quorate kubeconfig`, or add --show-secrets");
    }
    const document = parseDocument(text, AS_KUBECTL);
    const [error] = document.errors;
    if (error !== undefined) {
        const cause = error.code.toLowerCase().replaceAll("_", " ");
        throw refuse(`is not valid YAML at line ${error.linePos?.[0].line} (${cause}); fix that line`);
    }
    const data = attempt((): unknown => document.toJS({ maxAliasCount: 10_000 }) ?? {});
    if (data === undefined) throw refuse("has a YAML alias that cannot be resolved; fix it");
    if (typeof data === "string" && data.includes("clusters:")) {
        throw refuse("is a kubeconfig inside a quoted string; save it without --json");
    }
    if (typeof data === "string" && Buffer.from(data, "base64").includes("clusters:")) {
        throw refuse("is base64-encoded; decode it with `base64 -d`");
    }
    const keys = isRecord(data) ? Object.keys(data) : ["(no map)"];
    if (keys.includes("inventory")) throw refuse("contains a stack's outputs; pass it with --outputs");
    if (!isRecord(data) || (keys.length > 0 && !keys.some((key) => TOP_LEVEL.includes(key)))) {
        throw refuse(`is not a kubeconfig; ${remedies.getKubeconfig}`);
    }
    for (const list of Object.keys(LISTS)) {
        const entries = data[list] ?? [];
        if (!Array.isArray(entries) || !entries.every((entry) => entry === null || isRecord(entry)))
            throw refuse(`has a malformed entry in ${list}; fix it`);
    }
    return data;
}

const TOP_LEVEL = ["apiVersion", "kind", "preferences", "current-context", ...Object.keys(LISTS)];

/** The entries of one list of what {@link parseKubeconfig} returned. */
export function entriesOf(data: KubeconfigData, list: keyof typeof LISTS): readonly KubeconfigEntry[] {
    return ((data[list] ?? []) as readonly unknown[]).filter(isRecord).map(({ name, [LISTS[list]]: settings }) => ({
        name: String(name),
        settings: isRecord(settings) ? settings : {},
    }));
}

const FILE_KEYS = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/**
 * One or more kubeconfigs as one, by kubectl's rules: the first entry of a name and the first current context count, and a relative
 * path starts at its own file.
 * @throws ConfigError for a file that is no kubeconfig
 */
export function combinedKubeconfig(sources: readonly KubeconfigSource[]): KubeconfigSource {
    const [only, second] = sources;
    if (only !== undefined && second === undefined) return only;
    const files = sources.map((source) => ({ directory: source.directory ?? "", data: parseKubeconfig(source) }));
    const lists = (Object.keys(LISTS) as (keyof typeof LISTS)[]).map((list) => [
        list,
        files.flatMap(({ data, directory }, index) => {
            const earlier = files.slice(0, index).flatMap((file) => entriesOf(file.data, list));
            const taken = new Set(earlier.map(({ name }) => name));
            return entriesOf(data, list)
                .filter(({ name }) => !taken.has(name))
                .map(({ name, settings }) => ({ name, [LISTS[list]]: withAbsolutePaths(settings, directory) }));
        }),
    ]);
    const current = files.map(({ data }) => data["current-context"]).find(Boolean);
    return {
        subject: sources.map(({ subject }) => subject).join(", "),
        text: JSON.stringify({ ...Object.fromEntries(lists), "current-context": current }),
    };
}

/** An entry's settings with its files, and the path of its credential plugin, resolved from the kubeconfig's directory. */
export function withAbsolutePaths(
    settings: KubeconfigEntry["settings"],
    directory: string,
): KubeconfigEntry["settings"] {
    const anchor = (key: string, value: unknown): unknown => {
        if (key === "exec" && value instanceof Object) return withAbsolutePaths({ ...value }, directory);
        if (typeof value !== "string" || value === "") return value;
        // A command without a slash is looked up in PATH.
        return FILE_KEYS.includes(key) || (key === "command" && value.includes("/"))
            ? resolve(directory, value)
            : value;
    };
    return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, anchor(key, value)]));
}

import { resolve } from "node:path";
import { entriesOf, type KubeconfigEntry, LISTS, parseKubeconfig, type KubeconfigSource } from "./kubeconfigFile";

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

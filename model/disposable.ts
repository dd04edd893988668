import { z } from "zod";
import { matchesWildcard } from "./matchesWildcard";

const ENTRY = /^[a-z0-9*-]+\/[\w.:*-]+$/;

/** An entry of the key `disposable`, or an argument of `--disposable`. */
export const disposableEntry = z.string().regex(ENTRY, "must be namespace/name, such as shop/cache or ci/*");

/** What the key `disposable` means, in a stack and in a cluster file. */
export const DISPOSABLE_DESCRIPTION =
    "Workloads, pods and PersistentVolumeClaims whose local state a drain or a host's removal may destroy, each as " +
    "`namespace/name`. `*` matches any characters.";

/** Whether one of these entries matches a `namespace/name`. */
export function isDisposable(entries: readonly string[], name: string): boolean {
    return entries.some((entry) => matchesWildcard(name, entry));
}

/** The key with these entries, as lines of YAML. */
export function disposableLines(entries: readonly string[]): string[] {
    // In YAML, a leading `*` starts an alias, and a trailing `:` a mapping.
    const quoted = (entry: string): string => (/^\*|:$/.test(entry) ? `"${entry}"` : entry);
    return ["disposable:", ...[...new Set(entries)].map((entry) => `  - ${quoted(entry)}`)];
}

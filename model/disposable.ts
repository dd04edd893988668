import { z } from "zod";
import { matchesWildcard } from "./matchesWildcard";

const ENTRY = /^(pvc:|force:)?[a-z0-9*-]+\/[\w.:*-]+$|^[a-z0-9*-]+\/[\w.:*-]+\/[a-z0-9:*-]+$/;

/** The forms of an entry, for a message about a wrong one. */
export const DISPOSABLE_FORMS =
    "namespace/name, namespace/name/volume, pvc:namespace/name or force:namespace/name, such as shop/cache";

/** An entry of the key `disposable`, or an argument of `--disposable`. */
export const disposableEntry = z.string().regex(ENTRY, `must be ${DISPOSABLE_FORMS}`);

/** What the key `disposable` means, in a stack and in a cluster file. */
export const DISPOSABLE_DESCRIPTION =
    "What a drain, a shutdown or a host's removal may destroy: `namespace/name` for the local state of a workload or " +
    "pod, `namespace/name/volume` for one of its local volumes, and `pvc:namespace/name` for a " +
    "PersistentVolumeClaim. `force:namespace/name` accepts the outage of a workload that blocks a drain. " +
    "`*` matches any part of a name.";

/** Whether one of these entries covers a subject, which has the form of an entry. A prefix is never matched by `*`. */
export function isDisposable(entries: readonly string[], subject: string): boolean {
    const prefixOf = (text: string) => /^\w+:/.exec(text)?.[0];
    const names = subject.split("/");
    const covers = (patterns: readonly string[]): boolean =>
        patterns.length <= names.length && patterns.every((each, index) => matchesWildcard(names[index] ?? "", each));
    return entries.some((entry) => prefixOf(entry) === prefixOf(subject) && covers(entry.split("/")));
}

/** The key with these entries, as lines of YAML. */
export function disposableLines(entries: readonly string[]): string[] {
    // In YAML, a leading `*` starts an alias, and a trailing `:` a mapping.
    const quoted = (entry: string): string => (/^\*|:$/.test(entry) ? `"${entry}"` : entry);
    return ["disposable:", ...[...new Set(entries)].map((entry) => `  - ${quoted(entry)}`)];
}

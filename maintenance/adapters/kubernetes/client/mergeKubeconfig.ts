import { isDeepStrictEqual } from "node:util";
import { isMap, isSeq, parseDocument, stringify, type Tags, YAMLSeq } from "yaml";
import { certificatesIn } from "../../../../model/caCertificates";
import { ConfigError } from "../../../../model/configError";
import { entriesOf, LISTS, parseKubeconfig, type KubeconfigData, type KubeconfigEntry } from "./kubeconfigFile";

/** What one cluster adds to each list of a kubeconfig. */
export type ClusterEntries = Readonly<Record<keyof typeof LISTS, KubeconfigEntry>>;

/**
 * The entries of a stack's kubeconfig under a name of their own: kubeadm calls the user of every cluster `kubernetes-admin`.
 * @throws ConfigError
 */
export function renamed(source: { readonly subject: string; readonly text: string }, name: string): ClusterEntries {
    const data = parseKubeconfig(source);
    const [cluster] = entriesOf(data, "clusters");
    const [user] = entriesOf(data, "users");
    if (cluster === undefined || user === undefined) {
        throw new ConfigError(source.subject, [
            { path: "(whole)", message: "has no cluster or no user; run `pulumi up`" },
        ]);
    }
    return {
        clusters: { ...cluster, name },
        users: { ...user, name: `admin@${name}` },
        contexts: { name, settings: { cluster: name, user: `admin@${name}` } },
    };
}

const authority = (entry?: KubeconfigEntry): unknown => entry?.settings["certificate-authority-data"];

function haveCommonCa(one: KubeconfigEntry | undefined, other: KubeconfigEntry | undefined): boolean {
    const trusted = (entry?: KubeconfigEntry) =>
        certificatesIn(Buffer.from(String(authority(entry)), "base64").toString());
    return trusted(one).some((each) => trusted(other).includes(each));
}

/** A cluster is known by its CA. During a rotation it has two, and its address stays the same. */
function isSameCluster(found: KubeconfigEntry | undefined, own: KubeconfigEntry): boolean {
    return (
        authority(found) === authority(own) ||
        (found?.settings["server"] === own.settings["server"] && haveCommonCa(found, own))
    );
}

/** The entries that a merge would overwrite although they are not an earlier merge of this cluster. */
export function conflictsIn(data: KubeconfigData, { clusters, users, contexts }: ClusterEntries): string[] {
    const named = (list: keyof typeof LISTS, name: unknown) =>
        entriesOf(data, list).find((entry) => entry.name === name);
    const isOurs = (name: unknown) => isSameCluster(named("clusters", name), clusters);
    const context = named("contexts", contexts.name)?.settings;
    // Another address of this cluster, such as one control plane's, keeps the CA from before a rotation.
    const isOurAlias = (name: unknown) =>
        isOurs(clusters.name) && haveCommonCa(named("clusters", name), named("clusters", clusters.name));
    const usedElsewhere = entriesOf(data, "contexts").some(
        ({ settings: { user, cluster } }) => user === users.name && !isOurs(cluster) && !isOurAlias(cluster),
    );
    const user = named("users", users.name);
    const isOthersUser = !named("clusters", clusters.name) && !isDeepStrictEqual(user?.settings, users.settings);
    return [
        named("clusters", clusters.name) && !isOurs(clusters.name) && `cluster "${clusters.name}" has another CA`,
        user && (usedElsewhere || isOthersUser) && `user "${users.name}" belongs to another cluster`,
        context &&
            (context["cluster"] !== clusters.name || context["user"] !== users.name) &&
            `context "${contexts.name}" has another cluster or user`,
    ].filter((conflict) => typeof conflict === "string");
}

/** Without these, a number stays the text that it was written as. */
const withoutNumbers = (tags: Tags): Tags =>
    tags.filter((tag) => typeof tag === "string" || !/:(int|float)$/.test(tag.tag));

/**
 * A kubeconfig's text with the entries added or updated. All else stays, including comments and settings that the user added to the
 * cluster or context, such as `proxy-url` and `namespace`.
 * @param text what {@link parseKubeconfig} accepts
 * @param select whether the context becomes the current one
 */
export function merged(text: string, entries: ClusterEntries, select: boolean): string {
    const document = parseDocument(text, { customTags: withoutNumbers, logLevel: "silent" });
    const [duplicate] = document.errors;
    if (duplicate !== undefined) {
        const message = `has a key twice, at line ${duplicate.linePos?.[0].line}; remove the first, which kubectl ignores`;
        throw new ConfigError("kubeconfig", [{ path: "(whole)", message }]);
    }
    // kubectl ignores further documents.
    const rest = text.slice(document.range[2]);
    // Quoted wherever kubectl, which reads YAML 1.1, would see another type.
    const node = (value: unknown) => parseDocument(stringify(value, { compat: "yaml-1.1", lineWidth: 0 })).contents;
    if (!isMap(document.contents)) document.contents = node({ apiVersion: "v1" });
    for (const [key, value] of Object.entries({ apiVersion: "v1", kind: "Config" })) {
        if (!document.has(key)) document.set(key, value);
    }
    for (const list of ["clusters", "users", "contexts"] as const) {
        const { name, settings } = entries[list];
        const found = document.get(list);
        const items = isSeq(found) && found.items.length > 0 ? found : new YAMLSeq();
        document.set(list, items);
        const entry = items.items.filter((item) => isMap(item)).find((item) => item.get("name") === name);
        const before = entry?.get(LISTS[list]);
        if (entry === undefined) items.add(node({ name, [LISTS[list]]: settings }));
        else if (list === "users" || !isMap(before)) entry.set(LISTS[list], node(settings));
        else {
            // kubectl refuses either of these together with certificate-authority-data.
            for (const key of ["certificate-authority", "insecure-skip-tls-verify"]) before.delete(key);
            for (const [key, value] of Object.entries(settings)) before.set(key, node(value));
        }
    }
    if (select) document.set("current-context", node(entries.contexts.name));
    if (text.trimStart().startsWith("{")) return `${JSON.stringify(document, null, 2)}\n`;
    return document.toString({ lineWidth: 0, indentSeq: !/^- /m.test(text) }) + rest;
}

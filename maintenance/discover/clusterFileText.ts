import { isDeepStrictEqual } from "node:util";
import { Document, isScalar, visit } from "yaml";
import type { ClusterFileInput } from "../../model/clusterFile";
import { FLOW_WIDTH } from "../base/editYaml";
import { printable } from "../base/printable";
import { disposableLines } from "../../model/disposable";
import type { LossFinding } from "../drain/checks/losses";

const HEADER = ` Written by \`quorate discover\`. Review it, and pass it to each command with --cluster.
 It contains no secret. Keep a copy: a restore needs it while the API is down.`;

const FOOTER = ` To take snapshots, create a key with \`age-keygen -o snapshots.key\`, and add its public key:
 snapshots: { recipients: [age1...] }`;

const COMMENTS: Readonly<Record<string, string>> = {
    name: "Names the run directory and the snapshots; each cluster needs its own name.",
    id: "A kubeconfig or a snapshot of another cluster is recognized by these.",
    hosts: "To log in at another name or address, add ssh: { address: DESTINATION } to a host.",
};

/** The values that differ from the defaults; undefined if there are none. */
export function withoutDefaults<T extends object>(values: T | undefined, defaults: object): Partial<T> | undefined {
    const entries = Object.entries(values ?? {}).filter(
        ([key, value]) => value !== undefined && !isDeepStrictEqual(value, Reflect.get(defaults, key)),
    );
    return entries.length === 0 ? undefined : (Object.fromEntries(entries) as Partial<T>);
}

/** The file as YAML with comments. @param hostComments by host name */
export function clusterFileText(file: ClusterFileInput, hostComments: ReadonlyMap<string, string>): string {
    const document = new Document(JSON.parse(JSON.stringify(file)));
    document.commentBefore = HEADER;
    document.comment = FOOTER;
    visit(document, {
        Pair(_, { key }, path) {
            const comment = isScalar(key) && path.length === 2 ? COMMENTS[String(key.value)] : undefined;
            if (isScalar(key) && comment !== undefined) key.commentBefore = ` ${comment}`;
        },
        Map(_, map, path) {
            if (path.length > 1) map.flow = JSON.stringify(map).length <= FLOW_WIDTH;
            const comment = map.has("role") ? hostComments.get(String(map.get("name"))) : undefined;
            if (comment !== undefined) map.commentBefore = ` ${printable(comment).replaceAll("\n", " ")}`;
        },
    });
    return document.toString({ lineWidth: 0 });
}

/** Comments for the end of the file, with the entries that would accept these losses; empty without one. */
export function disposableComments(losses: readonly LossFinding[]): string {
    const reasons = new Map(losses.flatMap(({ entries, found }) => (entries ? [[entries[0], found]] : [])));
    if (reasons.size === 0) return "";
    const [key, ...entries] = disposableLines([...reasons.keys()]);
    const lines = [...reasons.values()].map((found, index) => `${entries[index]} # ${found}`);
    return [
        "",
        "# Runs refuse to destroy this local state. Uncomment the key, and what may be lost:",
        ...[key, ...lines].map((line) => `# ${line}`),
        "",
    ].join("\n");
}

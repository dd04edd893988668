import { isDeepStrictEqual } from "node:util";
import { Document, isMap, isScalar, parseDocument } from "yaml";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { ALIASES } from "../../base/editYaml";
import { withYamlEdit, withYamlValue, type YamlEdit } from "./yamlEdit";

const KEY = "quorate:cluster";

/** Pulumi resolves merge keys (`<<`), which YAML 1.2 lacks. */
const AS_PULUMI = { merge: true };

const OVERLAP_COMMENT =
    "The default overlaps the hosts' network. Must not overlap anything that pods need to reach; cannot be " +
    "changed later.";

/** The comments that are written above the keys of a new cluster. */
const commentsFor = (stack: string): readonly (readonly [path: readonly string[], comment: string])[] => [
    [
        ["versions"],
        `To upgrade: run \`quorate versions --stack ${stack} --pin\` or change these, then \`pulumi up\` and \`quorate upgrade\`.`,
    ],
    [
        ["hosts"],
        "You can add and remove workers here. quorate does not connect to a host whose key differs from its hostKey.",
    ],
    [["endpoint"], "The address that clients connect to; cannot be changed later."],
    [
        ["endpoint", "ingress"],
        "Forwarded to the ingress controller of quorate's workloads stack. If you run no ingress controller, use [].",
    ],
    [["network"], "The network that contains all hosts."],
    [["network", "pods"], OVERLAP_COMMENT],
    [["network", "services"], OVERLAP_COMMENT],
    [["schedulePodsOnControlPlanes"], "There are no workers. Remove this when you add some."],
    [["snapshots"], "Hourly etcd snapshots. Without `stores`, they are lost with the control planes."],
    [["snapshots", "recipients"], "Public keys. `quorate init` saved the secret key outside this project."],
];

/** The configuration of a stack, in the text of its file `Pulumi.<stack>.yaml`. */
export class StackFile {
    private readonly document: Document;
    private readonly data: unknown;

    /**
     * @param text the file's content with LF line endings; "" if it does not exist yet
     * @throws ConfigError if it is not a YAML map
     */
    constructor(
        private readonly name: string,
        private readonly text: string,
    ) {
        this.document = parseDocument(text, AS_PULUMI);
        // Leave out the parser's message, because it quotes the file.
        const problems = this.document.errors.map(({ code, linePos }) => ({
            path: `line ${linePos?.[0].line}`,
            message: `is not valid YAML (${code.toLowerCase().replaceAll("_", " ")}); fix it`,
        }));
        const { contents } = this.document;
        const isEmpty = contents === null || (isScalar(contents) && contents.source === "");
        if (problems.length === 0 && !isEmpty && !isMap(contents))
            problems.push({ path: "(top level)", message: "is not a map; expected a Pulumi stack file" });
        if (problems.length > 0) throw new ConfigError(name, problems);
        try {
            this.data = this.document.toJS(ALIASES);
        } catch {
            const message = "has a YAML alias that cannot be resolved, or that expands too often; fix it";
            throw new ConfigError(name, [{ path: "(whole)", message }]);
        }
    }

    /** The value of `quorate:cluster`. @throws ConfigError if the file has none */
    get cluster(): unknown {
        if (!this.hasCluster)
            throw new ConfigError(this.name, [{ path: KEY, message: "is missing; run `quorate init`" }]);
        return (this.data as { config: Record<string, unknown> }).config[KEY];
    }

    /** The value of `snapshots.recipients`, unvalidated; empty if the file has no such list. */
    get recipients(): readonly unknown[] {
        const cluster = (this.hasCluster ? this.cluster : null) as { snapshots?: { recipients?: unknown } } | null;
        const recipients = cluster?.snapshots?.recipients;
        return Array.isArray(recipients) ? recipients : [];
    }

    get hasCluster(): boolean {
        return this.document.hasIn(["config", KEY]);
    }

    /**
     * The file's text with this cluster in it. Everything else stays as it was written.
     * @param schema the path of the JSON schema that editors use to explain the keys
     * @throws ConfigError if that would change another value
     */
    withCluster(cluster: ClusterConfigInput, schema: string, stack: string): string {
        const isJson = this.name.endsWith(".json");
        const before = isJson && this.text.trim() === "" ? "{}\n" : this.text;
        const after = withYamlValue(before, "config", KEY, commented(cluster, stack));
        if (!holdsOnlyThisChange(before, after, cluster)) {
            const message = `${KEY} cannot be written without changing other values; write config as a plain map, without YAML anchors in ${KEY}`;
            throw new ConfigError(this.name, [{ path: "config", message }]);
        }
        return isJson || /^\s*#/.test(before) ? after : `# yaml-language-server: $schema=${schema}\n\n${after}`;
    }

    /**
     * The text after these edits of `quorate:cluster`; comments and everything else stay as they were written.
     * @throws ConfigError when that would change another value
     */
    withEdits(edits: readonly YamlEdit[]): string {
        const after = edits.reduce(
            (text, edit) => withYamlEdit(text, { ...edit, path: ["config", KEY, ...edit.path] }),
            this.text,
        );
        if (holdsOnlyThisChange(this.text, after, edits.reduce(edited, this.cluster))) return after;
        const message =
            "cannot be edited without changing other values; write versions and artifacts as plain maps, without YAML anchors";
        throw new ConfigError(this.name, [{ path: KEY, message }]);
    }
}

/** A copy of plain data with one edit. */
export function edited(data: unknown, edit: YamlEdit): unknown {
    const [key, ...path] = edit.path;
    if (key === undefined) return edit.value;
    const { [key]: before, ...others } = (data ?? {}) as Record<string, unknown>;
    const after = edited(before, { ...edit, path });
    return after === undefined ? others : { ...others, [key]: after };
}

/** The cluster as a YAML document with comments. Strings that Pulumi would misread as YAML 1.1 values are quoted. */
function commented(cluster: ClusterConfigInput, stack: string): Document {
    const document = new Document(cluster, { compat: "yaml-1.1", aliasDuplicateObjects: false });
    for (const [path, comment] of commentsFor(stack)) {
        const parent = document.getIn(path.slice(0, -1));
        const pair = isMap(parent)
            ? parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1))
            : undefined;
        if (isScalar(pair?.key)) pair.key.commentBefore = ` ${comment}`;
    }
    return document;
}

function holdsOnlyThisChange(before: string, after: string, cluster: unknown): boolean {
    const result = parseDocument(after, AS_PULUMI);
    try {
        const old = (parseDocument(before, AS_PULUMI).toJS(ALIASES) ?? {}) as { readonly config?: object };
        const expected = { ...old, config: { ...old.config, [KEY]: cluster } };
        return result.errors.length === 0 && isDeepStrictEqual(result.toJS(ALIASES), expected);
    } catch {
        // An alias has lost its anchor.
        return false;
    }
}

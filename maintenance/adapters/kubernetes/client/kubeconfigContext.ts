import { z } from "zod";
import { ConfigError } from "../../../../model/configError";
import { QUORATE_REMEDIES } from "../../../../model/remedies";
import { readTextFile } from "../../../base/textFile";
import {
    entriesOf,
    KUBECONFIG_MAX_MIB,
    type KubeconfigData,
    type KubeconfigSource,
    type LISTS,
    parseKubeconfig,
    withAbsolutePaths,
} from "./kubeconfigFile";

// The settings of kubernetes.io/docs/reference/config-api/kubeconfig.v1. As in Go, null and "" mean unset.

const optional = <T extends z.ZodType>(schema: T) =>
    z.preprocess((value) => (value === null || value === "" ? undefined : value), schema.optional());
const text = optional(z.string());
const texts = optional(z.array(z.string()));
/** kubectl reads YAML 1.1, in which `yes` and `on` are true. */
const flag = optional(z.union([z.boolean(), z.stringbool()]));

const contextSchema = z.object({ cluster: text, user: text, namespace: text });

const clusterSchema = z.object({
    server: text,
    "tls-server-name": text,
    "insecure-skip-tls-verify": flag,
    "certificate-authority": text,
    "certificate-authority-data": text,
    "proxy-url": text,
    extensions: optional(z.array(z.object({ name: text, extension: z.unknown().optional() }))),
});

const execSchema = z.object({
    command: z.string(),
    apiVersion: text,
    args: texts,
    env: optional(z.array(z.object({ name: z.string(), value: text }))),
    installHint: text,
    interactiveMode: text,
    provideClusterInfo: flag,
});

const userSchema = z.object({
    "client-certificate": text,
    "client-certificate-data": text,
    "client-key": text,
    "client-key-data": text,
    token: text,
    tokenFile: text,
    username: text,
    password: text,
    as: text,
    "as-uid": text,
    "as-groups": texts,
    "as-user-extra": optional(z.record(z.string(), texts)),
    "auth-provider": optional(z.object({ name: text, config: optional(z.object({ "id-token": text })) })),
    exec: optional(execSchema),
});

/** A cluster's settings, with absolute paths. */
export type ClusterSettings = z.output<typeof clusterSchema>;
/** A user's settings, with absolute paths. */
export type UserSettings = z.output<typeof userSchema>;
/** A user's `exec`. */
export type ExecConfig = z.output<typeof execSchema>;

/** Advice for an entry that is incomplete. */
export const SAVE_AGAIN = "the kubeconfig may be truncated, so save it again";

/** The selected context and its entries. Like kubectl, checks no others. @throws ConfigError, which quotes no value */
export function selectContext(source: KubeconfigSource) {
    const { subject, remedies = QUORATE_REMEDIES } = source;
    const data = parseKubeconfig(source);
    if (Object.keys(data).length === 0)
        throw invalid(subject, "(whole)", `is empty, so it is no kubeconfig; ${remedies.getKubeconfig}`);
    const name = source.context ?? String(data["current-context"] ?? "");
    const context = entry(source, data, "contexts", name, contextSchema);
    if (context === undefined) {
        const names = entriesOf(data, "contexts").map((one) => one.name);
        const next =
            names.length === 0
                ? "it has no contexts, so it may be truncated"
                : `pass --context with one of ${names.join(", ")}`;
        const found = name ? `there is no context "${name}"` : "is not set";
        throw invalid(subject, source.context ? "--context" : "current-context", `${found}; ${next}`);
    }
    const cluster = entry(source, data, "clusters", context.cluster, clusterSchema);
    if (cluster === undefined)
        throw invalid(subject, "current-context", "names no cluster; select a context that has one");
    const { server } = cluster;
    if (server === undefined) throw invalid(subject, `clusters.${context.cluster}.server`, `is missing; ${SAVE_AGAIN}`);
    const user = entry(source, data, "users", context.user, userSchema);
    if (user === undefined && context.user !== undefined && /^https:/i.test(server))
        throw invalid(subject, "users", `there is no user "${context.user}"; ${SAVE_AGAIN}`);
    return { namespace: context.namespace, cluster: { ...cluster, server }, user: user ?? {} };
}

function entry<T>(
    { subject, directory = "" }: KubeconfigSource,
    data: KubeconfigData,
    list: keyof typeof LISTS,
    name: string | undefined,
    schema: z.ZodType<T>,
): T | undefined {
    const [found, second] = entriesOf(data, list).filter((one) => one.name === name);
    if (found === undefined) return undefined;
    if (second !== undefined) throw invalid(subject, list, `has two entries named "${name}"; remove one`);
    const parsed = schema.safeParse(withAbsolutePaths(found.settings, directory));
    if (parsed.success) return parsed.data;
    const path = [list, name, ...(parsed.error.issues[0]?.path ?? [])].join(".");
    throw invalid(subject, path, "is missing or has the wrong type; fix it, and quote text that looks like a number");
}

/** The PEM text of a setting that is either a file or embedded data. @throws ConfigError */
export function pemOf<Key extends string>(
    subject: string,
    settings: Partial<Record<NoInfer<Key | `${Key}-data`>, string | undefined>>,
    key: Key,
): string | undefined {
    const [path, data]: (string | undefined)[] = [settings[key], settings[`${key}-data`]];
    if (path && data) throw invalid(subject, key, `is set together with ${key}-data; remove one of them`);
    if (path) return readTextFile(path, { source: `${subject}: ${key}`, maxMiB: KUBECONFIG_MAX_MIB, lenient: true });
    refuseRedacted(subject, `${key}-data`, data);
    return data && Buffer.from(data, "base64").toString("utf8");
}

/** @throws ConfigError for the placeholder that kubectl prints instead of a secret */
export function refuseRedacted(subject: string, key: string, value: unknown): void {
    if (value !== "DATA+OMITTED" && value !== "REDACTED") return;
    throw invalid(subject, key, `is ${value}, as \`kubectl config view\` prints it; save the kubeconfig with --raw`);
}

/** The error for one setting of a kubeconfig. */
export function invalid(subject: string, path: string, message: string): ConfigError {
    return new ConfigError(subject, [{ path, message }]);
}

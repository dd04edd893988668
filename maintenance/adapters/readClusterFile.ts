import { parseDocument } from "yaml";
import { CLUSTER_FILE_KIND, clusterFileInventory, parseClusterFile } from "../../model/clusterFile";
import { ConfigError } from "../../model/configError";
import type { ClusterInventory } from "../../model/inventory";
import { droppedTagProblems } from "../../model/yamlTags";
import { readTextFile } from "../base/textFile";
import type { StackOutputs } from "./pulumi/stackOutputs";

const CREATE = "create it with `quorate discover --save FILE`";

/** Keys by which the files that are easily confused with a cluster file are recognized. */
const OTHER_FILES: Readonly<Record<string, string>> = {
    inventory: "contains a stack's outputs; pass it with --outputs",
    clusters: `is a kubeconfig; pass it with --kubeconfig, and for the cluster file, ${CREATE}`,
    config: "is a Pulumi stack file; pass the stack's name with --stack",
};

/** The cluster of `--cluster FILE`. @throws ConfigError with every problem at once */
export function readClusterFile(path: string): StackOutputs {
    const text = readTextFile(path, { source: "--cluster", maxMiB: 4, remedy: CREATE, lenient: true });
    return readClusterText(text, `--cluster ${path}`);
}

/** Parses a cluster file's text. Discovery checks its output with this, so it writes nothing that commands refuse. */
export function readClusterText(text: string, subject: string): StackOutputs {
    const file = parseClusterFile(parseClusterYaml(text, subject), subject);
    const inventory = clusterFileInventory(file, subject);
    requireBalancers(inventory, subject);
    return { inventory, kubeconfig: undefined, context: file.context };
}

/** A run would reboot a load balancer that the file does not describe without moving its VIP. */
function requireBalancers({ hosts, loadBalancers, balancerHook }: ClusterInventory, subject: string): void {
    if (balancerHook !== undefined) return;
    const described = loadBalancers.map(({ host }) => host);
    const problems = hosts
        .filter(({ name, role }) => role === "load-balancer" && !described.includes(name))
        .map(({ name }) => ({
            path: "balancers",
            message: `lacks the load balancer ${name}; run \`quorate discover --save FILE\`, or remove that host`,
        }));
    if (problems.length > 0) throw new ConfigError(subject, problems);
}

/** The data of a cluster file, not yet validated. @throws ConfigError that never quotes the text, which may be a kubeconfig */
export function parseClusterYaml(text: string, subject: string): object {
    const refuse = (message: string) => new ConfigError(subject, [{ path: "(whole)", message }]);
    const document = parseDocument(text, { merge: true, logLevel: "error" });
    const problems = document.errors.map(({ linePos, code }) => ({
        path: `line ${linePos?.[0].line}`,
        message: `is not valid YAML (${code.toLowerCase().replaceAll("_", " ")}); fix that line`,
    }));
    problems.push(...droppedTagProblems(text));
    if (problems.length > 0) throw new ConfigError(subject, problems);
    let data: unknown;
    try {
        data = document.toJS({ maxAliasCount: 10_000 });
    } catch {
        throw refuse("has a YAML alias that cannot be resolved; fix it, and quote any value that starts with *");
    }
    if (data === null) throw refuse(`is empty; ${CREATE}, and check that the command succeeds`);
    if (typeof data !== "object" || Array.isArray(data)) throw refuse(`is not a cluster file; ${CREATE}`);
    if (Reflect.get(data, "kind") === CLUSTER_FILE_KIND || "formatVersion" in data) return data;
    const keys = Object.keys(data);
    const other = Object.entries(OTHER_FILES).find(([key]) => keys.includes(key))?.[1];
    throw refuse(other ?? `is not a cluster file, which has \`kind: ${CLUSTER_FILE_KIND}\`; ${CREATE}`);
}

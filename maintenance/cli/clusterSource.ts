import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { privateKeyProblem } from "../../model/privateKey";
import { KUBEADM_REMEDIES } from "../../model/remedies";
import {
    combinedKubeconfig,
    entriesOf,
    KUBECONFIG_MAX_MIB,
    kubeconfigPaths,
    type KubeconfigSource,
    parseKubeconfig,
} from "../adapters/kubernetes/client/kubeconfigFile";
import type { SshIdentity } from "../adapters/ssh/sshDial";
import type { OutputsSource, StackOutputs } from "../adapters/pulumi/stackOutputs";
import { readTextFile } from "../base/textFile";
import type { UsedKubeconfig } from "./naming/clusterNaming";
import type { ClusterOptions } from "./options/commonOptions";
import { usageError } from "./usageError";

/** Where the options say to read the inventory from. @throws ConfigError if they name no source */
export function outputsSource(
    options: Pick<ClusterOptions, "clusterFile" | "outputs" | "stack" | "cwd" | "kubeconfig">,
): OutputsSource {
    if (options.clusterFile !== undefined) return { kind: "cluster", outputs: options.clusterFile };
    if (options.outputs !== undefined) return { kind: "file", path: options.outputs };
    if (options.stack !== undefined) {
        return { kind: "stack", stack: options.stack, cwd: options.cwd, showSecrets: options.kubeconfig === undefined };
    }
    throw usageError(
        "--outputs or --stack",
        "one is needed; write --outputs FILE (from `pulumi stack output --json`) or --stack NAME; for a kubeadm or Kubespray cluster, write --cluster FILE (from `quorate discover`; the default is ./cluster.yaml)",
    );
}

/** The key file, or the agent. The private key in the stack is never used. @throws ConfigError when there is neither */
export function sshIdentity(options: Pick<ClusterOptions, "identity">, environment: NodeJS.ProcessEnv): SshIdentity {
    if (options.identity !== undefined) return { privateKey: privateKey(options.identity) };
    const agentSocket = environment.SSH_AUTH_SOCK;
    if (agentSocket) return { agentSocket };
    throw usageError(
        "--identity",
        "no SSH key: no agent is running (SSH_AUTH_SOCK is empty); write --identity FILE or start an agent",
    );
}

/**
 * `--kubeconfig`, else the stack's own, else the files of `$KUBECONFIG` merged. With `--context`, the stack's if it has that
 * context, and otherwise the user's.
 * @throws ConfigError when there is none
 */
export function kubeconfigSource(
    options: ClusterOptions,
    outputs: Pick<StackOutputs, "kubeconfig" | "whyHidden">,
    environment: NodeJS.ProcessEnv,
): KubeconfigSource {
    const { kubeconfig, context, naming } = options;
    if (kubeconfig !== undefined) return { ...file(kubeconfig, "--kubeconfig"), context };
    const own =
        outputs.kubeconfig === undefined ? undefined : { subject: "stack output kubeconfig", text: outputs.kubeconfig };
    const found = context === undefined ? own : withContext(context, own, environment);
    if (found !== undefined) {
        const isOwn = found.subject === own?.subject;
        naming?.use(
            isOwn
                ? (contextLike(found.text, environment) ?? "stack")
                : { files: filesOfVariable(environment), context },
        );
        return found;
    }
    if (environment.KUBECONFIG) return { ...userKubeconfig(options, environment), remedies: undefined };
    const message =
        outputs.whyHidden === undefined
            ? "the outputs hide theirs; write --kubeconfig FILE, or make the outputs with --show-secrets"
            : `the stack's is a secret, and pulumi says: ${outputs.whyHidden}; or write --kubeconfig FILE`;
    throw usageError("--kubeconfig", `no kubeconfig: ${message}`);
}

/**
 * The kubeconfig as kubectl finds it: `--kubeconfig`, else the files of `$KUBECONFIG` merged, else `~/.kube/config`.
 * @param preferred the context to use without `--context`, if the kubeconfig has it: another operator's may name it differently
 * @throws ConfigError when there is none
 */
export function userKubeconfig(
    { kubeconfig, context, naming }: Pick<ClusterOptions, "kubeconfig" | "context" | "naming">,
    environment: NodeJS.ProcessEnv,
    preferred?: string,
): KubeconfigSource {
    const remedies = KUBEADM_REMEDIES;
    const found = kubeconfig === undefined ? defaultKubeconfig(environment) : file(kubeconfig, "--kubeconfig");
    if (found === undefined) {
        const message = `no kubeconfig at ${kubeconfigPaths(environment).join(", ")}; write --kubeconfig FILE, or set $KUBECONFIG`;
        throw usageError("--kubeconfig", message);
    }
    const source = { ...found, remedies };
    const data = parseKubeconfig(source);
    const names = entriesOf(data, "contexts").map(({ name }) => name);
    const chosen = [preferred, data["current-context"]].map((wanted) => names.find((name) => name === wanted));
    const used = context ?? chosen[0] ?? chosen[1];
    naming?.use({ files: kubeconfig === undefined ? filesOfVariable(environment) : [kubeconfig], context: used });
    return { ...source, context: used };
}

/** The files of `$KUBECONFIG` merged, else `~/.kube/config`. Undefined if none of them exists. */
function defaultKubeconfig(environment: NodeJS.ProcessEnv): KubeconfigSource | undefined {
    const paths = kubeconfigPaths(environment).filter((path) => existsSync(path));
    const sources = paths.map((path) => ({ ...file(path, "kubeconfig"), remedies: KUBEADM_REMEDIES }));
    return sources.length === 0 ? undefined : combinedKubeconfig(sources);
}

function withContext(
    context: string,
    own: KubeconfigSource | undefined,
    environment: NodeJS.ProcessEnv,
): KubeconfigSource {
    const known: string[] = [];
    for (const open of [() => own, () => defaultKubeconfig(environment)]) {
        const source = open();
        if (source === undefined) continue;
        known.push(...entriesOf(parseKubeconfig(source), "contexts").map(({ name }) => name));
        if (known.includes(context)) return { ...source, context };
    }
    const next = known.length === 0 ? "write --kubeconfig FILE" : `write one of ${known.join(", ")}`;
    const message = `no such context in the stack's kubeconfig or in ${kubeconfigPaths(environment).join(", ")}; ${next}`;
    throw usageError(`--context ${context}`, message);
}

function privateKey(path: string): string {
    const saved = readTextFile(path, { source: "--identity", maxMiB: 1, lenient: true });
    // A key that was pasted may have spaces around its lines. PuTTY's format authenticates its comment, spaces included.
    const text = saved.startsWith("PuTTY") ? saved : saved.replace(/^.+$/gm, (line) => line.trim());
    const problem = privateKeyProblem(text);
    if (problem === undefined) return text;
    throw usageError(
        `--identity ${path}`,
        `${problem}; write a private key without passphrase, or load it into the SSH agent`,
    );
}

function file(path: string, source: string): KubeconfigSource {
    const text = readTextFile(path, { source, maxMiB: KUBECONFIG_MAX_MIB, lenient: true });
    return { subject: `${source} ${path}`, text, directory: dirname(path) };
}

/** The files to name for a kubeconfig that was found as kubectl finds it. Another shell may not have `$KUBECONFIG`. */
function filesOfVariable(environment: NodeJS.ProcessEnv): readonly string[] {
    return environment.KUBECONFIG ? kubeconfigPaths(environment) : [];
}

/** The user's context for the cluster of a stack's kubeconfig: one with the same server and CA, whatever its name. Never throws. */
function contextLike(text: string, environment: NodeJS.ProcessEnv): UsedKubeconfig | undefined {
    try {
        const [wanted] = entriesOf(parseKubeconfig({ subject: "", text }), "clusters");
        for (const path of kubeconfigPaths(environment).filter((each) => existsSync(each))) {
            const saved = readTextFile(path, { source: "kubeconfig", maxMiB: KUBECONFIG_MAX_MIB, lenient: true });
            const data = parseKubeconfig({ subject: path, text: saved });
            const same = entriesOf(data, "clusters").filter(({ settings }) =>
                ["server", "certificate-authority-data"].every((key) => settings[key] === wanted?.settings[key]),
            );
            const context = entriesOf(data, "contexts").find(({ settings }) =>
                same.some(({ name }) => name === settings["cluster"]),
            );
            if (context !== undefined) return { files: environment.KUBECONFIG ? [path] : [], context: context.name };
        }
    } catch {
        // This command does not depend on the user's kubeconfig.
    }
    return undefined;
}

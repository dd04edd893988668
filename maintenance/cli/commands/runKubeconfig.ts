import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ConfigError } from "../../../model/configError";
import { KUBECONFIG_MAX_MIB, kubeconfigPaths, parseKubeconfig } from "../../adapters/kubernetes/client/kubeconfigFile";
import { conflictsIn, merged, renamed } from "../../adapters/kubernetes/client/mergeKubeconfig";
import { readStackOutputs } from "../../adapters/pulumi/stackOutputs";
import { type Io, makeOutputPrivate } from "../../base/io";
import { RefusedError } from "../../base/errors";
import { replaceFile } from "../../base/replaceFile";
import { readTextFile } from "../../base/textFile";
import { outputsSource } from "../clusterSource";
import type { ClusterOptions } from "../options/commonOptions";

/** Options of `quorate kubeconfig`. */
export interface KubeconfigOptions extends Pick<
    ClusterOptions,
    "cluster" | "stack" | "cwd" | "outputs" | "kubeconfig"
> {
    readonly merge?: boolean;
    readonly name?: string;
    readonly useContext?: boolean;
    readonly replace?: boolean;
}

/** Prints the stack's kubeconfig or merges it. @throws ConfigError, RefusedError; the user's file is unchanged then */
export async function runKubeconfig(options: KubeconfigOptions, io: Io): Promise<void> {
    const { kubeconfig: file, merge, name, ...source } = options;
    const { inventory, kubeconfig, whyHidden } = await readStackOutputs(outputsSource(source));
    if (kubeconfig === undefined) {
        const message =
            whyHidden === undefined
                ? "is hidden or missing; save the outputs with --show-secrets, and check that the program exports `kubeconfig`"
                : `is a secret, and pulumi reports: ${whyHidden}`;
        throw new ConfigError("outputs of the stack", [{ path: "kubeconfig", message }]);
    }
    if (merge !== true) {
        makeOutputPrivate(io, "kubeconfig");
        return void io.stdout.write(kubeconfig.endsWith("\n") ? kubeconfig : `${kubeconfig}\n`);
    }

    const context = name ?? inventory.clusterName;
    const entries = renamed({ subject: "stack output kubeconfig", text: kubeconfig }, context);
    const paths = file === undefined ? kubeconfigPaths(io.environment) : ([file] as const);
    const existing = paths.filter((path) => existsSync(path));
    const target = existing[0] ?? paths[0];
    const isCurrent = withLock(target, () => {
        // kubectl merges all files and the first entry of a name wins, so ours could also shadow one in a later file.
        const files = existing.map((path) => {
            const text = readTextFile(path, { source: "kubeconfig", maxMiB: KUBECONFIG_MAX_MIB });
            return { path, text, data: parseKubeconfig({ subject: `kubeconfig ${path}`, text }) };
        });
        const conflicts = files.flatMap(({ path, data }) =>
            conflictsIn(data, entries).map((seen) => `${seen} in ${path}`),
        );
        if (conflicts.length > 0 && options.replace !== true) {
            throw new RefusedError("kubeconfig", conflicts, "choose another --name, or overwrite with --replace");
        }
        const current = files.map(({ data }) => data["current-context"]).find(Boolean);
        const select = options.useContext === true || current === undefined;
        replaceFile(target, merged(files[0]?.text ?? "", entries, select), 0o600);
        return select || current === context;
    });
    const next = isCurrent ? "it is the current context" : `select it with \`kubectl config use-context ${context}\``;
    io.stdout.write(`Merged context "${context}" into ${target}; ${next}.\n`);
}

/** Holds the lock file that kubectl takes to change a kubeconfig. */
function withLock<T>(path: string, work: () => T): T {
    const lock = `${path}.lock`;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    try {
        writeFileSync(lock, "", { flag: "wx" });
    } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
        throw new RefusedError("kubeconfig", [`${lock} exists`], "retry, or delete it if no kubectl is running");
    }
    try {
        return work();
    } finally {
        rmSync(lock, { force: true });
    }
}

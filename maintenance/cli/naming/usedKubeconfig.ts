import { existsSync } from "node:fs";
import {
    entriesOf,
    KUBECONFIG_MAX_MIB,
    kubeconfigPaths,
    parseKubeconfig,
} from "../../adapters/kubernetes/client/kubeconfigFile";
import { readTextFile } from "../../base/textFile";
import type { UsedKubeconfig } from "./clusterNaming";

/** The files to name for a kubeconfig that was found as kubectl finds it. Another shell may not have `$KUBECONFIG`. */
export function filesOfVariable(environment: NodeJS.ProcessEnv): readonly string[] {
    return environment.KUBECONFIG ? kubeconfigPaths(environment) : [];
}

/** The user's context for the cluster of a stack's kubeconfig: one with the same server and CA, whatever its name. Never throws. */
export function contextLike(text: string, environment: NodeJS.ProcessEnv): UsedKubeconfig | undefined {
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

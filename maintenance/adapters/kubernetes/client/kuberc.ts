import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, isAbsolute, join } from "node:path";
import { parseAllDocuments } from "yaml";
import { z } from "zod";
import { errorLine } from "../../../base/errors";
import { whyNotRunnable } from "../../../base/localProgram";
import { readTextFile } from "../../../base/textFile";
import { invalid } from "./kubeconfigContext";
import { AS_KUBECTL } from "./kubeconfigFile";

// The credential plugin policy of kubernetes.io/docs/reference/kubectl/kuberc.

const text = z.string().nullish();
const preferenceSchema = z.object({
    apiVersion: z.enum(["kubectl.config.k8s.io/v1beta1", "kubectl.config.k8s.io/v1alpha1"]),
    kind: z.literal("Preference"),
    credentialPluginPolicy: text,
    // kubectl 1.35 calls the command `name`.
    credentialPluginAllowlist: z.array(z.object({ command: text, name: text })).nullish(),
});
type Preference = Partial<z.output<typeof preferenceSchema>>;

/** The file that a command runs; undefined if this process's PATH lacks it. A kubeconfig's own PATH has no say. */
export function pluginPath(command: string): string | undefined {
    if (command.includes("/")) return command;
    const directories = (process.env.PATH ?? "").split(delimiter).filter(isAbsolute);
    return directories.map((directory) => join(directory, command)).find((path) => !whyNotRunnable(path));
}

/** @throws ConfigError unless kubectl's preferences let this credential plugin run */
export function refuseDeniedPlugin(command: string): void {
    const { KUBERC: named, KUBECTL_KUBERC: feature } = process.env;
    if (named === "off" || feature?.toLowerCase() === "false") return;
    const path = named || join(process.env.HOME ?? homedir(), ".kube", "kuberc");
    const preference = named ? readPreference(path) : readDefaultPreference(path);
    const { credentialPluginPolicy: policy, credentialPluginAllowlist: allowlist } = preference;
    const refuse = (message: string) => invalid(path, "credentialPluginPolicy", message);
    const next = "allow it there, or pass --kubeconfig with other credentials";
    if (policy === "DenyAll") throw refuse(`is DenyAll, so the credential plugin ${command} may not run; ${next}`);
    if (policy === "Allowlist") {
        const fileOf = (name: string) => pluginPath(name) ?? name;
        if (allowlist?.some((entry) => fileOf(entry.command || entry.name || "") === fileOf(command))) return;
        throw refuse(`is Allowlist, which does not list the credential plugin ${fileOf(command)}; ${next}`);
    }
    if (policy && policy !== "AllowAll") throw refuse("must be AllowAll, DenyAll or Allowlist; fix it");
    if (allowlist) throw refuse("must be Allowlist, because credentialPluginAllowlist is set; fix it");
}

/** The first valid document counts. */
function readPreference(path: string): Preference {
    const documents = parseAllDocuments(readTextFile(path, { source: "kuberc", maxMiB: 1, lenient: true }), AS_KUBECTL);
    for (const document of documents.filter(({ errors }) => errors.length === 0)) {
        const { data } = preferenceSchema.safeParse(document.toJS());
        if (data !== undefined) return data;
    }
    if (documents.length > 0) throw invalid(path, "(whole)", "has no valid Preference; fix it, or set KUBERC=off");
    return {};
}

/** kubectl only warns about a file that nothing has named. */
function readDefaultPreference(path: string): Preference {
    try {
        return readPreference(path);
    } catch (error) {
        if (existsSync(path)) process.stderr.write(`quorate: warning: ignoring ${path}: ${errorLine(error)}\n`);
        return {};
    }
}

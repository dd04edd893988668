import { existsSync } from "node:fs";
import path from "node:path";
import { statePath } from "./settings";

/** The path of the lab cluster's admin kubeconfig. */
export function kubeconfigPath(): string {
    return statePath("kubeconfig");
}

/**
 * The environment variables that point a shell at the lab's cluster. `$PATH` stands for the shell's current PATH.
 * @param pulumi the variables that `pulumi` needs, with only the added directories in PATH
 */
export function labEnvironment(
    bundleDirectory: string | undefined,
    pulumi: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
    const folders = [pulumi["PATH"], bundleDirectory && path.join(bundleDirectory, "bin")].filter(Boolean);
    return {
        ...pulumi,
        PATH: [...folders, "$PATH"].join(":"),
        ...(existsSync(kubeconfigPath()) ? { KUBECONFIG: kubeconfigPath() } : {}),
    };
}

/** The variables as lines for `eval` in a POSIX shell. */
export function renderExports(environment: Readonly<Record<string, string>>): string {
    return Object.entries(environment)
        .map(([name, value]) => `export ${name}=${quote(value)}\n`)
        .join("");
}

function quote(value: string): string {
    const single = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
    return value.endsWith(":$PATH") ? `${single(value.slice(0, -"$PATH".length))}"$PATH"` : single(value);
}

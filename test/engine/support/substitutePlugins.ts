import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { isStale } from "../../../lab/cluster/compiled";

const root = join(__dirname, "../../..");
let built = false;

/**
 * Compiles quorate and the lab's substitutes for Pulumi's provider plugins, if a source has changed. Runs once per test
 * process.
 */
export function buildSubstitutePlugins(): void {
    if (built) return;
    if (isStale()) {
        const { error, status, stdout } = spawnSync("npm", ["run", "--silent", "build"], {
            cwd: root,
            encoding: "utf8",
        });
        if (error !== undefined) throw error;
        if (status !== 0) throw new Error(`the stand-ins cannot be built: ${stdout}`);
    }
    built = true;
}

/** The path of the compiled substitute for the `command` or `kubernetes` plugin. */
export function substitutePlugin(name: "command" | "kubernetes"): string {
    buildSubstitutePlugins();
    return join(root, "dist/lab/engine", name, "main.js");
}

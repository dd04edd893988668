import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { isStale } from "../../../lab/cluster/compiled";

const root = join(__dirname, "../../..");
let built = false;

/** Compiles quorate and the stand-ins if a source has changed; the first caller of a test process does it for all. */
export function buildStandIns(): void {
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

/** Path of a compiled stand-in. */
export function standInProgram(name: "command" | "kubernetes"): string {
    buildStandIns();
    return join(root, "dist/lab/engine", name, "main.js");
}

import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { run } from "../process";
import type { Progress } from "../progress";
import { projectDirectory } from "./pulumi";

/** The folders that `npm run build` compiles, and from which it copies the scripts for hosts. */
const SOURCES = ["model", "steps", "components", "stacks", "maintenance", "policies", "lab"];

/** Compiles quorate and the lab's engine where a source is newer than what was compiled last. */
export async function ensureCompiled(progress: Progress): Promise<void> {
    if (!isStale()) return;
    await progress.during("quorate and the lab's engine compiled", () =>
        run("npm", ["run", "--silent", "build"], { cwd: projectDirectory }),
    );
}

/** Whether a source is newer than the last build, which copies all scripts anew, or there was none. */
export function isStale(): boolean {
    const [built = 0, ...sources] = ["dist", ...SOURCES].map((folder) => newestIn(path.join(projectDirectory, folder)));
    return Math.max(...sources) > built;
}

/** Milliseconds since 1970; 0 for a directory that is not there. */
function newestIn(folder: string): number {
    const files = existsSync(folder) ? readdirSync(folder, { encoding: "utf8", recursive: true }) : [];
    const times = files
        .filter((file) => /\.(ts|sh)$/.test(file))
        .map((file) => statSync(path.join(folder, file), { throwIfNoEntry: false })?.mtimeMs ?? 0);
    return Math.max(0, ...times);
}

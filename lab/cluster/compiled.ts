import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { run } from "../process";
import type { Progress } from "../progress";
import { projectDirectory } from "./pulumi";

/** The directories that `npm run build` compiles, and from which it copies the host scripts. */
const SOURCES = ["model", "steps", "components", "stacks", "maintenance", "policies", "lab"];

/** Compiles quorate and the lab's engine if any source is newer than the last build. */
export async function ensureCompiled(progress: Progress): Promise<void> {
    if (!isStale()) return;
    await progress.during("quorate and the lab's engine compiled", () =>
        run("npm", ["run", "--silent", "build"], { cwd: projectDirectory }),
    );
}

/** Whether there is no build, or a source is newer than it. */
export function isStale(): boolean {
    const [built = 0, ...sources] = ["dist", ...SOURCES].map((folder) => newestIn(path.join(projectDirectory, folder)));
    return Math.max(...sources) > built;
}

/** The latest modification time in a directory, in milliseconds; 0 if it does not exist. */
function newestIn(folder: string): number {
    const files = existsSync(folder) ? readdirSync(folder, { encoding: "utf8", recursive: true }) : [];
    const times = files
        .filter((file) => /\.(ts|sh)$/.test(file))
        .map((file) => statSync(path.join(folder, file), { throwIfNoEntry: false })?.mtimeMs ?? 0);
    return Math.max(0, ...times);
}

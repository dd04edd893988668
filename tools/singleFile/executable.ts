import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

/** The marker in a Node.js binary that enables its embedded script. */
const FUSE = "NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2";

/**
 * A copy of the running Node.js that runs this script: a single executable application for this Linux architecture.
 * @throws Error on other systems, for a Node.js that cannot embed a script, and if the result does not start
 */
export function buildExecutable(script: string): Buffer {
    if (process.platform !== "linux" || !readFileSync(process.execPath).includes(FUSE))
        throw new Error(
            "the executable needs Linux and a Node.js binary from nodejs.org; omit --executable for the script",
        );
    const cwd = mkdtempSync(path.join(tmpdir(), "quorate-executable-"));
    const run = (program: string, ...args: string[]): Buffer => execFileSync(program, args, { cwd, stdio: "pipe" });
    try {
        const executable = path.join(cwd, "quorate");
        const settings = { main: "quorate.cjs", output: executable, disableExperimentalSEAWarning: true };
        writeFileSync(path.join(cwd, settings.main), script);
        writeFileSync(path.join(cwd, "sea.json"), JSON.stringify(settings));
        run(process.execPath, "--build-sea", "sea.json");
        run(executable, "version");
        return readFileSync(executable);
    } finally {
        rmSync(cwd, { recursive: true });
    }
}

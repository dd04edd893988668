import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { buildScript } from "../tools/singleFile/script";

/** Runs `work` with the path of the CLI as one file, as `npm run install:cli` builds it, in a temporary directory. */
export async function withInstalledCli<T>(work: (program: string) => Promise<T>): Promise<T> {
    const directory = await mkdtemp(path.join(tmpdir(), "quorate-bench-cli-"));
    try {
        const program = path.join(directory, "quorate.cjs");
        await writeFile(program, await buildScript());
        return await work(program);
    } finally {
        await rm(directory, { recursive: true });
    }
}

import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { Command } from "commander";
import { shellQuote } from "../../steps/shellQuote";
import { buildExecutable } from "./executable";
import { buildPackage, PACKAGE_FORMATS } from "./linuxPackages";
import { buildScript } from "./script";

interface Options {
    readonly executable?: boolean;
    readonly packages?: boolean;
}

/**
 * Replaces an executable by renaming, so that a running quorate keeps its file, and a symbolic link's target is left
 * alone.
 */
function writeProgram(file: string, content: string | Buffer): void {
    const temporary = `${file}.${process.pid}.tmp`;
    mkdirSync(path.dirname(file), { recursive: true });
    try {
        writeFileSync(temporary, content, { mode: 0o755, flag: "wx" });
        renameSync(temporary, file);
    } finally {
        rmSync(temporary, { force: true });
    }
    console.log(`Wrote ${file} (${(Buffer.byteLength(content) / 1e6).toFixed(1)} MB)`);
}

async function build(directory: string, { executable, packages }: Options): Promise<void> {
    const script = await buildScript();
    writeProgram(path.join(directory, "quorate.cjs"), script);
    const name = `quorate-linux-${process.arch === "x64" ? "amd64" : process.arch}`;
    if (executable || packages) writeProgram(path.join(directory, name), buildExecutable(script));
    if (packages) for (const format of PACKAGE_FORMATS) buildPackage(format, path.resolve(directory, name), directory);
}

async function install(given: string, { executable }: Options): Promise<void> {
    const [directory, script] = [path.resolve(given), await buildScript()];
    writeProgram(path.join(directory, "quorate"), executable ? buildExecutable(script) : script);
    const searched = (process.env["PATH"] ?? "").split(path.delimiter).map((entry) => path.resolve(entry));
    if (!searched.includes(directory))
        console.log(`That directory is not on the PATH. Add it with: export PATH=${shellQuote(directory)}:"$PATH"`);
}

const BIN = process.getuid?.() === 0 ? "/usr/local/bin" : path.join(homedir(), ".local/bin");

const program = new Command();
program
    .command("build")
    .description("Builds the CLI as one script for Node.js.")
    .argument("[directory]", "where to write it", "out")
    .option("--executable", "also build the executable, which includes Node.js")
    .option("--packages", "also build the executable, and a .deb and an .rpm of it; needs Go")
    .action(build);
program
    .command("install")
    .description("Builds the CLI as one script for Node.js, and installs it as `quorate`.")
    .argument("[directory]", "a directory on the PATH", BIN)
    .option("--executable", "install the executable instead, which includes Node.js")
    .action(install);
program.parseAsync().catch((error: unknown) => {
    console.error(`error: ${(error as Error).message}`);
    process.exitCode = 1;
});

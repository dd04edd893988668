import { symlink } from "node:fs/promises";
import path from "node:path";
import { ensureCached } from "../lab/cache";
import { run } from "../lab/process";
import { conclude } from "./runner/counts";
import { handleInterrupts, mocha, testFiles } from "./runner/programs";

/** The version of Rust coreutils in Ubuntu 26.04. */
const VERSION = "0.8.0";
/** With optimization, the build takes much longer than the tests gain. */
const UNOPTIMIZED = {
    CARGO_PROFILE_RELEASE_OPT_LEVEL: "0",
    CARGO_PROFILE_RELEASE_LTO: "false",
    CARGO_PROFILE_RELEASE_CODEGEN_UNITS: "16",
};

/** The tests of the scripts that need more of coreutils than simple copies: dd, date, df, stat, sort -V, od, cp's options. */
const SELECTED = new RegExp(
    "^test/unit/steps/(snapshot|restore|recover|members|release|reboot|detached|drift|shared|manifests/copies|host/(acceptGround|reset)|" +
        "controlPlane/pki|loadBalancer/balancerCertificates|cluster/verifyNode|kubeadmUpgrade|hostLock|diskFault|steps)",
);

/** A directory with a link for each utility. Needs cargo the first time. */
async function ensureRustCoreutils(): Promise<string> {
    const root = await ensureCached(`rust-coreutils-${VERSION}`, async (directory) => {
        console.log(`building Rust coreutils ${VERSION} with cargo, which takes a few minutes`);
        const install = ["install", "coreutils", "--version", VERSION, "--locked", "--features", "unix"];
        await run("cargo", [...install, "--root", directory], { env: UNOPTIMIZED });
        const names = await run(path.join(directory, "bin/coreutils"), ["--list"]);
        for (const name of names.trim().split("\n")) await symlink("coreutils", path.join(directory, "bin", name));
    });
    return path.join(root, "bin");
}

/** Runs the selected tests, or mocha with the given arguments, with Rust coreutils first in the PATH. */
async function main(args: readonly string[]): Promise<number> {
    process.env["PATH"] = `${await ensureRustCoreutils()}:${process.env["PATH"] ?? ""}`;
    console.log(await run("timeout", ["--version"]));
    const snapshots = ["snapshot", "restoreSnapshot"].map((name) => `test/integration/${name}.test.ts`);
    const selected = [
        "--grep",
        "@simulation",
        "--invert",
        ...testFiles("test/unit/steps").filter((file) => SELECTED.test(file)),
        ...snapshots,
    ];
    return conclude([await mocha("Rust coreutils", args.length > 0 ? args : selected)]);
}

handleInterrupts();
void main(process.argv.slice(2)).then((status) => (process.exitCode = status));

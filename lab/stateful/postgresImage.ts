import { mkdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureDebianFiles } from "../artifacts/debian";
import type { ImageRecipe } from "../artifacts/imageCatalogue";
import { ensureLayer } from "../artifacts/imageLayers";
import { run } from "../process";
import type { Progress } from "../progress";

const MAJOR = 17;

/** Debian's PostgreSQL. CloudNativePG reads the major version from the tag. */
export const postgresImage: ImageRecipe = {
    name: "postgresql",
    reference: `lab.test/postgresql:${MAJOR}`,
    programs: {},
    entrypoint: [],
};

/** CloudNativePG runs PostgreSQL with user ID 26. */
const FILES: Readonly<Record<string, string>> = {
    "etc/passwd": "root:x:0:0::/root:/bin/sh\npostgres:x:26:26::/var/lib/postgresql:/bin/sh\n",
    "etc/group": "root:x:0:\npostgres:x:26:\n",
};

const LINKS: Readonly<Record<string, string>> = {
    bin: "usr/bin",
    lib: "usr/lib",
    lib64: "usr/lib64",
    "usr/bin/sh": "busybox",
    "usr/local/bin": `../lib/postgresql/${MAJOR}/bin`,
};

/** Names of files and directories, mostly of the JIT compiler and Perl: three quarters of the packages' size. */
const UNUSED = ["libLLVM*", "libz3*", "llvmjit*", "bitcode", "perl*", "LC_MESSAGES", "i18n", "gconv", "doc", "man"];

/** The layer of {@link postgresImage} above the skeleton. */
export async function ensurePostgresLayer(progress: Progress): Promise<string> {
    const packages = await ensureDebianFiles("postgresql", [`postgresql-${MAJOR}`, "busybox-static"], progress);
    return ensureLayer("postgresql", [packages, FILES, LINKS, UNUSED], async (stage) => {
        await run("cp", ["--archive", "--link", path.join(packages, "usr"), stage]);
        for (const name of UNUSED) await run("find", [stage, "-name", name, "-prune", "-exec", "rm", "-r", "{}", "+"]);
        for (const directory of ["etc", "usr/local"]) await mkdir(path.join(stage, directory), { recursive: true });
        for (const [file, text] of Object.entries(FILES)) await writeFile(path.join(stage, file), text);
        for (const [file, target] of Object.entries(LINKS)) await symlink(target, path.join(stage, file));
    });
}

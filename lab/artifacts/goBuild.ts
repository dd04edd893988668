import { cp, readFile, readdir, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { finish, run } from "../process";
import { LabError } from "../errors";
import type { Detail } from "../progress";
import type { GoBuild } from "./catalogue";
import { architecture } from "./versions";

/**
 * The linker drops debug information, so the compiler need not generate it. With the two tags, `net` and `os/user` are the same
 * packages with and without cgo, so a program with C code reuses what the others have compiled.
 */
const compilerFlags = ["-gcflags=all=-dwarf=false", "-tags=netgo,osusergo"];

/** The compiler spends less time collecting garbage, and needs more memory. */
const compilerGc = { GOGC: "300" };

/** The directory of the Go module that a build uses. */
export function moduleDirectory({ module = "lab" }: GoBuild): string {
    return path.join(__dirname, "modules", module);
}

/** The arguments of a reproducible `go build` of the packages into a directory. */
export function goArguments(build: GoBuild, output: string): string[] {
    const flags = ["-s", "-w"];
    if (build.staticC) flags.push("-linkmode external", "-extldflags -static");
    for (const [variable, value] of Object.entries(build.variables ?? {})) {
        flags.push(value.includes(" ") ? `-X '${variable}=${value}'` : `-X ${variable}=${value}`);
    }
    const common = ["-mod=readonly", "-buildvcs=false", "-trimpath", "-v", ...compilerFlags];
    const command = build.tests ? ["test", "-c", "-vet=off"] : ["build"];
    return [...command, ...common, "-ldflags", flags.join(" "), "-o", `${output}/`, ...build.packages];
}

/** Everything that determines a build's output, for its cache key. */
export async function goRecipe(build: GoBuild): Promise<unknown[]> {
    const module = moduleDirectory(build);
    const files = (await readdir(module, { recursive: true })).filter((file) => /\.(go|mod|sum)$/.test(file)).sort();
    const sources = await Promise.all(files.map((file) => readFile(path.join(module, file), "utf8")));
    return [
        goArguments(build, ""),
        architecture,
        build.staticC ?? false,
        ...sources,
        ...Object.entries(build.sources ?? {}),
    ];
}

/**
 * Builds an artifact's binaries into a directory.
 * @throws LabError when Go is missing or too old, or the build fails
 */
export async function buildWithGo(
    build: GoBuild,
    programs: readonly string[],
    directory: string,
    detail: Detail,
): Promise<void> {
    await requireGo();
    const environment = { ...compilerGc, GOFLAGS: "", GOWORK: "off", CGO_ENABLED: build.staticC ? "1" : "0" };
    const onLine = (line: string): void => detail(line.slice(0, 100));
    // Copy the module files, so that `go` never writes into the checkout.
    const module = path.join(directory, ".module");
    await cp(moduleDirectory(build), module, { recursive: true });
    for (const [file, text] of Object.entries(build.sources ?? {})) await writeFile(path.join(module, file), text);
    await run("go", goArguments(build, directory), { cwd: module, env: environment, onLine });
    await rm(module, { recursive: true });
    for (const [index, program] of programs.entries()) {
        const built = binaryName(build.packages[index] ?? "") + (build.tests ? ".test" : "");
        if (built !== program) await rename(path.join(directory, built), path.join(directory, program));
    }
}

/** The source of a dependency, at the version that one of the lab's modules pins. Downloads it if necessary. */
export async function dependencyDirectory(module: string, dependency: string): Promise<string> {
    await requireGo();
    const options = { cwd: moduleDirectory({ module, packages: [] }), env: { GOFLAGS: "", GOWORK: "off" } };
    return (JSON.parse(await run("go", ["mod", "download", "-json", dependency], options)) as { Dir: string }).Dir;
}

/** The file name `go build` gives a program: the last part of its import path that is not a major version. */
export function binaryName(importPath: string): string {
    const parts = importPath.split("/").filter((part) => !/^v\d+$/.test(part));
    return parts[parts.length - 1] ?? "";
}

async function requireGo(): Promise<void> {
    const version = await finish("go", ["env", "GOVERSION"]).catch(() => undefined);
    if (version?.status === 0) return;
    throw new LabError(
        "go is not on PATH; expected Go 1.27 or newer to build what cannot be downloaded; see go.dev/dl",
    );
}

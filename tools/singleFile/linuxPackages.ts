import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { QUORATE_VERSION } from "../../model/quorateVersion";

const ROOT = path.resolve(__dirname, "../..");
const UNITS = path.join(ROOT, "examples/systemd");
const NEEDRESTART = path.join(ROOT, "examples/needrestart/quorate-timers.conf");
const NFPM = "github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0";
/** The same flags as for the lab's binaries, so that Go reuses its build cache. */
const GO_FLAGS = ["-trimpath", "-gcflags=all=-dwarf=false", "-tags=netgo,osusergo"];

/** What differs between the two families of distributions. */
const FORMATS = {
    deb: { depends: ["openssh-client", "passwd"], zsh: "vendor-completions" },
    rpm: { depends: ["openssh-clients", "shadow-utils"], zsh: "site-functions" },
};

/** The package of each shared library that a Node.js from nodejs.org may link. */
const LIBRARIES = [
    { name: /^(libc|libm|libdl|libpthread|librt)\.so/, deb: "libc6", rpm: "glibc" },
    { name: /^(libstdc\+\+|libgcc_s)\.so/, deb: "libstdc++6", rpm: "libstdc++" },
    { name: /^libatomic\.so/, deb: "libatomic1", rpm: "libatomic" },
];

/** The package formats. */
export type PackageFormat = keyof typeof FORMATS;
/** All of them. */
export const PACKAGE_FORMATS = Object.keys(FORMATS) as PackageFormat[];

/**
 * Writes a package of an executable for this machine's architecture into a directory.
 * @throws Error if Go is not installed, which builds nfpm, or if nfpm fails
 */
export function buildPackage(format: PackageFormat, executable: string, directory: string): void {
    const cwd = mkdtempSync(path.join(tmpdir(), "quorate-package-"));
    try {
        const files = Object.entries(textFiles(format, executable)).map(([dst, text], index) => {
            writeFileSync(path.join(cwd, String(index)), text);
            return { src: String(index), dst, file_info: { mode: 0o644 } };
        });
        writeFileSync(path.join(cwd, "nfpm.yaml"), JSON.stringify(configuration(format, executable, files)));
        const args = ["run", ...GO_FLAGS, NFPM, "package", "--packager", format, "--target", path.resolve(directory)];
        execFileSync("go", args, { cwd, env: { ...process.env, CGO_ENABLED: "0" }, stdio: "inherit" });
    } catch (error) {
        const { code, path: program } = error as NodeJS.ErrnoException;
        throw code === "ENOENT" && program === "go" ? new Error("the packages need Go; install it") : error;
    } finally {
        rmSync(cwd, { recursive: true });
    }
}

/**
 * The packages that an installation needs.
 * @param linked what `ldd` prints for the executable
 * @throws Error for a library whose package is not known
 */
export function dependenciesOf(format: PackageFormat, linked: string): string[] {
    const packages = [...linked.matchAll(/(\S+) =>/g)].map(([, library = ""]) => {
        const known = LIBRARIES.find(({ name }) => name.test(library));
        if (known !== undefined) return known[format];
        throw new Error(`this Node.js needs ${library}, whose package is unknown; build with one from nodejs.org`);
    });
    return [...new Set([...packages, ...FORMATS[format].depends])];
}

function configuration(format: PackageFormat, executable: string, files: readonly object[]): object {
    const script = (name: string): string => path.join(__dirname, "scripts", `${name}.sh`);
    return {
        name: "quorate",
        version: QUORATE_VERSION,
        arch: process.arch === "x64" ? "amd64" : process.arch,
        section: "admin",
        maintainer: "The quorate maintainers",
        description: "Reboots, patches and upgrades the hosts of Kubernetes clusters",
        license: "Apache-2.0",
        depends: dependenciesOf(format, execFileSync("ldd", [path.resolve(executable)], { encoding: "utf8" })),
        scripts: { postinstall: script("postinstall"), preremove: script("preremove") },
        contents: [
            { src: path.resolve(executable), dst: "/usr/bin/quorate", file_info: { mode: 0o755 } },
            { src: "quorate", dst: "/usr/bin/kubectl-quorate", type: "symlink" },
            {
                src: NEEDRESTART,
                dst: `/etc/needrestart/conf.d/${path.basename(NEEDRESTART)}`,
                type: "config",
                file_info: { mode: 0o644 },
            },
            ...["/usr/share/quorate", "/usr/share/doc/quorate"].map((dst) => ({ dst, type: "dir" })),
            ...files,
        ],
    };
}

/** By their installed paths. */
function textFiles(format: PackageFormat, executable: string): Record<string, string> {
    const read = (...parts: string[]): string => readFileSync(path.join(...parts), "utf8");
    const completions = (shell: string): string =>
        execFileSync(executable, ["completion", shell], { encoding: "utf8" });
    const units = readdirSync(UNITS)
        .filter((name) => /\.(service|timer)$/.test(name))
        .map(
            (name) =>
                [
                    `/usr/lib/systemd/system/${name}`,
                    read(UNITS, name).replaceAll("/usr/local/bin/", "/usr/bin/"),
                ] as const,
        );
    const nodeLicense = path.join(process.execPath, "../../LICENSE");
    return {
        ...Object.fromEntries(units),
        "/usr/share/quorate/quorate.env": read(UNITS, "quorate.env"),
        "/usr/share/bash-completion/completions/quorate": completions("bash"),
        // zsh loads the file as the body of the function, which must then complete the first word too.
        [`/usr/share/zsh/${FORMATS[format].zsh}/_quorate`]: `${completions("zsh")}_quorate "$@"\n`,
        "/usr/share/fish/vendor_completions.d/quorate.fish": completions("fish"),
        "/usr/share/doc/quorate/copyright": read(ROOT, "LICENSE"),
        ...(existsSync(nodeLicense) && { "/usr/share/doc/quorate/LICENSE.nodejs": read(nodeLicense) }),
    };
}

import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { finish, run } from "../process";
import { ensureCached } from "../cache";
import type { Detail, Progress } from "../progress";
import { recipeHash } from "../settings";

/** The Debian release that hosts and images are made of. */
export const debianSuite = "trixie";

/** So that an interrupted build takes its mounts and children with it. */
const ownNamespaces = ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

/** The packages to unpack, and whether they form a bootable system. */
export interface DebianRequest {
    /** `minbase`: a system that boots. `extract`: only files; nothing of the packages is run. */
    readonly variant: "minbase" | "extract";
    readonly packages: readonly string[];
    /** Default: {@link debianSuite}. */
    readonly suite?: string;
    /** Packages that are only downloaded, with the dependencies that the system lacks, into one of its directories. */
    readonly downloads?: Downloads;
}

interface Downloads {
    readonly packages: readonly string[];
    /** Absolute path in the new system. */
    readonly directory: string;
}

/**
 * Unpacks Debian packages and their dependencies into an empty directory.
 * @throws LabError with the end of the output
 */
export async function unpackDebian(request: DebianRequest, directory: string, detail: Detail): Promise<void> {
    const mirror = await machineDebianMirror();
    const options = ["--mode=root", `--variant=${request.variant}`, "--skip=output/dev"];
    const packages = [`--include=${request.packages.join(",")}`, '--aptopt=APT::Install-Recommends "false"'];
    const hooks = request.downloads ? [`--customize-hook=${downloadHook(request.downloads)}`] : [];
    const target = [request.suite ?? debianSuite, directory, ...(mirror ? [mirror] : [])];
    const command = ["mmdebstrap", ...options, ...packages, ...hooks, ...target];
    await run("unshare", [...ownNamespaces, ...command], { onLine: detail });
}

/** Uses the machine's apt, which has the CA certificates that a mirror may need. */
function downloadHook({ packages, directory }: Downloads): string {
    const archives = `"$1${directory}"`;
    return `set -e
mkdir -p ${archives}/partial
APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get --yes -o Dir::Cache::Archives=${archives} install --download-only --reinstall ${packages.join(" ")}
rm -rf ${archives}/partial ${archives}/lock`;
}

/** Downloads packages into a directory, with the dependencies that a system lacks. Neither that system nor the machine changes. */
export async function downloadDebs(
    system: string,
    packages: readonly string[],
    directory: string,
    detail: Detail,
): Promise<void> {
    const scratch = await mkdtemp(path.join(os.tmpdir(), "quorate-apt-"));
    const mirror = (await machineDebianMirror()) ?? "http://deb.debian.org/debian";
    const keyring = path.join(system, "usr/share/keyrings/debian-archive-keyring.gpg");
    // The machine's other settings stay, because a mirror may need its proxy.
    const settings = `#clear APT::Update;
APT::Sandbox::User "root";
Dir::Etc { SourceList "${scratch}/sources.list"; SourceParts "/dev/null"; Preferences "/dev/null"; PreferencesParts "/dev/null"; };
Dir::State { Lists "${scratch}"; status "${system}/var/lib/dpkg/status"; };
Dir::Cache { pkgcache ""; srcpkgcache ""; Archives "${directory}"; };
Debug::NoLocking "true";
`;
    const apt = (...words: string[]): Promise<string> =>
        run("apt-get", ["--config-file", `${scratch}/apt.conf`, "--yes", ...words], { onLine: detail });
    try {
        await writeFile(`${scratch}/apt.conf`, settings);
        await writeFile(`${scratch}/sources.list`, `deb [signed-by=${keyring}] ${mirror} ${debianSuite} main\n`);
        await mkdir(path.join(directory, "partial"), { recursive: true });
        await apt("update", "--error-on=any", "--no-list-cleanup");
        await apt("install", "--download-only", "--no-install-recommends", ...packages);
        await rm(path.join(directory, "partial"), { recursive: true });
    } finally {
        await rm(scratch, { recursive: true });
    }
}

/** A directory in the cache with the unpacked files of Debian packages and their dependencies. */
export async function ensureDebianFiles(
    name: string,
    packages: readonly string[],
    progress: Progress,
): Promise<string> {
    return ensureCached(`artifacts/${name}-${recipeHash(debianSuite, process.arch, packages)}`, (directory) =>
        progress.during(`${name}: ${packages.join(", ")} from Debian`, (detail) =>
            unpackDebian({ variant: "extract", packages }, directory, detail),
        ),
    );
}

/**
 * The package mirror that this machine's own apt uses for Debian, so that the hosts' file system comes from the same
 * place; undefined when it uses none and the image builder's default is right.
 */
async function machineDebianMirror(): Promise<string | undefined> {
    const fields = "$(ORIGIN)|$(REPO_URI)";
    const listed = await finish("apt-get", ["indextargets", "--format", fields, "Identifier: Packages"]);
    return listed.status === 0 ? debianMirror(listed.stdout) : undefined;
}

/** The first archive of Debian proper in `apt-get indextargets` lines of the form `origin|uri`. */
export function debianMirror(indexTargets: string): string | undefined {
    const archives = indexTargets.split("\n").map((line) => line.split("|"));
    const found = archives.find(([origin = "", uri = ""]) => maybeDebian.has(origin) && /\/debian\/?$/.test(uri));
    return found?.[1];
}

/** The origin is not known before the first `apt-get update`. */
const maybeDebian: ReadonlySet<string> = new Set(["Debian", "", "$(ORIGIN)"]);

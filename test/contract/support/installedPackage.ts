import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";

const checkout = resolve(__dirname, "../../..");

/** An otherwise empty project with the packed package installed. */
export interface InstalledPackage {
    readonly folder: string;
    /** Files of the package, by their paths in it. */
    readonly files: readonly string[];
    /** Writes files into the directory. */
    write(files: Readonly<Record<string, string>>): void;
    remove(): void;
}

/**
 * Packs the compiled checkout and installs it with npm. Declared dependencies come from the checkout, so nothing is
 * downloaded, and undeclared ones are missing.
 */
export function installPackage(): InstalledPackage {
    const base = mkdtempSync(join(tmpdir(), "quorate-package-"));
    const folder = join(base, "project");
    const [packed] = JSON.parse(npm(checkout, "pack", "--json", "--pack-destination", base)) as [
        { readonly filename: string; readonly files: readonly { readonly path: string }[] },
    ];
    const write = (files: Readonly<Record<string, string>>) => {
        for (const [name, text] of Object.entries(files)) {
            mkdirSync(dirname(join(folder, name)), { recursive: true });
            writeFileSync(join(folder, name), text);
        }
    };
    write({ "package.json": JSON.stringify({ name: "shop", version: "1.0.0", private: true }) });
    const { dependencies = {} } = manifest(checkout);
    for (const name of Object.keys(dependencies)) {
        borrow(join(checkout, "node_modules", name), join(folder, "node_modules", name));
    }
    npm(folder, "install", "--offline", "--no-audit", "--no-fund", join(base, packed.filename));
    return {
        folder,
        files: packed.files.map(({ path }) => path),
        write,
        remove: () => rmSync(base, { recursive: true, force: true }),
    };
}

interface Manifest {
    readonly dependencies?: object;
    readonly [key: string]: unknown;
}

function manifest(directory: string): Manifest {
    return JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as Manifest;
}

/**
 * Copies an installed package by linking each file, so that it resolves dependencies at its real location. Linking the
 * directory would make npm 10 rebuild the package.
 */
function borrow(installed: string, place: string): void {
    const {
        dependencies: _,
        optionalDependencies: _o,
        peerDependencies: _p,
        scripts: _s,
        ...rest
    } = manifest(installed);
    mkdirSync(place, { recursive: true });
    writeFileSync(join(place, "package.json"), JSON.stringify(rest));
    const others = readdirSync(installed).filter((name) => name !== "package.json" && name !== "node_modules");
    for (const name of others) symlinkSync(join(installed, name), join(place, name));
}

/** Runs npm without lifecycle scripts, which would rebuild the checkout and its dependencies. */
function npm(cwd: string, ...args: readonly string[]): string {
    // `npm test` passes its own directory to child processes. The offline installation needs the cache that `npm ci`
    // has filled.
    const own = Object.entries(process.env).filter(([name]) => !/^npm_(?!config_cache$)/i.test(name));
    return execFileSync("npm", [...args, "--ignore-scripts", "--loglevel", "error"], {
        cwd,
        env: Object.fromEntries(own),
        encoding: "utf8",
    });
}

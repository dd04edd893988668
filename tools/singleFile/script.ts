import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { build, type Plugin } from "esbuild";

const ROOT = path.resolve(__dirname, "../..");
const STEPS = path.join(ROOT, "steps");
/** The only module outside steps/ that may depend on its own location. */
const INSTALLATION = path.join(ROOT, "maintenance/cli/installation.ts");

/** main.ts starts itself only as `require.main`, which an executable does not have. */
const ENTRY = `
import { run } from "./maintenance/cli/main";
import { runProcess } from "./maintenance/cli/processIo";
// Node.js hides the deprecations of libraries only while they are in node_modules.
Reflect.set(process, "noDeprecation", true);
void runProcess((io) => run(process.argv.slice(2), io));
`;

/**
 * The CLI as one CommonJS script, with its dependencies, their licenses and the host scripts.
 * @param entry the main module, with imports relative to the checkout
 * @throws Error for a module that would read files of the checkout at run time
 */
export async function buildScript(entry: string = ENTRY): Promise<string> {
    const { outputFiles, metafile } = await build({
        stdin: { contents: entry, resolveDir: ROOT },
        absWorkingDir: ROOT,
        bundle: true,
        platform: "node",
        // An unsupported Node.js must parse the file to report which version is needed.
        target: "node12.22",
        define: { QUORATE_SINGLE_FILE: "true", "require.main": "null" },
        // Names and short lines keep stack traces readable.
        minifyWhitespace: true,
        lineLimit: 200,
        plugins: [hostScripts, withoutNativeAddons],
        metafile: true,
        write: false,
        logLevel: "silent",
    });
    const code = outputFiles.map(({ text }) => text).join("");
    return `#!/usr/bin/env node\n${code}\n${licenses(Object.keys(metafile.inputs))}\n`;
}

/** Modules in steps/ read scripts from their own directory. They get a `node:fs` that holds those scripts, under /steps. */
const hostScripts: Plugin = {
    name: "host-scripts",
    setup({ onLoad, onResolve }) {
        onResolve({ filter: /^node:fs$/ }, ({ importer }) =>
            importer.startsWith(`${STEPS}/`) ? { path: "fs", namespace: "steps" } : undefined,
        );
        onLoad({ filter: /^fs$/, namespace: "steps" }, () => ({ contents: embeddedFileSystem() }));
        onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
            const source = readFileSync(file, "utf8");
            if (file === INSTALLATION || !/\b__(dir|file)name\b/.test(source)) return undefined;
            if (!file.startsWith(`${STEPS}/`)) throw new Error(`${file} uses its own path; use ${INSTALLATION}`);
            const directory = JSON.stringify(`/${path.relative(ROOT, path.dirname(file))}`);
            return { contents: source.replaceAll("__dirname", directory), loader: "ts" };
        });
    },
};

function embeddedFileSystem(): string {
    const files = readdirSync(STEPS, { recursive: true, encoding: "utf8" })
        .filter((name) => /\.(sh|lua)$/.test(name))
        .sort()
        .map((name) => [`/steps/${name}`, readFileSync(path.join(STEPS, name), "utf8")]);
    return `
        const files = new Map(${JSON.stringify(files)});
        export function readFileSync(file) {
            if (!files.has(file)) throw new Error(file + " is not part of this build of quorate");
            return files.get(file);
        }
        export function readdirSync(directory) {
            const below = [...files.keys()].filter((file) => file.startsWith(directory + "/"));
            return below.map((file) => file.slice(directory.length + 1));
        }`;
}

/** Libraries try these and work without them. Left unresolved, they would be loaded from any node_modules near the file. */
const withoutNativeAddons: Plugin = {
    name: "without-native-addons",
    setup({ onLoad, onResolve }) {
        const filter = /\.node$|^(cpu-features|bufferutil|utf-8-validate|encoding)$/;
        // One module for each import: a module that has thrown is empty when it is required again.
        onResolve({ filter }, ({ path: name, importer }) => ({
            path: `${name} for ${path.basename(importer)}`,
            namespace: "absent",
        }));
        onLoad({ filter: /./, namespace: "absent" }, () => ({ contents: 'throw new Error("not included");' }));
    },
};

/** The license files of quorate and of every included package, as a comment. */
function licenses(inputs: readonly string[]): string {
    const packages = new Set(inputs.flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []));
    const notices = [".", ...[...packages].sort()].flatMap((directory) => {
        const read = (file: string): string => readFileSync(path.resolve(ROOT, directory, file), "utf8");
        const { name, version, license = "" } = JSON.parse(read("package.json")) as Record<string, string>;
        const files = readdirSync(path.resolve(ROOT, directory)).filter((file) => /^(licen[cs]e|notice)/i.test(file));
        const sources = inputs.filter((file) => file.startsWith(`${directory}/`));
        return [`${name} ${version} ${license}`, ...(files.length > 0 ? files.map(read) : headersOf(sources))];
    });
    return notices.join("\n\n").replaceAll("\r", "").replace(/^/gm, "// ");
}

/** The copyright notices at the top of source files, for a package that has no license file. */
function headersOf(files: readonly string[]): Set<string> {
    const headerOf = (file: string) =>
        /^\/\/ Copyright.*\n(\/\/.*\n)*/m.exec(readFileSync(path.resolve(ROOT, file), "utf8"));
    return new Set(files.flatMap((file) => headerOf(file)?.[0].replace(/^\/\/ ?/gm, "") ?? []));
}

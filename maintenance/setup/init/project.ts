import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { ConfigError } from "../../../model/configError";
import { QUORATE_VERSION } from "../../../model/quorateVersion";
import { PROJECT_FILES, stackFilePath } from "../../../model/stackFilePath";
import { readTextFile } from "../../base/textFile";

/** What Pulumi.yaml says about the project's stacks. */
export interface Project {
    /** The file that Pulumi reads for a stack, from the project's directory. */
    stackFile(stack: string): string;
    /** Why the project's program may not accept what the CLI writes. */
    readonly warning: string | undefined;
}

/** The project in a directory; without a project file, the one that {@link missingProject} creates. @throws ConfigError */
export function readProject(folder: string): Project {
    const name = PROJECT_FILES.find((file) => existsSync(join(folder, file)));
    const kind = { source: "project file", maxMiB: 16, lenient: true };
    const document = parseDocument(name === undefined ? "" : readTextFile(join(folder, name), kind));
    const textAt = (...paths: (readonly string[])[]) =>
        paths.map((path) => document.getIn(path)).find((value) => typeof value === "string");
    const runtime = textAt(["runtime"], ["runtime", "name"]) ?? "nodejs";
    const warning = `${name} has runtime ${runtime}, but quorate's components need a Node.js program, so \`pulumi up\` here will not create the cluster; install quorate in an empty directory and run init there`;
    return {
        stackFile: (stack) => stackFilePath(document, stack, name),
        warning: runtime === "nodejs" ? otherPackage(folder) : warning,
    };
}

/** A CLI on the PATH is updated separately from the package that `pulumi up` runs, and each has its own catalogue. */
function otherPackage(directory: string): string | undefined {
    const manifest = join(directory, "node_modules/quorate/package.json");
    const version = existsSync(manifest) ? parseDocument(readFileSync(manifest, "utf8")).get("version") : undefined;
    if (typeof version !== "string" || version === QUORATE_VERSION) return undefined;
    return `this is quorate ${QUORATE_VERSION}, but the project has ${version}, which may know other component versions; install the same version in both places`;
}

/**
 * The files, by name, that must be written to make a directory a Pulumi project. None if it is one already; a project
 * for quorate's own stacks if it has only the installed package.
 * @throws ConfigError if it is neither
 */
export function missingProject(folder: string, packageFolder: string): Readonly<Record<string, string>> {
    const has = (name: string) => existsSync(join(folder, name));
    if (PROJECT_FILES.some(has)) return {};
    const problem = (message: string) => new ConfigError("command line", [{ path: `--cwd ${folder}`, message }]);
    if (!has("node_modules/quorate")) {
        throw problem(
            "is not a Pulumi project, and lacks the npm package that `pulumi up` runs; run init in a checkout of " +
                "quorate, or run `npm pack` there and `npm init -y` and `npm install PATH/quorate-VERSION.tgz` here",
        );
    }
    if (has("index.js") || has("index.ts")) {
        throw problem("has a program but no Pulumi.yaml; create one, or choose an empty directory");
    }
    return {
        "Pulumi.yaml": readFileSync(join(packageFolder, "Pulumi.yaml"), "utf8"),
        "index.js": 'module.exports = require("quorate/stacks");\n',
    };
}

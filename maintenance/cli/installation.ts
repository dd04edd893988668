import { existsSync } from "node:fs";
import { extname, join } from "node:path";

/** Defined by tools/singleFile/script.ts. In the script and the executable, `__filename` is the whole CLI. */
declare const QUORATE_SINGLE_FILE: true | undefined;
const IS_SINGLE_FILE = typeof QUORATE_SINGLE_FILE !== "undefined";

/** The directory of quorate's npm package. A single file has none of its own, so it uses the Pulumi project's. */
export function packageDirectory(project: string): string {
    if (!IS_SINGLE_FILE) return join(__dirname, __filename.endsWith(".ts") ? "../.." : "../../..");
    const isCheckout = ["Pulumi.yaml", "docs/reference/stack.schema.json"].every((file) =>
        existsSync(join(project, file)),
    );
    return isCheckout ? project : join(project, "node_modules/quorate");
}

/** The arguments with which `process.execPath` runs this CLI again; none for the executable. */
export function entryArguments(): string[] {
    if (!IS_SINGLE_FILE) return [join(__dirname, `main${extname(__filename)}`)];
    return __filename === process.execPath ? [] : [__filename];
}

import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";

const steps = path.resolve(__dirname, "../../../steps");

export interface StepFile {
    /** The path relative to `steps`. */
    readonly name: string;
    readonly text: string;
}

/** Every file in `steps` with this extension. */
export function stepFiles(ending: ".sh" | ".ts"): readonly StepFile[] {
    return readdirSync(steps, { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(ending))
        .map((name) => ({ name, text: readFileSync(path.join(steps, name), "utf8") }));
}

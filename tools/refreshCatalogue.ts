import { writeFileSync } from "node:fs";
import path from "node:path";
import { Command } from "commander";
import { newestPatch } from "../maintenance/setup/versions/releases";
import { completeVersions } from "../steps/artifacts/catalogue";
import type { Component } from "../steps/artifacts/downloads";
import { COMPONENTS, minorOf } from "../steps/artifacts/newestVersions";
import { type AddOptions, addRelease } from "./addRelease";

/**
 * Adds the newest patch release of each minor version in the catalogue, and then sets the catalogue's date.
 * @returns one line for each value; none if nothing is new, and the files are then unchanged
 * @throws Error for a failed lookup; the date is then unchanged
 */
export async function refreshCatalogue(
    options: AddOptions,
    components: readonly Component[] = COMPONENTS,
): Promise<string[]> {
    const lines: string[] = [];
    for (const component of components) {
        for (const [known = ""] of Map.groupBy(completeVersions(component), minorOf).values()) {
            const newest = await newestPatch(component, known, options);
            if (newest !== known) lines.push(...(await addRelease(component, newest, options)));
        }
    }
    const date = new Date().toISOString().slice(0, 10);
    if (lines.length > 0) writeFileSync(path.join(options.directory, "catalogueDate.json"), `{ "date": "${date}" }\n`);
    return lines;
}

if (require.main === module) {
    new Command("npm run catalogue:refresh --")
        .description("Adds the newest patch release of each minor version in the catalogue.")
        .option("--mirror <url>", "read https://HOST/PATH from URL/HOST/PATH (default: the upstream sites)")
        .action(async (options: Pick<AddOptions, "mirror">) => {
            const lines = await refreshCatalogue({ ...options, directory: path.join(__dirname, "../steps/artifacts") });
            console.log(lines.join("\n") || "The catalogue is up to date.");
        })
        .parseAsync()
        .catch((error: unknown) => {
            console.error(`error: ${(error as Error).message}`);
            process.exitCode = 1;
        });
}

import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";

/**
 * Copies the availability reports that are over budget out of a directory that is about to be deleted.
 * @returns the directories of the copies
 */
export function saveFailedReports(from: string, to: string): string[] {
    const files = existsSync(from) ? readdirSync(from, { recursive: true, encoding: "utf8" }) : [];
    return files
        .filter((file) => path.basename(file) === "report.json")
        .filter((file) => /"verdict":\s*"over budget"/.test(readFileSync(path.join(from, file), "utf8")))
        .map((file) => {
            const copy = path.join(to, path.dirname(file));
            cpSync(path.join(from, path.dirname(file)), copy, { recursive: true });
            return copy;
        });
}

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Results, type Revision, type Run, withRun } from "./longResults";
import { checkout } from "./programs";

const FILE = path.join(checkout, ".long-results.json");
const WITHOUT_MARKDOWN = ["--", ".", ":!*.md"];

const git = (...words: readonly string[]): string => execFileSync("git", words, { cwd: checkout, encoding: "utf8" });

/** The working tree's code. The digest depends on contents alone, so committing a change does not alter it. */
export function currentRevision(): Revision & { readonly digest: string } {
    const listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard", ...WITHOUT_MARKDOWN);
    const hash = createHash("sha256");
    for (const name of listed.split("\0").sort()) {
        const file = path.join(checkout, name);
        if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) continue;
        const content = readFileSync(file);
        hash.update(`${name}\0${content.length}\0`).update(content);
    }
    const isDirty = git("--no-optional-locks", "status", "--porcelain", ...WITHOUT_MARKDOWN) !== "";
    const commit = git("rev-parse", "--short=8", "HEAD").trim();
    return { commit: isDirty ? `${commit}+` : commit, digest: hash.digest("hex") };
}

/** What this checkout has recorded. */
export function readResults(): Results {
    return existsSync(FILE) ? (JSON.parse(readFileSync(FILE, "utf8")) as Results) : {};
}

/** Records a run atomically. */
export function recordRun(name: string, run: Run): void {
    const partial = `${FILE}.${process.pid}`;
    writeFileSync(partial, JSON.stringify(withRun(readResults(), name, run), undefined, 2), { flush: true });
    renameSync(partial, FILE);
}

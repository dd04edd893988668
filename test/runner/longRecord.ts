import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type DigestOf, type Results, type Run, withPass } from "./longResults";
import { checkout } from "./programs";
import { testInputs } from "./testInputs";

const FILE = path.join(checkout, ".long-results.json");
const PASSES = path.join(checkout, "docs/development/long-tests.md");
const WITHOUT_MARKDOWN = ["--", ".", ":!*.md"];

const sha256 = (content: Buffer | string): string => createHash("sha256").update(content).digest("hex");
const git = (...args: readonly string[]): string => execFileSync("git", args, { cwd: checkout, encoding: "utf8" });

/** The file of a long test. */
export const longTestFile = (name: string): string => `test/lab/long/${name}.test.ts`;

/** The working tree's code as it is now. Digests depend on contents alone, so committing a change does not alter them. */
export function currentRevision(): { readonly commit: string; readonly digestOf: DigestOf } {
    const files = new Map(
        git("ls-files", "-z", "--cached", "--others", "--exclude-standard", ...WITHOUT_MARKDOWN)
            .split("\0")
            .filter((name) => statSync(path.join(checkout, name), { throwIfNoEntry: false })?.isFile())
            .map((name) => [name, readFileSync(path.join(checkout, name))]),
    );
    const hashes = new Map([...files].map(([name, content]) => [name, sha256(content)]));
    const inputsOf = testInputs(files);
    const digestOf: DigestOf = (test) =>
        sha256(JSON.stringify(inputsOf(longTestFile(test)).map((name) => [name, hashes.get(name)])));
    const isDirty = git("--no-optional-locks", "status", "--porcelain", ...WITHOUT_MARKDOWN) !== "";
    const commit = git("rev-parse", "--short=8", "HEAD").trim();
    return { commit: isDirty ? `${commit}+` : commit, digestOf };
}

/** What this checkout has recorded. */
export function readResults(): Results {
    return existsSync(FILE) ? (JSON.parse(readFileSync(FILE, "utf8")) as Results) : {};
}

/** Records a run atomically, and a pass also in the committed table. */
export function recordRun(name: string, run: Run): void {
    const partial = `${FILE}.${process.pid}`;
    writeFileSync(partial, JSON.stringify({ ...readResults(), [name]: run }, undefined, 2), { flush: true });
    renameSync(partial, FILE);
    writeFileSync(PASSES, withPass(readFileSync(PASSES, "utf8"), name, run));
}

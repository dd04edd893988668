import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";

export const root = path.resolve(__dirname, "../../..");
export const read = (file: string): string => readFileSync(path.join(root, file), "utf8");

/** Every document, by its path from the root. */
export const DOCUMENTS: readonly string[] = [
    ...["README.md", "CONTRIBUTING.md", "CHANGELOG.md"],
    ...readdirSync(path.join(root, "docs"), { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(".md"))
        .map((name) => `docs/${name}`)
        .sort(),
];

/** The documents in the npm package. */
export const USERS_PAGES: readonly string[] = DOCUMENTS.filter(
    (page) => !/^(CONTRIBUTING|docs\/development\/(?!measurements))/.test(page),
);

/** The text of all programs and scripts in these directories. */
export function sources(...directories: readonly string[]): string {
    return directories
        .flatMap((directory) =>
            readdirSync(path.join(root, directory), { recursive: true, encoding: "utf8" })
                .filter((name) => /\.(ts|sh)$/.test(name))
                .map((name) => read(path.join(directory, name))),
        )
        .join("\n");
}

/** The table rows of a page whose first cell contains only code spans. Returns the spans and the other cells. */
export function codeRows(page: string): { readonly codes: readonly string[]; readonly cells: readonly string[] }[] {
    return [...read(page).matchAll(/^\| (`[^|]*`) *\|(.*)\|$/gm)].map(([, first = "", rest = ""]) => ({
        codes: [...first.matchAll(/`([^`]+)`/g)].map(([, text = ""]) => text),
        cells: rest.split("|").map((cell) => cell.trim()),
    }));
}

/** The block of code after a marker `<!-- test: ... -->`. */
export function fenced(page: string, marker: string): string {
    const [, block] = new RegExp(`<!-- test: ${marker} -->\\s+\`\`\`\\w*\\n([^]*?)\`\`\``).exec(read(page)) ?? [];
    assert.ok(block, `${page} has no block "${marker}"`);
    return block;
}

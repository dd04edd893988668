import assert from "node:assert/strict";
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { DOCUMENTS, USERS_PAGES, read, root, sources } from "./manualText";

const README_LIMIT = 10_000;
const SOURCE_DIRECTORIES = [
    "model",
    "steps",
    "components",
    "stacks",
    "maintenance",
    "policies",
    "lab",
    "bench",
    "test",
];

/** The text without code blocks, which contain no links or headings. */
function prose(document: string): string {
    return read(document).replace(/^```[^]*?^```$/gm, "");
}

/** The targets of a document's relative links: a path from the root, and a heading's anchor. */
function links(document: string): { readonly link: string; readonly file: string; readonly anchor: string }[] {
    return [...prose(document).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = ""]) => {
        const [target = "", anchor = ""] = link.split("#");
        const file = target === "" ? document : path.join(path.dirname(document), target);
        return { link, file, anchor };
    });
}

/** The anchors of a document's headings, as GitHub generates them: a repeated heading gets a number. */
function anchors(document: string): string[] {
    const seen = new Map<string, number>();
    return [...prose(document).matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) => {
        const slug = heading
            .replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
            .toLowerCase()
            .replace(/[^\p{L}\p{N}\p{M}\p{Pc} -]/gu, "")
            .replaceAll(" ", "-");
        const before = seen.get(slug) ?? 0;
        seen.set(slug, before + 1);
        return before === 0 ? slug : `${slug}-${before}`;
    });
}

function isBroken({ file, anchor }: ReturnType<typeof links>[number]): boolean {
    if (!existsSync(path.join(root, file))) return true;
    return anchor !== "" && !anchors(file).includes(anchor);
}

describe("the manual", () => {
    it("starts with a README of at most 10 KB", () => {
        assert.ok(statSync(path.join(root, "README.md")).size <= README_LIMIT);
    });

    it("has at most 31 guides", () => {
        const guides = DOCUMENTS.filter((page) => /^docs\/(guide|operations|concepts)\//.test(page));
        assert.ok(guides.length <= 31, `${guides.length} guides: merge two, or move rare cases to docs/reference`);
    });

    it("links from no page in the npm package to a page outside it", () => {
        const outside = DOCUMENTS.filter((page) => !USERS_PAGES.includes(page));
        assert.deepEqual(
            USERS_PAGES.flatMap((page) =>
                links(page)
                    .filter(({ file }) => outside.includes(file))
                    .map(({ link }) => `${page}: ${link}`),
            ),
            [],
        );
    });

    it("has every page that a message, comment or example names", () => {
        const examples = readdirSync(path.join(root, "examples"), { recursive: true, encoding: "utf8" })
            .filter((name) => path.extname(name) !== "")
            .map((name) => read(`examples/${name}`));
        const text = [sources(...SOURCE_DIRECTORIES), ...examples, ...DOCUMENTS.map(read)].join("\n");
        const named = text.match(/(?<!\w\/)docs\/(guide|operations|concepts|development)\/[\w.-]+\.md/g);
        assert.deepEqual(
            [...new Set(named)].filter((page) => !DOCUMENTS.includes(page)),
            [],
        );
    });

    it("lists every page in a table of contents", () => {
        const contents = ["docs/README.md", "docs/development/README.md"];
        const listed = contents.flatMap(links).map(({ file }) => file);
        const pages = DOCUMENTS.filter((document) => !contents.includes(document));
        assert.deepEqual(
            pages.filter((page) => !listed.includes(page)),
            [],
        );
    });

    for (const document of DOCUMENTS) {
        it(`${document} links only to files and headings that exist`, () => {
            const broken = links(document).filter(isBroken);
            assert.deepEqual(
                broken.map(({ link }) => link),
                [],
            );
        });

        it(`${document} names only npm scripts that package.json has`, () => {
            const { scripts } = JSON.parse(read("package.json")) as { scripts: Record<string, string> };
            const named = [...read(document).matchAll(/npm run (?:--silent )?([a-z:]+)/g)].map(([, script]) => script);
            assert.deepEqual(
                named.filter((script) => scripts[script ?? ""] === undefined),
                [],
            );
        });
    }
});

describe("comments", () => {
    const cited = sources(...SOURCE_DIRECTORIES);

    it("cite traps that the manual has", () => {
        const lists = [...cited.matchAll(/TRAPS (\d+(?:(?:, | to | and )\d+)*)/g)].map(([, numbers = ""]) => numbers);
        const traps = new Set([...read("docs/development/traps.md").matchAll(/^### (\d+)\. /gm)].map(([, n]) => n));
        const numbers = lists.flatMap((list) => list.match(/\d+/g) ?? []);
        assert.ok(numbers.length > 0);
        assert.deepEqual(
            numbers.filter((number) => !traps.has(number)),
            [],
        );
    });

    it("cite failures that the manual has", () => {
        const numbers = [...cited.matchAll(/\bF\d\d\b/g)].map(([number]) => number);
        const failures = read("docs/development/failures.md");
        assert.ok(numbers.length > 0);
        assert.deepEqual(
            numbers.filter((number) => !failures.includes(`| ${number} |`)),
            [],
        );
    });
});

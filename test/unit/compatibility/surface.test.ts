import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import {
    breakingChanges,
    formatItems,
    frozenFile,
    listedRemovals,
    parseItems,
    PARTS,
    withoutRemovals,
} from "./surface";
import { extractSurface } from "./surfaceExtractor";

describe("the released public surface", () => {
    const root = path.resolve(__dirname, "../../..");
    const listed = listedRemovals(readFileSync(path.join(root, "CHANGELOG.md"), "utf8"));
    let current;

    before(function () {
        this.timeout(300_000);
        current = extractSurface(root);
    });

    for (const [part, direction] of Object.entries(PARTS)) {
        it(`is kept: ${part}`, () => {
            const released = parseItems(readFileSync(frozenFile(part), "utf8"));
            assert.ok(released.size > 0);
            const changes = breakingChanges(withoutRemovals(released, current[part], listed), current[part], direction);
            const advice =
                "Restore these. If only their code was renamed, update the tables in surfaceExtractor.ts. " +
                'If users gain by a removal, list it in the newest section of CHANGELOG.md, under "### Removed names", ' +
                'as "- `NAME`: what to do instead", or for one value as "- `NAME = VALUE`: what to do instead".';
            assert.ok(
                changes.length === 0,
                [`incompatible with the release (${part}):`, ...changes, advice].join("\n"),
            );
        });
    }
});

describe("a change of the public surface", () => {
    for (const [direction, before, after, ...expected] of [
        ["input", "q --a = optional", "", "q --a was removed"],
        ["input", "q --a = -a | optional", "q --a = optional", "q --a changed from -a | optional to optional"],
        ["input", "q --a = no value", "q --a = string", "q --a changed from no value to string"],
        ["input", "q = command", "q = command\nq --a = string", "q --a is new and required"],
        ["input", "q = command", "q = command\nq <1> = string", "q <1> is new and required"],
        ["input", "q = command", "q = command\nq --a = optional\nq new = command\nq new <1> = string"],
        ["input", "a = optional | string", "a = string", "a became required"],
        ["input", "a = string", "a = number | optional | string"],
        ["input", "a = string", 'a = "x"', 'a changed from string to "x"'],
        ["input", 'a = "x"\nb = integer', "a = string\nb = number"],
        ["input", "a = object", "a = object\na.b = string", "a.b is new and required"],
        ["input", "a = object", "a = object\na.b = object | optional\na.b.c = string"],
        ["input", "a.b = string", 'a(kind="x").b = string\na(kind="y").c = string'],
        ["output", "a = string", "b = string", "a was removed"],
        ["output", "a = string", "a = number", "a changed from string to number"],
        ["output", "a = string", "a = optional | string", "a changed from string to optional | string"],
        ["output", "a = string", "a = null | string", "a changed from string to null | string"],
        ["output", 'a = "x" | "y"', 'a = "x" | "z"', 'a changed from "x" | "y" to "x" | "z"'],
        ["output", "a = 75", "a = 76", "a changed from 75 to 76"],
        ["output", 'a = "x"', 'a = "x" | "y"'],
        ["output", "a = null | optional | string", "a = string"],
        ["output", "a = object", "a = object\na.b = string"],
    ] as const) {
        const verdict = expected.length === 0 ? "is compatible" : "is reported";
        it(`${verdict}: ${direction} ${JSON.stringify(before)} to ${JSON.stringify(after)}`, () => {
            assert.deepEqual(breakingChanges(parseItems(before), parseItems(after), direction), expected);
        });
    }

    it("is compared with text that is stored sorted", () => {
        assert.equal(formatItems(parseItems("b = y | x\na\n")), "a\nb = x | y\n");
    });
});

describe("a removal from the public surface", () => {
    const changelog = (item) => `# Changelog\n\n## 2.0.0\n\n### Removed names\n\n- ${item}\n`;

    for (const [item, before, after, ...expected] of [
        ["`q --a`: pass `q --b`.", "q --a = optional\nq --b = optional", "", "q --b was removed"],
        ["`--a` and `b.c`: omit them.", "q --a\nr --a\nr --ab\ns: $.b.c\ns: $.bb.c", "r --ab\ns: $.bb.c"],
        ["`a`, `b`: omit them.", "a\na.x\na[]\nab\nb\nxb", "", "ab was removed", "xb was removed"],
        ["`a`: omit it.", "a = object\na.b = string", "a = object", "a.b was removed"],
        ["`a`: omit it.", "a = string", "a = number", "a changed from string to number"],
        ["`a`", "a = string", "", "a was removed"],
        ['`a = "y"`: expect `"z"`.', 'a = "x" | "y"', 'a = "x" | "z"'],
        ['`a = "y"`: expect `"z"`.', 'a = "y"', 'a = "z"'],
        ['`a = "y"`: expect `"z"`.', 'a = "x" | "y"', 'a = "z"', 'a changed from "x" to "z"'],
        ['`a = "y"`: expect `"z"`.', 'a = "y"', "", "a was removed"],
    ]) {
        const verdict = expected.length === 0 ? "is allowed" : "is reported";
        it(`${verdict}: ${JSON.stringify(before)} to ${JSON.stringify(after)}, listed as ${item}`, () => {
            const current = parseItems(after);
            const released = withoutRemovals(parseItems(before), current, listedRemovals(changelog(item)));
            assert.deepEqual(breakingChanges(released, current, "output"), expected);
        });
    }

    it("is not listed by another heading, or by an earlier release", () => {
        const item = "- `a`: omit it.\n";
        const text = `# Changelog\n\n## 2.0.0\n\n${item}\n### Upgrade steps\n\n${item}\n## 1.0.0\n\n### Removed names\n\n${item}`;
        assert.deepEqual(listedRemovals(text), []);
    });
});

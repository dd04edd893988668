import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { preProcessFile } from "typescript";

const ROOT = path.resolve(__dirname, "../..");
const PRODUCT = ["model", "steps", "components", "stacks", "maintenance", "policies", "lab"];

type Arrows = ReadonlyMap<string, ReadonlySet<string>>;

function filesIn(directory: string): string[] {
    return readdirSync(path.join(ROOT, directory), { encoding: "utf8", recursive: true })
        .filter((file) => file.endsWith(".ts"))
        .map((file) => path.join(directory, file));
}

/** The project's modules that a file imports, without their extension. */
function importsOf(file: string): string[] {
    return preProcessFile(readFileSync(path.join(ROOT, file), "utf8"))
        .importedFiles.filter(({ fileName }) => fileName.startsWith("."))
        .map(({ fileName }) => path.join(path.dirname(file), fileName));
}

/** The imports between directories of which neither contains the other. */
function importEdges(files: readonly string[]): Arrows {
    const arrows = new Map<string, Set<string>>();
    for (const file of files) {
        const from = path.dirname(file);
        const found = arrows.get(from) ?? new Set();
        arrows.set(from, found);
        for (const to of importsOf(file).map(path.dirname))
            if (!isWithin(from, to) && !isWithin(to, from)) found.add(to);
    }
    return arrows;
}

const isWithin = (one: string, other: string): boolean => `${one}/`.startsWith(`${other}/`);

/** An import cycle from a directory back to itself; undefined if there is none. */
function findCycle(arrows: Arrows, start: string): readonly string[] | undefined {
    const ways = [[start]];
    const seen = new Set<string>();
    for (const way of ways) {
        for (const next of arrows.get(way.at(-1) ?? "") ?? []) {
            if (next === start) return [...way, next];
            if (seen.has(next)) continue;
            seen.add(next);
            ways.push([...way, next]);
        }
    }
    return undefined;
}

describe("directories", () => {
    it("import their siblings in one direction only", () => {
        const arrows = importEdges(PRODUCT.flatMap(filesIn));
        assert.ok(arrows.size > 50, `${arrows.size} folders`);
        const circles = [...arrows.keys()].flatMap((directory) => findCycle(arrows, directory)?.join(" -> ") ?? []);
        assert.deepEqual(circles, []);
    });

    it("of the product have no import cycle among their files, not even of types", () => {
        const files = PRODUCT.filter((directory) => directory !== "lab").flatMap(filesIn);
        const fileOf = (name: string) => (files.includes(`${name}.ts`) ? `${name}.ts` : path.join(name, "index.ts"));
        const arrows = new Map(files.map((file) => [file, new Set(importsOf(file).map(fileOf))]));
        assert.ok(arrows.get("maintenance/engine/run.ts")?.has("maintenance/engine/action.ts"));
        assert.deepEqual(
            files.flatMap((file) => findCycle(arrows, file)?.join(" -> ") ?? []),
            [],
        );
    });

    it("with an import cycle are detected", () => {
        const arrows = new Map([
            ["a", new Set(["b"])],
            ["b", new Set(["c"])],
            ["c", new Set(["b"])],
        ]);
        assert.equal(findCycle(arrows, "a"), undefined);
        assert.deepEqual(findCycle(arrows, "b"), ["b", "c", "b"]);
    });
});

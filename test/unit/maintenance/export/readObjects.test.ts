import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readObjects } from "../../../../maintenance/export/readObjects";
import { ConfigError } from "../../../../model/configError";

describe("objects in a directory", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(path.join(tmpdir(), "quorate-import-"))));
    afterEach(() => rmSync(directory, { recursive: true }));
    const write = (name: string, text: string | Buffer) => {
        mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
        writeFileSync(path.join(directory, name), text);
    };
    const map = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`;

    it("are found at any depth, also several in one file", async () => {
        write("shop/configmaps/b.yaml", map("b"));
        write("a.yml", `${map("a")}---\n${map("c")}`);
        write("quorate-export.yaml", "formatVersion: 1\n");
        write("README.md", "about it");
        const names = (await readObjects(directory)).map(({ metadata }) => metadata.name);
        assert.deepEqual(names, ["a", "c", "b"]);
    });

    it("are found next to JSON files that are not manifests, whatever their format", async () => {
        write("a.yaml", map("a"));
        write("tsconfig.json", '{\n  "compilerOptions": {\n    "strict": true, // note: keep\n  }\n}');
        write("dashboard.json", '{"kind":"Dashboard","spec":{}}');
        write("names.json", Buffer.from('{"name":"Zo\u00eb"}', "latin1"));
        const warnings = [];
        assert.equal((await readObjects(directory, (warning) => warnings.push(warning))).length, 1);
        assert.equal(warnings.filter((warning) => warning.startsWith("skipped")).length, 3);
        write("broken.json", Buffer.from('{"apiVersion":"v1","kind":"ConfigMap",', "utf16le"));
        await assert.rejects(readObjects(directory), /broken\.json/);
    });

    for (const [text, value] of [
        ["0400", 256],
        ["-0o17", -15],
        ["0x1F", 31],
        ["1_000", 1000],
        ["0089", 89],
        ["1.50", 1.5],
        ["yes", true],
        ["Off", false],
        ['"0400"', "0400"],
        ["2026-01-02", "2026-01-02"],
        ["22:30", "22:30"],
        ["e5", "e5"],
        ["9007199254740993", 2n ** 53n + 1n],
        ["-0X1f", -31],
        ["1_0.5", 10.5],
        ["1e999", "1e999"],
        ["!!binary aGk=", "hi"],
        ["!!str 5", "5"],
        ['!!int "5"', 5],
        ["!custom 5", "5"],
        ["<<", "<<"],
        ["'[\n  1\n]'", "[ 1 ]"],
        ['"a\nb"', "a b"],
    ] as const)
        it(`have ${text} as kubectl reads it`, async () => {
            write("a.yaml", `${map("a")}value: ${text}\n`);
            const [object] = await readObjects(directory);
            assert.strictEqual(object?.value, value);
        });

    const json = (name: string) =>
        JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } }, null, "\t");
    const names = async (source = directory, warn?: (message: string) => void) =>
        (await readObjects(source, warn)).map(({ metadata }) => metadata.name).join();

    for (const [what, file, content] of [
        ["JSON", "a.json", `${json("a")}\n${json("b")}`],
        ["empty documents", "a.yaml", `---\n# Source: x\n---\n${map("a")}---\n\n---\n${map("b")}---\n`],
        [
            "a List",
            "a.yaml",
            `apiVersion: v1\nkind: List\nitems: [${json("a")}, ${json("b")}]`.replace(/\n(?=[\t}])/g, ""),
        ],
        [
            "a list from the API",
            "a.json",
            '{"apiVersion":"v1","kind":"ConfigMapList","items":[{"metadata":{"name":"a"}},{"metadata":{"name":"b"}}]}',
        ],
        [
            "UTF-16 with CRLF",
            "A.YAML",
            Buffer.from(`\ufeff${map("a")}---\n${map("b")}`.replaceAll("\n", "\r\n"), "utf16le"),
        ],
    ] as const)
        it(`are read from ${what}, in a directory or as a single file`, async () => {
            write(file, content);
            assert.deepEqual([await names(), await names(path.join(directory, file))], ["a,b", "a,b"]);
        });

    it("may have a kind that ends in List", async () => {
        write("a.yaml", "apiVersion: example.org/v1\nkind: AllowList\nmetadata: { name: a }\nitems: [x]\n");
        assert.equal(await names(), "a");
    });

    it("are read through links, and other tools' files are skipped with a warning", async () => {
        write("a.txt", map("a"));
        symlinkSync("a.txt", path.join(directory, "a.yaml"));
        for (const file of [".github/workflows/ci.yml", ".gitlab-ci.yml", "package.json"]) write(file, '{"name":"x"}');
        const warnings: string[] = [];
        assert.equal(await names(directory, (message) => warnings.push(message)), "a");
        assert.match(
            warnings.join("\n"),
            /^skipped .*\.github: .*\nskipped .*-ci\.yml: .*\nskipped .*package\.json: .*$/,
        );
    });

    it("take the last of duplicate keys, with a warning", async () => {
        write("a.yaml", `${map("a")}data:\n  x: first\n  x: last\n`);
        const warnings: string[] = [];
        const [object] = await readObjects(directory, (message) => warnings.push(message));
        assert.deepEqual(object?.["data"], { x: "last" });
        assert.match(warnings.join(), /a\.yaml: line 6: duplicate key/);
    });

    it("may have a list that continues in its key's column", async () => {
        write("a.yaml", `${map("a")}spec:\n  args: [\n  "a",\n  b\n  ]\n  more: { x:\n  1 }\n`);
        assert.deepEqual((await readObjects(directory))[0]?.["spec"], { args: ["a", "b"], more: { x: 1 } });
    });

    it("have merge keys as kubectl reads them: a merge replaces the keys before it", async () => {
        const merged = "{ a: own, <<: [*one, *two], 80: own }";
        write("a.yaml", `${map("a")}one: &one { a: 1, b: 1, 80: 1 }\ntwo: &two { b: 2, c: 2 }\nvalue: ${merged}\n`);
        const [object] = await readObjects(directory, assert.fail);
        assert.deepEqual(object?.["value"], { a: 1, b: 1, c: 2, 80: "own" });
    });

    it("may have 30,000 keys, each with an alias", async () => {
        const keys = Array.from({ length: 30_000 }, (_, index) => `  key-${index}: *value\n`);
        write("a.yaml", `${map("a")}value: &value x\ndata:\n${keys.join("")}`);
        const [object] = await readObjects(directory);
        assert.equal(Object.keys(object?.["data"] ?? {}).length, 30_000);
    });

    const bomb = Array.from({ length: 12 }, (_, n) => `a${n + 1}: &a${n + 1} [${`*a${n},`.repeat(9)}]\n`).join("");
    for (const [what, content, cause] of [
        ["an alias bomb", `${map("a")}a0: &a0 x\n${bomb}`, /aliases expand to more than/],
        ["a recursive alias", `${map("a")}a: &a [*a]\n`, /line 4: alias without an anchor/],
        ["Latin-1", Buffer.from(`${map("a")}a: Köln\n`, "latin1"), /line 4 is not valid UTF-8/],
        ["a missing separator", map("a") + map("b"), /line 5: .*separate objects with ---/],
        ["a template", `${map("a")}a: {{ .Values.a }}\n`, /line 4: .*render templates/],
        ["infinity", `${map("a")}a: .inf\n`, /line 4: JSON has no infinity/],
        ["a kustomization", "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n", /kubectl kustomize/],
        ["a password that is not quoted", `${map("a")}a: |hunter2\n`, /line 4: [a-z ]+$/],
        [
            "a password that starts like an alias",
            `${map("a")}a: *hunter2\n`,
            /line 4: alias without an anchor; [a-z *]+$/,
        ],
        ["a password that starts like a tag", `${map("a")}a: !hunter2!x\n`, /line 4: [a-z ]+$/],
        ["endless nesting", `${map("a")}a: ${"[".repeat(5000)}`, /line 4: /],
    ] as const)
        it(`are refused with the file and the cause for ${what}`, async () => {
            write("a.yaml", content);
            await assert.rejects(readObjects(directory), (error: unknown) => {
                assert.ok(error instanceof ConfigError);
                assert.equal(error.problems[0]?.path, "a.yaml");
                assert.match(error.message, cause);
                return true;
            });
        });

    it("are refused in any part of an export with a newer format, and a missing formatVersion is 1", async () => {
        write("objects/shop/configmaps/a.yaml", map("a"));
        for (const marker of ["", "secrets: false\n"]) {
            write("objects/quorate-export.yaml", marker);
            assert.equal(await names(), "a");
        }
        write("objects/quorate-export.yaml", "formatVersion: 2\n");
        for (const part of ["", "objects", "objects/shop", "objects/shop/configmaps/a.yaml"])
            await assert.rejects(
                names(path.join(directory, part)),
                /quorate-export\.yaml: .*\n +formatVersion: is 2; this quorate reads 1/,
            );
        write("objects/quorate-export.yaml", "formatVersion: next\n");
        await assert.rejects(names(), /formatVersion: is "next"/);
    });

    it("are refused in one error that lists their files", async () => {
        write("a.yaml", "apiVersion: v1\nkind: ConfigMap\n");
        write("b.yaml", "a: [\n");
        write("c.yaml", map("c"));
        const error = await readObjects(directory).catch((caught: unknown) => caught);
        assert.ok(error instanceof ConfigError);
        assert.match(error.message, /2 problems\n {2}a\.yaml: .*metadata.*\n {2}b\.yaml: /);
    });

    it("are refused if the directory does not exist", async () => {
        await assert.rejects(readObjects(path.join(directory, "none")), ConfigError);
    });
});

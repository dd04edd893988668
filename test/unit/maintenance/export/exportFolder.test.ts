import assert from "node:assert/strict";
import {
    lstatSync,
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    renameSync,
    rmSync,
    statSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { writeDirectoryAtomically } from "../../../../maintenance/export/exportFolder";
import { RefusedError } from "../../../../maintenance/base/errors";

describe("an export's directory", () => {
    let parent: string;
    const directory = () => path.join(parent, "objects");
    beforeEach(() => (parent = mkdtempSync(path.join(tmpdir(), "quorate-export-"))));
    afterEach(() => rmSync(parent, { recursive: true }));

    const write = (files: Readonly<Record<string, string>>, marker = "all") =>
        writeDirectoryAtomically({ folder: directory(), marker }, async (one) => {
            for (const [name, text] of Object.entries(files)) await one({ path: name, text }, name.includes("secrets"));
        });
    const files = () =>
        readdirSync(directory(), { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".yaml"));

    it("holds only the new export when it is written again", async () => {
        await write({ "shop/pods/a.yaml": "1", "shop/pods/b.yaml": "2" });
        await write({ "shop/pods/b.yaml": "3" });
        assert.deepEqual(files().sort(), ["quorate-export.yaml", "shop/pods/b.yaml"]);
        assert.equal(readFileSync(path.join(directory(), "shop/pods/b.yaml"), "utf8"), "3");
        assert.deepEqual(readdirSync(parent), ["objects"]);
    });

    it("keeps the earlier export if the new one is interrupted", async () => {
        await write({ "shop/pods/a.yaml": "1" });
        const broken = writeDirectoryAtomically({ folder: directory(), marker: "all" }, async (one) => {
            await one({ path: "shop/pods/b.yaml", text: "2" }, false);
            throw new Error("the API is gone");
        });
        await assert.rejects(broken, /the API is gone/);
        assert.deepEqual(files().sort(), ["quorate-export.yaml", "shop/pods/a.yaml"]);
        assert.deepEqual(readdirSync(parent), ["objects"]);
    });

    it("deletes what a killed export has left, but not a running export's or the user's own", async () => {
        const kept = [
            `objects.partial-${process.ppid}-aB3dE6/new`,
            "objects.partial-backup/notes",
            "other.partial-aB3dE6/new",
        ];
        for (const name of [...kept, "objects.partial-aB3dE6/new/shop/secrets"])
            mkdirSync(path.join(parent, name), { recursive: true });
        await write({});
        assert.deepEqual(readdirSync(parent).sort(), ["objects", ...kept.map(path.dirname)]);
    });

    it("gets the earlier export back after a kill between the two renames", async () => {
        await write({ "shop/pods/a.yaml": "1" });
        mkdirSync(`${directory()}.partial-aB3dE6/new`, { recursive: true });
        renameSync(directory(), `${directory()}.partial-aB3dE6/before`);
        const fail = () => Promise.reject(new Error("the API is gone"));
        await assert.rejects(writeDirectoryAtomically({ folder: directory(), marker: "all" }, fail), /is gone/);
        assert.deepEqual(
            [files().sort(), readdirSync(parent)],
            [["quorate-export.yaml", "shop/pods/a.yaml"], ["objects"]],
        );
    });

    it("is not replaced by an export whose files were deleted meanwhile", async () => {
        const robbed = writeDirectoryAtomically({ folder: directory(), marker: "all" }, async (one) => {
            rmSync(path.join(parent, readdirSync(parent)[0]), { recursive: true });
            await one({ path: "shop/pods/b.yaml", text: "2" }, false);
        });
        await assert.rejects(robbed, /was deleted/);
        assert.deepEqual(readdirSync(parent), []);
    });

    it("makes Secrets readable only by their owner", async () => {
        await write({ "shop/secrets/a.yaml": "1", "shop/pods/a.yaml": "1" });
        const mode = (name: string) => statSync(path.join(directory(), name)).mode & 0o777;
        assert.equal(mode("shop/secrets/a.yaml"), 0o600);
        assert.equal(mode("shop/pods/a.yaml"), 0o666 & ~process.umask());
    });

    it("may be a symbolic link, which is kept, even if its target does not exist yet", async () => {
        const target = path.join(parent, "elsewhere");
        symlinkSync("elsewhere", directory());
        for (const text of ["1", "2"]) {
            await write({ "shop/pods/a.yaml": text });
            assert.ok(lstatSync(directory()).isSymbolicLink());
            assert.equal(readFileSync(path.join(target, "shop/pods/a.yaml"), "utf8"), text);
        }
        assert.deepEqual(readdirSync(parent).sort(), ["elsewhere", "objects"]);
    });

    it("may exist if it is empty", async () => {
        mkdirSync(directory());
        await write({});
        assert.deepEqual(files(), ["quorate-export.yaml"]);
    });

    for (const [what, name, reason] of [
        ["somebody's files", "notes.txt", /no quorate-export\.yaml/],
        ["a git repository's root", ".git/config", /no quorate-export\.yaml/],
    ] as const) {
        it(`is not ${what}`, async () => {
            mkdirSync(path.dirname(path.join(directory(), name)), { recursive: true });
            writeFileSync(path.join(directory(), name), "mine");
            await assert.rejects(write({}), (error) => error instanceof RefusedError && reason.test(error.message));
            assert.equal(readFileSync(path.join(directory(), name), "utf8"), "mine");
        });
    }

    it("is not replaced if it has foreign files, or an export with other options", async () => {
        await write({ "shop/pods/a.yaml": "1" });
        await assert.rejects(write({}, "one namespace"), /an export with other options/);
        writeFileSync(path.join(directory(), "shop/README.md"), "mine");
        await assert.rejects(write({}), /shop\/README\.md is not part of an export/);
        assert.equal(readFileSync(path.join(directory(), "shop/README.md"), "utf8"), "mine");
    });
});

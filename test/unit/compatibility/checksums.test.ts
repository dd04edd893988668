import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { RELEASED, releasedText } from "./released";

describe("the fixtures of the released version", () => {
    it("are byte for byte what that version wrote: if one cannot be read, fix the code, never the fixture", () => {
        const sums = readdirSync(RELEASED, { recursive: true, withFileTypes: true })
            .filter((entry) => entry.isFile())
            .map((entry) => path.relative(RELEASED, path.join(entry.parentPath, entry.name)))
            .filter((file) => !["README.md", "SHA256SUMS"].includes(file))
            .map(
                (file) =>
                    `${createHash("sha256")
                        .update(readFileSync(path.join(RELEASED, file)))
                        .digest("hex")}  ${file}`,
            );
        assert.deepEqual(sums.sort(), releasedText("SHA256SUMS").trimEnd().split("\n").sort());
    });
});

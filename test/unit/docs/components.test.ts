import assert from "node:assert/strict";
import { codeRows } from "./manualText";

describe("the reference of components", () => {
    it("describes every argument and output", () => {
        const rows = codeRows("docs/reference/components.md");
        assert.ok(rows.length > 0);
        const unexplained = rows.filter(({ cells }) => cells.at(-1) === "").flatMap(({ codes }) => codes);
        assert.deepEqual(unexplained, [], "write a doc comment on each, and run npm run docs");
    });
});

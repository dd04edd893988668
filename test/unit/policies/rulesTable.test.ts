import assert from "node:assert/strict";
import { rulesTable } from "../../../docs/generate/policies";
import { RULES } from "../../../policies/rules/rules";

describe("the table of policy rules", () => {
    it("has one row for each rule, and no cell that breaks it", () => {
        const rows = rulesTable(RULES)
            .split("\n")
            .map((line) => line.split("|").slice(1, -1));
        assert.equal(rows.length, RULES.length + 2);
        assert.deepEqual(new Set(rows.map((row) => row.length)), new Set([5]));
    });
});

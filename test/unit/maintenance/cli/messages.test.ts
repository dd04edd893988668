import assert from "node:assert/strict";
import { messageOf } from "../../../../maintenance/base/exitCodes";

describe("an error message", () => {
    it("contains no terminal control codes, whatever a host or a webhook returned", () => {
        const error = new Error("w1: tar failed:\n 99%\r100%\u001b[2J\u0007 disk full");
        assert.equal(messageOf(error), "quorate: w1: tar failed:\n 99% 100% [2J  disk full");
    });
});

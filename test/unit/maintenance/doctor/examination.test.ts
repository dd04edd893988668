import assert from "node:assert/strict";
import { examine } from "../../../../maintenance/doctor/examination";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../../steps/bashHost";

describe("the clock of an examined host", () => {
    const host = bashHost();

    it("is right with a date that ignores the width of %N", async () => {
        host().fake("date", 'exec /bin/date "${1/\\%3N/%N}"');
        const exec = async (_, script) =>
            script.startsWith("# quorate: examine") ? { code: 0, stdout: "", stderr: "" } : host().run(script);
        const api = { call: () => Promise.reject(new Error("no API")) };
        const { offset, error } = (await examine(sampleInventory(), { exec }, api)).hosts.w1.clock;
        assert.ok(Math.abs(offset) <= error + 0.01, `${offset} s`);
    });
});

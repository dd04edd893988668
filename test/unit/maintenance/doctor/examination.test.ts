import assert from "node:assert/strict";
import { examine } from "../../../../maintenance/doctor/examination";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../../steps/bashHost";

describe("the clock of an examined host", () => {
    const host = bashHost();

    it("is read correctly with a `date` that ignores the width of %N", async () => {
        host().fake("date", 'exec /bin/date "${1/\\%3N/%N}"');
        const exec = async (_, script) =>
            script.startsWith("# quorate: examine") ? { code: 0, stdout: "", stderr: "" } : host().run(script);
        const api = { call: () => Promise.reject(new Error("no API")) };
        const { offset, error } = (await examine(sampleInventory(), { exec }, api)).hosts.w1.clock;
        assert.ok(Math.abs(offset) <= error + 0.01, `${offset} s`);
    });
});

describe("a container runtime that misses the examination's time limit", () => {
    async function runtimeLines(state, code) {
        const exec = async (_, script) => {
            if (script.startsWith("# quorate: examine"))
                return { code: 0, stdout: `unit\tcontainerd ${state}\nruntime\tno response\n`, stderr: "" };
            return { code: script.includes("ctr version") ? code : 0, stdout: "", stderr: "" };
        };
        const api = { call: () => Promise.reject(new Error("no API")) };
        return (await examine(sampleInventory(), { exec }, api)).hosts.w1.lines.runtime;
    }

    it("is not reported if it responds when given longer", async () => {
        assert.equal(await runtimeLines("active", 0), undefined);
    });

    it("is reported if it still does not respond", async () => {
        assert.deepEqual(await runtimeLines("active", 124), ["no response"]);
    });

    it("is not waited for again if it is not running", async () => {
        assert.deepEqual(await runtimeLines("suspended", 0), ["no response"]);
    });
});

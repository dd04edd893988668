import assert from "node:assert/strict";
import { parseInventory } from "../../../model/inventory";
import { QUORATE_VERSION } from "../../../model/quorateVersion";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { RECORDED, commands, record } from "./support/recordedCluster";
import { settled } from "./support/recordedProgram";

describe("the version of quorate in a stack", () => {
    let recorded: Awaited<ReturnType<typeof record>>;
    before(async () => {
        recorded = await record((input) => (input.snapshots = { recipients: [...RECIPIENTS] }), {
            joining: [],
            recorded: { ...RECORDED, appliedBy: "0.1.1" },
        });
    });

    it("replaces the previous one in the output inventory", async () => {
        assert.equal(parseInventory(await settled(recorded.cluster.inventory)).appliedBy, QUORATE_VERSION);
    });

    it("appears in no step, not even those that store the inventory, so a new version alone reruns no step", () => {
        const steps = commands(recorded.program).map(({ name, inputs }) => ({ name, text: JSON.stringify(inputs) }));
        const stepsContaining = (word: string) =>
            steps.filter(({ text }) => text.includes(word)).map(({ name }) => name);
        assert.equal(stepsContaining("securityPreset").length, 4, "the ConfigMap, and each control plane's snapshots");
        assert.deepEqual(stepsContaining("appliedBy"), []);
        const version = new RegExp(`(?<![\\d.])${QUORATE_VERSION.replaceAll(".", "\\.")}(?![.]?\\d)`);
        assert.deepEqual(
            steps.filter(({ text }) => version.test(text)).map(({ name }) => name),
            [],
        );
    });
});

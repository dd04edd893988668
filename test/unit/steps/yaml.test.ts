import assert from "node:assert/strict";
import { parseAllDocuments } from "yaml";
import { yamlDocuments } from "../../../steps/yaml";

describe("YAML for Kubernetes' components", () => {
    it("quotes strings that YAML 1.1 would read as another type, such as a zone named no", () => {
        const words = ["no", "on", "y", "off", "1_000", "2001-01-01", "012", "0b1", "null", "~", "<<", "1:20"];
        const objects = words.map((zone) => ({ labels: { zone, [zone]: "" } }));
        const read = parseAllDocuments(yamlDocuments(objects), { version: "1.1" }).map((document) => document.toJS());
        assert.deepEqual(read, objects);
    });

    for (const text of ["-0o7", "0o1_7", "0X1F", "0_x1", "+_1", "1e1_0"])
        it(`quotes ${text}, which Go reads as a number`, () => {
            assert.equal(yamlDocuments([{ [text]: text }]), `"${text}": "${text}"\n`);
        });
});

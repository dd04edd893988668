import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { RULES } from "../../../policies/rules/rules";

const root = path.resolve(__dirname, "../../..");
const read = (file: string): string => readFileSync(path.join(root, file), "utf8");
const version = (file: string) => /"?version"?:\s*"?([\d.]+)/.exec(read(file))?.[1];

describe("the rules of the pack", () => {
    it("have unique, hyphenated names", () => {
        const names = RULES.map(({ name }) => name);
        assert.equal(new Set(names).size, names.length);
        // "all" sets every rule at once in a policy configuration.
        for (const name of names) assert.match(name, /^(?!all$)[a-z]+(-[a-z]+)*$/);
    });

    for (const rule of RULES) {
        it(`${rule.name} has a requirement, a reason, a source and advice`, () => {
            for (const sentence of [rule.wants, rule.why, rule.advice]) assert.match(sentence, /^\S.*[.)]$/);
            assert.match(rule.source.url, /^https:\/\/[^\s]+$/);
            assert.notEqual(rule.source.title, "");
        });

        it(`${rule.name} has thresholds that it accepts itself`, () => {
            for (const setting of Object.values(rule.settings)) assert.ok(setting.default >= setting.minimum);
        });
    }

    it("are configured in the example with valid names, levels and thresholds", () => {
        const { drains, ...example } = JSON.parse(read("examples/policies/policies.json"));
        assert.deepEqual(drains, { by: "quorate" });
        for (const [name, value] of Object.entries(example)) {
            const rule = RULES.find((candidate) => candidate.name === name);
            assert.ok(rule, name);
            const { enforcementLevel, exempt, ...settings } =
                typeof value === "string" ? { enforcementLevel: value } : value;
            const levels = ["mandatory", "advisory", "disabled", ...("remedy" in rule ? ["remediate"] : [])];
            assert.ok(levels.includes(enforcementLevel ?? rule.level), name);
            for (const setting of Object.keys(settings)) assert.ok(setting in rule.settings, `${name}.${setting}`);
        }
    });

    it("have the version of quorate", () => {
        const expected = version("package.json");
        assert.deepEqual(
            [version("policies/package.json"), version("policies/PulumiPolicy.yaml")],
            [expected, expected],
        );
    });
});

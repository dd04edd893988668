import assert from "node:assert/strict";
import { compileCondition } from "../../../model/expression";

const failureOf = (pattern, phase) => compileCondition(`status.phase.matches(r"${pattern}")`)({ status: { phase } });

describe("matches() in a CEL condition", () => {
    for (const pattern of [
        "^[[:alpha:]]+$",
        "(?i)^ready$",
        "^\\pL+$",
        "\\AReady\\z",
        "^(?P<a>\\QReady\\E)$",
        "eady$",
    ]) {
        it(`reads ${pattern} as RE2, like Kubernetes`, () => {
            assert.equal(failureOf(pattern, "Ready"), undefined);
            assert.equal(failureOf(pattern, "Ready1"), 'has status.phase = "Ready1"');
        });
    }

    it("does so inside a macro, and with a pattern from the object", () => {
        const condition = compileCondition("status.zones.all(zone, zone.matches(spec.pattern))");
        assert.equal(condition({ status: { zones: ["a", "b"] }, spec: { pattern: "^[[:lower:]]$" } }), undefined);
    });

    it("fails for a lookahead, which RE2 lacks, also if the match is negated", () => {
        assert.match(failureOf("^(?!Failed)", "Ready"), /Invalid regular expression: .*no lookarounds/);
        const negated = compileCondition('!status.phase.matches("^(?=Failed)")');
        assert.match(negated({ status: { phase: "Ready" } }), /no lookarounds/);
    });

    it("names an invalid pattern, and a value that is not text", () => {
        assert.match(failureOf("(", "Ready"), /Invalid regular expression/);
        assert.match(failureOf("[[:alfa:]]", "Ready"), /Invalid regular expression/);
        assert.match(failureOf("1", 1), /matches/);
    });
});

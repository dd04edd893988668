import assert from "node:assert/strict";
import { NAMESPACE, equals, matches, relate } from "../../../../policies/graph/matching";
import { UNKNOWN } from "../../../../policies/graph/value";

const VALUES = ["a", "b", UNKNOWN, undefined];
const targets = ["x", "y", UNKNOWN].flatMap((namespace) =>
    [UNKNOWN, ...VALUES.flatMap((app) => VALUES.map((tier) => ({ app, tier })))].map((labels) => ({
        labels,
        fixed: { [NAMESPACE]: namespace },
    })),
);
const expressions = (key) =>
    ["In", "NotIn", "Exists", "DoesNotExist"].flatMap((operator) =>
        [["a"], ["a", "b"], [UNKNOWN]].map((values) => ({ key, operator, values })),
    );
const selectors = ["x", UNKNOWN].flatMap((namespace) =>
    expressions("app").flatMap((app) => expressions("tier").map((tier) => [equals(NAMESPACE, namespace), app, tier])),
);

describe("the index of labels", () => {
    it("gives the same matches as trying every pair", () => {
        const relation = relate(
            selectors.map((each) => [each, each]),
            targets.map((each) => [each, each]),
        );
        for (const selector of selectors) {
            const { sure, maybe } = relation.targetsOf(selector);
            const expected = (match) => targets.filter((target) => matches(selector, target) === match);
            assert.deepEqual(
                [...sure].map((each) => targets.indexOf(each)).sort(),
                expected("yes")
                    .map((each) => targets.indexOf(each))
                    .sort(),
            );
            assert.equal(maybe !== undefined, expected("maybe").length > 0);
        }
    });

    it("reads each target's labels as often among 1,000 selectors as among 100", () => {
        const readsPerTarget = (length) => {
            let reads = 0;
            const names = Array.from({ length }, (_, index) => `app${index}`);
            const labelsOf = (app) => new Proxy({ team: "shop", app }, { get: (all, key) => (reads++, all[key]) });
            relate(
                names.map((app) => [app, [equals("team", "shop"), equals("app", app)]]),
                names.map((app) => [app, { labels: labelsOf(app), fixed: {} }]),
            );
            return reads / length;
        };
        assert.equal(readsPerTarget(1000), readsPerTarget(100));
    });
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { labelSearch, labelTest } from "../../../../../maintenance/drain/objects/labelSelector";

describe("a search by label selector", () => {
    it("finds what a test of every object finds, each object once", async () => {
        const [key, value] = [fc.constantFrom("a", "b", "c"), fc.constantFrom("1", "2", "")];
        const labels = fc.dictionary(key, value, { maxKeys: 3 });
        const operator = fc.constantFrom("In", "NotIn", "Exists", "DoesNotExist");
        const matchExpressions = fc.array(fc.record({ key, operator, values: fc.array(value, { maxLength: 3 }) }), {
            maxLength: 2,
        });
        const selector = fc.record(
            { matchLabels: fc.dictionary(key, value, { maxKeys: 2 }), matchExpressions },
            { requiredKeys: [] },
        );
        const property = fc.property(fc.array(labels), selector, (all, selector) => {
            const objects = all.map((labels, index) => ({ index, metadata: { labels } }));
            assert.deepEqual(
                labelSearch(objects)(selector).sort((one, other) => one.index - other.index),
                objects.filter(({ metadata }) => labelTest(selector)(metadata.labels)),
            );
        });
        await fc.assert(property, { seed: 1, numRuns: 200 });
    });

    it("reads only the objects with the rarest label", () => {
        let reads = 0;
        const objects = Array.from({ length: 100 }, (_, index) => ({
            get metadata() {
                reads++;
                return { labels: { chart: "same", app: `app-${index}` } };
            },
        }));
        const search = labelSearch(objects);
        reads = 0;
        assert.equal(search({ matchLabels: { chart: "same", app: "app-7" } }).length, 1);
        assert.equal(reads, 1);
    });
});

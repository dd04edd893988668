import assert from "node:assert/strict";
import { testInputs } from "../../runner/testInputs";

describe("the inputs of a long test", () => {
    const inputsOf = testInputs(
        new Map([
            ["steps/step.sh", ""],
            ["test/fixtures/state.json", ""],
            ["test/lab/long/a.test.ts", 'import "../helper"; read("test/lab/updates.sh");'],
            ["test/lab/long/b.test.ts", ""],
            ["test/lab/helper.ts", 'run(join(__dirname, "driver.ts"));'],
            ["test/lab/driver.ts", 'import "./helper"; import "../fakes/io";'],
            ["test/lab/updates.sh", ""],
            ["test/lab/project/index.ts", 'import "../../fakes/keys";'],
            ["test/fakes/io.ts", ""],
            ["test/fakes/keys.ts", ""],
            ["test/unit/other.test.ts", ""],
            ["bench/main.ts", ""],
        ]),
    );

    for (const [expected, files] of [
        ["a", ["test/lab/long/a.test.ts", "test/lab/driver.ts", "test/lab/updates.sh", "test/fakes/io.ts"]],
        ["a and b", ["steps/step.sh", "test/fixtures/state.json", "test/lab/project/index.ts", "test/fakes/keys.ts"]],
        ["neither", ["test/unit/other.test.ts", "bench/main.ts"]],
    ] as const) {
        for (const file of files) {
            it(`include ${file} for ${expected}`, () => {
                const tests = ["a", "b"].filter((name) => inputsOf(`test/lab/long/${name}.test.ts`).includes(file));
                assert.equal(tests.join(" and ") || "neither", expected);
            });
        }
    }
});

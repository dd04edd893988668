import assert from "node:assert/strict";
import { type ClusterConfigInput, parseClusterConfig } from "../../../model/clusterConfig";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import { inputWith } from "./sampleConfig";

/** Returns the validation errors of an invalid configuration. Fails if there are none. */
export function problemsOf(input: unknown): readonly ConfigProblem[] {
    try {
        parseClusterConfig(input);
    } catch (error) {
        assert.ok(error instanceof ConfigError, String(error));
        return error.problems;
    }
    return assert.fail("the configuration was accepted");
}

/** Asserts that the sample is refused after `change`, at exactly these key paths in any order, the first with `message`. */
export function refuses(change: Change, paths: readonly string[], message = /./): void {
    const problems = problemsOf(inputWith(change));
    assert.deepEqual(problems.map(({ path }) => path).sort(), [...paths].sort());
    assert.match(problems[0]?.message ?? "", message);
}

/** A change to the sample configuration. */
export type Change = (input: ClusterConfigInput) => void;

/** A description, a change, the path of its one problem, and the expected message. */
export type Case = readonly [what: string, change: Change, path: string, message: RegExp];

/** Defines a test for each case. */
export function refusals(cases: readonly Case[]): void {
    for (const [what, change, path, message] of cases) {
        it(`refuses ${what}`, () => refuses(change, [path], message));
    }
}

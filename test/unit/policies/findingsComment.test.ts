import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import { findingsComment } from "../../../policies/comment/findingsComment";
import { RULES } from "../../../policies/rules/rules";

const root = path.resolve(__dirname, "../../..");
const event = (policyName: string, enforcementLevel: string, message: string) =>
    JSON.stringify({ sequence: 1, policyEvent: { policyName, enforcementLevel, message } });
const diagnostic = (severity: string, message: string) => JSON.stringify({ diagnosticEvent: { severity, message } });
const SUMMARY = '{"sequence":2,"summaryEvent":{"isPreview":true}}';
const FAILED = diagnostic("error", "preview failed\n");

describe("comment on a pull request", () => {
    it("states that nothing was found", () => {
        const log = `{"sequence":0,"preludeEvent":{"config":{}}}\n${diagnostic("warning", "old")}\n${SUMMARY}\n`;
        assert.equal(findingsComment(log, RULES), "### Policy pack quorate-ha: no findings\n");
    });

    it("lists mandatory findings before advisory ones, each with a link to why", () => {
        const log = [
            event("replicas", "advisory", "Two.\nDeployment shop/web: has 1 replica\n"),
            event("image-tag", "mandatory", "Named.\n<{%fg 1%}>Deployment shop/web: image web<{%reset%}>\n"),
            event("of-another-pack", "mandatory", "alone"),
            FAILED,
            SUMMARY,
        ].join("\n");
        assert.equal(
            findingsComment(log, RULES),
            `### Policy pack quorate-ha: 2 mandatory, 1 advisory findings

**Must be fixed**

- Deployment shop/web: image web ([image-tag](https://kubernetes.io/docs/concepts/containers/images/#image-names))
- alone (\`of-another-pack\`)

**Should be considered**

- Deployment shop/web: has 1 replica ([replicas](https://github.com/kubernetes/kubernetes/issues/48307))
`,
        );
    });

    for (const [failure, lines] of Object.entries({
        "the program throws": [diagnostic("error", "Error: s3cret"), SUMMARY],
        "the preview fails without a mandatory finding": [FAILED, SUMMARY],
        "pulumi is killed before its summary": [diagnostic("debug", "Registering resource")],
    })) {
        it(`says that the check is incomplete if ${failure}`, () => {
            const comment = findingsComment(lines.join("\n"), RULES);
            assert.match(comment, /^### Policy pack quorate-ha: incomplete check\n\nThe preview failed.*log/);
            assert.doesNotMatch(comment, /no findings|s3cret/);
        });
    }

    it("lists the findings of an incomplete check", () => {
        const log = [event("image-tag", "mandatory", "x\nweb"), diagnostic("error", "oops"), FAILED, SUMMARY];
        assert.match(findingsComment(log.join("\n"), RULES), /^[^\n]*incomplete check\n[^]*fixed\*\*\n\n- web /);
    });

    it("says that the check is incomplete if pulumi wrote no event log @slow", async () => {
        const args = ["--require", "./test/runner/loader.cjs", "policies/comment/main.ts", "missing.ndjson"];
        const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { cwd: root });
        assert.match(stdout, /incomplete check/);
        assert.match(stderr, /^missing.ndjson does not exist/);
    });

    it("lets no finding add formatting, links or mentions", () => {
        const comment = findingsComment(event("image-tag", "mandatory", "x\n[a](b) <b> *c* web@sha256 |"), RULES);
        assert.ok(comment.includes("- \\[a\\](b) \\<b\\> \\*c\\* web@<!-- -->sha256 \\| ("), comment);
    });

    it("is posted by an example workflow whose scripts exist", () => {
        const text = readFileSync(path.join(root, "examples/policies/pull-request.yml"), "utf8");
        const { jobs } = parse(text) as { jobs: { policies: { steps: readonly { run?: string }[] } } };
        const scripts = jobs.policies.steps.map(({ run }) => run ?? "").join("\n");
        const files = [...scripts.matchAll(/node_modules\/quorate\/dist\/(\S+)\.js\b/g)].map(
            ([, file]) => `${file}.ts`,
        );
        assert.ok(files.length > 0);
        for (const file of files) assert.ok(existsSync(path.join(root, file)), file);
        assert.match(scripts, /pulumi preview .*--policy-pack node_modules\/quorate\/dist\/policies /);
    });
});

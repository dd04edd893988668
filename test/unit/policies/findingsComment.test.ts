import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { findingsComment } from "../../../policies/comment/findingsComment";
import { RULES } from "../../../policies/rules/rules";

const root = path.resolve(__dirname, "../../..");
const event = (policyName: string, enforcementLevel: string, message: string) =>
    JSON.stringify({ sequence: 1, policyEvent: { policyName, enforcementLevel, message } });
const diagnostic = (severity: string, message: string) => JSON.stringify({ diagnosticEvent: { severity, message } });
const SUMMARY = '{"sequence":2,"summaryEvent":{"isPreview":true}}';
const FAILED = diagnostic("error", "preview failed\n");
const commentOn = (log: string) => findingsComment(new Map([["prod", log]]), RULES);

describe("comment on a pull request", () => {
    it("states that nothing was found", () => {
        const log = `{"sequence":0,"preludeEvent":{"config":{}}}\n${diagnostic("warning", "old")}\n${SUMMARY}\n`;
        assert.equal(commentOn(log), "### Policy pack quorate-ha: no findings; 0 not checked\n");
    });

    it("lists mandatory findings before advisory ones, by rule, and then what was not checked", () => {
        const log = [
            event("replicas", "advisory", "Two.\nDeployment shop/web: has 1 replica\n"),
            event("image-tag", "mandatory", "Named.\n<{%fg 1%}>Deployment shop/web: image web<{%reset%}>\n"),
            event("of-another-pack", "mandatory", "alone"),
            event("not-checked", "advisory", "All.\nCommand a and 6 more: has unknown values"),
            event("image-tag", "mandatory", "Named.\nDeployment shop/cart: image cart"),
            FAILED,
            '{"summaryEvent":{"resourceChanges":{"same":40,"delete":3,"create":1}}}',
        ].join("\n");
        assert.equal(
            commentOn(log),
            `### Policy pack quorate-ha: 3 mandatory, 1 advisory findings; 7 not checked

Resources: 1 to create, 3 to delete.

#### Must be fixed

**[image-tag](https://kubernetes.io/docs/concepts/containers/images/#image-names)** (2)

- Deployment shop/web: image web
- Deployment shop/cart: image cart

**of-another-pack** (1)

- alone

#### Should be considered

**[replicas](https://github.com/kubernetes/kubernetes/issues/48307)** (1)

- Deployment shop/web: has 1 replica

#### Not checked

- Command a and 6 more: has unknown values
`,
        );
    });

    for (const [failure, lines] of Object.entries({
        "the program throws": [diagnostic("error", "Error: s3cret"), SUMMARY],
        "the preview fails without a mandatory finding": [FAILED, SUMMARY],
        "pulumi is killed before its summary": [diagnostic("debug", "Registering resource")],
        "the log ends in the middle of a line": [SUMMARY, event("image-tag", "mandatory", "x\nweb").slice(0, -9)],
    })) {
        it(`says that the check is incomplete if ${failure}`, () => {
            const comment = commentOn(lines.join("\n"));
            assert.match(comment, /^### Policy pack quorate-ha: incomplete check\n\nThe preview failed.*log/);
            assert.doesNotMatch(comment, /no findings|s3cret/);
        });
    }

    it("lists the findings of an incomplete check", () => {
        const log = [event("image-tag", "mandatory", "x\nweb"), diagnostic("error", "oops"), FAILED, SUMMARY];
        assert.match(commentOn(log.join("\n")), /^[^\n]*incomplete check\n[^]*image-tag.*\n\n- web\n/);
    });

    it("says that the check is incomplete if pulumi wrote no event log @slow", async () => {
        const args = ["--require", "./test/runner/loader.cjs", "policies/comment/main.ts", "missing.ndjson"];
        const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { cwd: root });
        assert.match(stdout, /incomplete check/);
        assert.match(stderr, /^missing.ndjson does not exist/);
    });

    it("quotes quorate's refusal of the configuration, and no other error", () => {
        const refusal = diagnostic("error", "quorate:cluster: 1 problem\n  network.pods: cannot be changed\n");
        const comment = commentOn([refusal, diagnostic("error", "db: 1 problem\n  s3cret"), SUMMARY].join("\n"));
        assert.match(comment, /^### Policy pack quorate-ha: refused\n\n.*\n\n- network.pods: cannot be changed\n$/);
    });

    it("fits GitHub's limit, with every stack, rule and count", () => {
        const many = Array.from({ length: 3000 }, (_, index) =>
            event("image-tag", "mandatory", `x\n${index} é`.padEnd(200, "_")),
        );
        const logs = new Map([
            ["a", [...many, event("replicas", "advisory", "x\nthe only one"), FAILED, SUMMARY].join("\n")],
            ["b", SUMMARY],
        ]);
        const comment = findingsComment(logs, RULES);
        assert.ok(comment.length > 40_000 && Buffer.byteLength(comment) <= 65_536, String(comment.length));
        assert.match(
            comment,
            /stack a: 3000 mandatory, 1 advisory[^]*- and \d+ more[^]*the only one[^]*stack b: no findings/,
        );
    });

    it("lets no finding add formatting, links or mentions", () => {
        const comment = commentOn(event("image-tag", "mandatory", "x\n[a](b) <b> *c* web@sha256 | http://www.a &lt;"));
        const expected = "- \\[a\\](b) \\<b\\> \\*c\\* web@<!-- -->sha256 \\| http\\://www\\.a \\&lt;\n";
        assert.ok(comment.endsWith(expected), comment);
    });
});

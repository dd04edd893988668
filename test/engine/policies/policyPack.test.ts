import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { withRecipient } from "../../fakes/ageKeys";
import { findingsComment } from "../../../policies/comment/findingsComment";
import { RULES } from "../../../policies/rules/rules";
import { fenced } from "../../unit/docs/manualText";
import { pulumiProject } from "../support/pulumiProject";
import { EXPECTED_FINDINGS } from "./expectedFindings";

const root = path.resolve(__dirname, "../../..");
const read = (file: string): string => readFileSync(path.join(root, file), "utf8");
const program = (name: string): string => read(`test/engine/policies/programs/${name}.ts`);

/** The only message for a new cluster, many of whose steps use the outputs of earlier ones. */
const ONLY_STEPS_UNKNOWN = /^not-checked: .*\nCommand \S+ and \d+ more: has values that are not known yet .*\n$/;

interface PolicyEvent {
    readonly policyName: string;
    readonly enforcementLevel: string;
    readonly message: string;
    readonly resourceUrn: string;
}

/** The result of a preview with the pack, and the engine's events. */
interface Checked {
    readonly code: number | null;
    readonly output: string;
    readonly log: string;
    readonly findings: readonly PolicyEvent[];
}

describe("pulumi preview --policy-pack policies", function () {
    this.timeout(300_000);
    // The variable makes --event-log known, as in the example workflow.
    const project = pulumiProject({}, { PULUMI_DEBUG_COMMANDS: "true" });

    /** By default with the compiled pack, which starts faster. */
    const check = async (text: string, { args = [], stack = "dev", pack = "dist/policies" } = {}): Promise<Checked> => {
        await project().write({ "index.ts": text });
        const events = path.join(project().directory, "events.ndjson");
        const { code, output } = await project().run(
            ...["preview", "--stack", stack, "--policy-pack", path.join(root, pack), "--event-log", events, ...args],
        );
        const log = readFileSync(events, "utf8");
        const findings = log
            .split("\n")
            .filter((line) => line !== "")
            .map((line) => (JSON.parse(line) as { policyEvent?: PolicyEvent }).policyEvent)
            .filter((event) => event !== undefined);
        return { code, output, log, findings };
    };
    const initSmallStack = async (stack: string): Promise<void> => {
        const { config } = parse(withRecipient(read("examples/Pulumi.small.yaml"))) as { config: object };
        await project().write({ [`Pulumi.${stack}.yaml`]: JSON.stringify({ config }) });
        await project().succeed("stack", "init", stack);
    };
    const short = ({ policyName, message }: PolicyEvent) => `${policyName}: ${message}`;
    const findingsOf = (checked: Checked, name: string) =>
        checked.findings.filter(({ policyName }) => policyName === name);

    describe("on a program without faults", () => {
        it("reports no finding, even where values are unknown", async () => {
            const { code, output, log, findings } = await check(program("good"));
            assert.deepEqual(findings.map(short), []);
            assert.equal(code, 0, output);
            assert.match(output, /quorate-ha@v\d+\.\d+\.\d+/);
            const types = [...log.matchAll(/"resourcePreEvent":.*?"type":"([^"]+)"/g)].map(([, type = ""]) => ({
                type,
            }));
            const idle = RULES.filter((rule) => !types.some((resource) => rule.concerns(resource)));
            assert.deepEqual(
                idle.map(({ name }) => name),
                [],
            );
        });
    });

    describe("on a program that violates every rule", () => {
        let checked: Checked;
        before(async () => {
            checked = await check(program("bad"), { pack: "policies" });
        });

        it("fails the preview", () => {
            assert.notEqual(checked.code, 0);
        });

        it("reports exactly the expected findings, with readable messages", () => {
            const left = [...checked.findings];
            for (const [level, rule, words] of EXPECTED_FINDINGS) {
                const index = left.findIndex(
                    ({ policyName, enforcementLevel, message }) =>
                        policyName === rule &&
                        enforcementLevel === level &&
                        words.test(message.split("\n").slice(1).join("\n")),
                );
                assert.ok(index >= 0, `${rule} ${String(words)}\n${checked.output}`);
                left.splice(index, 1);
            }
            assert.deepEqual(left.map(short), []);
        });

        it("has a finding for every rule of the pack, each at its resource", () => {
            assert.deepEqual(
                RULES.map(({ name }) => name).filter((name) => findingsOf(checked, name).length === 0),
                [],
            );
            for (const { resourceUrn } of checked.findings) assert.doesNotMatch(resourceUrn, /pulumi:pulumi:Stack/);
        });

        it("shows no secret", () => {
            assert.ok(!checked.findings.map(short).join().includes("abcdef.0123456789abcdef"));
        });

        it("produces the comment for a pull request", () => {
            const comment = findingsComment(new Map([["dev", checked.log]]), RULES);
            assert.match(comment, /^### Policy pack quorate-ha: \d+ mandatory, \d+ advisory findings; 2 not checked\n/);
            assert.equal(comment.match(/^- /gm)?.length, EXPECTED_FINDINGS.length + 1);
        });
    });

    describe("with a policy configuration", () => {
        let checked: Checked;
        before(async () => {
            const advisory = Object.fromEntries(RULES.map(({ name }) => [name, "advisory"]));
            const config = {
                ...advisory,
                drains: { by: "quorate" },
                "image-tag": "disabled",
                replicas: { enforcementLevel: "advisory", minimum: 5 },
                "odd-etcd": { minimum: 1, enforcementLevel: "advisory" },
                "budget-unhealthy-pods": "remediate",
                "pre-stop-fits-grace": "remediate",
                "requests-and-limits": { exempt: ["shop/w*"] },
                // The same file serves doctor, whose rules on a live cluster the pack does not have.
                "bound-pods": { exempt: ["shop/web"] },
            };
            await project().write({ "policies.json": JSON.stringify(config) });
            checked = await check(program("bad"), { args: ["--policy-pack-config", "policies.json"] });
        });

        it("passes with advisory findings, and skips disabled rules", () => {
            assert.equal(checked.code, 0, checked.output);
            assert.deepEqual(findingsOf(checked, "image-tag"), []);
        });

        it("reports what a run handles as advice, if quorate does the drains", () => {
            assert.deepEqual(findingsOf(checked, "pre-stop"), []);
            assert.match(
                findingsOf(checked, "advice").map(short).join(),
                /shop\/cart.*Handled by quorate.*\(pre-stop\)/,
            );
        });

        it("leaves out exempt objects", () => {
            const names = findingsOf(checked, "requests-and-limits").map(
                ({ message }) => /^(\w+ \S+), container/m.exec(message)?.[1],
            );
            assert.deepEqual(names, ["DaemonSet shop/speaker"]);
        });

        it("applies the configured thresholds", () => {
            const words = findingsOf(checked, "replicas").map(({ message }) => message);
            assert.ok(words.some((message) => /shop\/cart: has 4 replicas/.test(message)));
            assert.match(findingsOf(checked, "odd-etcd").map(short).join(), /write 1 or 3/);
        });

        it("remediates where that is safe, which leaves no finding", () => {
            for (const rule of ["budget-unhealthy-pods", "pre-stop-fits-grace"]) {
                assert.deepEqual(findingsOf(checked, rule).map(short), []);
                assert.ok(checked.log.includes(`"policyName":"${rule}"`), rule);
            }
            assert.match(checked.log, /"terminationGracePeriodSeconds":90/);
            assert.match(checked.log, /"unhealthyPodEvictionPolicy":"AlwaysAllow"/);
        });
    });

    it("reports an unknown connection and an unknown secret as not checked, and passes", async () => {
        const { code, output, findings } = await check(program("unknownSecrets"));
        assert.equal(code, 0, output);
        const [connection, input, ...others] = findings.map(short).toSorted();
        assert.match(connection ?? "", /^not-checked: .*\nCommand connection: .* not known yet \(host-key-pinned\)/);
        assert.match(input ?? "", /^not-checked: .*\nCommand input: .* not known yet \(no-secret-in-command-text/);
        assert.deepEqual(others, []);
    });

    it("finds nothing in the manual's program, whose kubeconfig is unknown in the first preview", async () => {
        await initSmallStack("shop");
        const components = JSON.stringify(path.join(root, "dist/stacks/components"));
        const text = fenced("docs/guide/package.md", "program").replace('"quorate/components"', components);
        const { code, output, findings } = await check(text, { stack: "shop" });
        assert.equal(code, 0, output);
        assert.match(findings.map(short).join(), ONLY_STEPS_UNKNOWN);
    });

    it("finds nothing in quorate's own cluster stack, as a new stack without secrets", async () => {
        await initSmallStack("own");
        const { code, output, findings } = await check(
            `export = require(${JSON.stringify(path.join(root, "dist/stacks/index"))});\n`,
            { stack: "own" },
        );
        assert.equal(code, 0, output);
        assert.match(findings.map(short).join(), ONLY_STEPS_UNKNOWN);
    });
});

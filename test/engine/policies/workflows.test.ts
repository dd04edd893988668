import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { parse, stringify } from "yaml";
import { withRecipient } from "../../fakes/ageKeys";
import { testKey } from "../../fakes/sshServer";
import { fenced } from "../../unit/docs/manualText";
import { JAVASCRIPT, pulumiProject } from "../support/pulumiProject";
import { condaProgram, installQuorate, runWorkflow } from "./workflowRunner";

const root = path.resolve(__dirname, "../../..");
const SMALL = withRecipient(readFileSync(path.join(root, "examples/Pulumi.small.yaml"), "utf8"));

/** An application whose PDB blocks every drain, and a Helm release. `provider` is the program's. */
const BLOCKED = `
const selector = { matchLabels: { app: "shop" } };
const spec = { containers: [{ name: "shop", image: "shop:3.1" }] };
const template = { metadata: { labels: selector.matchLabels }, spec };
new kubernetes.apps.v1.Deployment("shop", { spec: { replicas: 3, selector, template } }, { provider });
new kubernetes.policy.v1.PodDisruptionBudget("shop", { spec: { minAvailable: 3, selector } }, { provider });
`;

const ONE_PROGRAM = `
const kubernetes = require("@pulumi/kubernetes");
const { kubeconfig, clusterIdentifier } = new (require("quorate/components").HaCluster)("prod");
const provider = new kubernetes.Provider("prod", { kubeconfig, clusterIdentifier });
${BLOCKED}
new kubernetes.helm.v3.Release("queue", { chart: "queue" }, { provider });
`;

/** The stack `prod` is the cluster; any other reads its outputs. */
const TWO_STACKS = `
const pulumi = require("@pulumi/pulumi");
module.exports = pulumi.getStack() === "prod" ? require("quorate/stacks") : async () => {
    const kubernetes = require("@pulumi/kubernetes");
    const { value } = await new pulumi.StackReference("organization/contract/prod").getOutputDetails("inventory");
    // Unknown in a preview, so that no API server is needed.
    const { stdout } = new (require("@pulumi/command").local.Command)("login", { create: "login " + value.clusterName });
    const provider = new kubernetes.Provider("prod", { kubeconfig: stdout });
    ${BLOCKED}
};
`;

describe("the example workflows", function () {
    this.timeout(0);
    const project = pulumiProject({ ...JAVASCRIPT, "Pulumi.prod.yaml": SMALL }, {}, true);
    const { privateKey } = testKey();
    const stackFile = () => readFileSync(path.join(project().program, "Pulumi.prod.yaml"), "utf8");

    before(async () => {
        installQuorate(project());
        await project().succeed("stack", "init", "apps");
        await project().succeed("stack", "init", "prod");
        await project().succeed("config", "set", "--secret", "quorate:sshPrivateKey", "--", privateKey);
    });

    it("pass actionlint, as do the project's own", async () => {
        const files = ["examples/policies", ".github/workflows"].flatMap((directory) =>
            readdirSync(path.join(root, directory)).flatMap((name) =>
                name.endsWith(".yml") ? `${directory}/${name}` : [],
            ),
        );
        const { stdout } = await promisify(execFile)(await condaProgram("actionlint"), files, { cwd: root });
        assert.equal(stdout, "");
    });

    it("fork.yml: fails for a PDB in the cluster's own program, and counts what it did not check", async () => {
        await project().write({ "index.js": ONE_PROGRAM });
        const { isFailed, output, shown } = await runWorkflow(project(), "fork.yml", {});
        assert.ok(isFailed, shown);
        assert.match(shown, /^### Policy pack quorate-ha: \d mandatory.*; \d\d not checked\n/, output);
        assert.match(shown, /budget-allows-eviction.*\n\n- PodDisruptionBudget .*shop/);
        assert.match(shown, /Not checked\n\n- changes of a running cluster[^]*- Release queue: /);
    });

    it("apply.yml: applies the cluster, and nothing of a stack with a mandatory finding", async () => {
        await project().write({ "index.js": TWO_STACKS });
        const { isFailed, output } = await runWorkflow(project(), "apply.yml", { STACKS: "prod apps" });
        assert.ok(isFailed, output);
        assert.match(output, /budget-allows-eviction/);
        assert.match(
            await project().succeed("stack", "output", "inventory", "--stack", "prod"),
            /"clusterName":"shop"/,
        );
        assert.doesNotMatch(await project().succeed("stack", "export", "--stack", "apps"), /login|Deployment/);
    });

    it("pull-request.yml: passes for the cluster as it is, and writes no state", async () => {
        const state = project().stateText();
        const { isFailed, output, shown } = await runWorkflow(project(), "pull-request.yml", {});
        assert.ok(!isFailed, output);
        assert.equal(shown, "### Policy pack quorate-ha: no findings; 0 not checked\n");
        assert.ok(project().stateText() === state);
    });

    it("pull-request.yml: refuses a forbidden change, and checks a stack that reads the cluster's", async () => {
        const file = parse(
            stackFile()
                .replace("10.244.0.0/16", "10.200.0.0/16")
                .replace(/2\.2([12])$/gm, "2.4$1"),
        );
        await project().write({ "Pulumi.prod.yaml": stringify(file) });
        const { isFailed, output, shown } = await runWorkflow(project(), "pull-request.yml", { STACKS: "prod apps" });
        assert.ok(isFailed, shown);
        const [cluster = "", apps = ""] = shown.split(/\n(?=### )/);
        assert.ok(cluster.startsWith(fenced("docs/guide/policies.md", "refused")), shown + output);
        assert.match(cluster, /^- hosts.*cp1/m);
        assert.match(apps, /^### Policy pack quorate-ha, stack apps: \d mandatory[^]*budget-allows-eviction/);
        assert.ok(!(output + shown).includes(privateKey.split("\n")[2] ?? ""));
    });
});

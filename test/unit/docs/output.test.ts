import assert from "node:assert/strict";
import { parse } from "yaml";
import { withRecipient } from "../../fakes/ageKeys";
import { refuseMissingHook } from "../../../maintenance/adapters/loadBalancers/hook/refuseMissingHook";
import { messageOf } from "../../../maintenance/base/exitCodes";
import { statusReport } from "../../../maintenance/report/statusReport";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { refuseNewerFormat } from "../../../model/storedFormat";
import { budgetPresent } from "../../../policies/rules/budgetPresent";
import { NOW, observation, sampleBackups } from "../../fakes/sampleFacts";
import { parseWorkload } from "../components/workload/parsed";
import { workloadArgs } from "../components/workload/sampleArgs";
import { kubernetes } from "../maintenance/checks/changes";
import { deployment, findingsOf } from "../policies/sample";
import { fenced, read } from "./manualText";

function errorOf(work: () => unknown): Error {
    try {
        work();
    } catch (error) {
        return error as Error;
    }
    return assert.fail("nothing was refused");
}

const documentedOutput = (page: string, marker: string) => fenced(`docs/${page}.md`, marker).trimEnd();

describe("the guides show the real output", () => {
    it("of a policy violation", () => {
        const { level, severity, name, wants } = budgetPresent;
        const [finding] = findingsOf(budgetPresent, [deployment("shop")]);
        assert.deepEqual(documentedOutput("guide/policies", "violation").split("\n  "), [
            `- [${level}] [severity: ${severity}]  ${name}  (kubernetes:apps/v1:Deployment: shop)`,
            wants,
            finding?.message.replace("shop/shop", "default/shop"),
        ]);
        const [command, , line] = fenced("README.md", "violation").split("\n");
        assert.ok(read("docs/guide/policies.md").includes(command.replace("$ pulumi preview", "")), command);
        assert.ok(documentedOutput("guide/policies", "violation").endsWith(`\n${line}`), line);
    });

    it("of a workload whose PDB protects nothing", () => {
        const { message } = errorOf(() => parseWorkload("shop", { ...workloadArgs(), maxUnavailable: 3 }));
        assert.equal(documentedOutput("guide/workloads", "refused"), message);
    });

    it("of Pound on the control planes", () => {
        const example = read("examples/Pulumi.compact.yaml").replace(/^( +)placement:/m, "$1kind: pound\n$&");
        const { config } = parse(withRecipient(example)) as { config: Record<string, unknown> };
        const { message } = errorOf(() => parseClusterConfig(config["quorate:cluster"]));
        assert.ok(message.split("\n  ").includes(documentedOutput("concepts/topologies", "refused")), message);
    });

    it("of a missing load balancer hook", () => {
        const program = "/nonexistent/own-balancer";
        const error = errorOf(() => refuseMissingHook("quorate reboot", { balancerHook: { program, backends: [] } }));
        assert.equal(
            documentedOutput("reference/balancer-hook", "missing"),
            messageOf(error)?.replace("/nonexistent", "/usr/local/bin"),
        );
    });

    it("of a failed Velero backup", () => {
        const last = { name: "velero-20261121010000", phase: "PartiallyFailed", reason: "", startedAt: NOW };
        const { findings } = statusReport(
            observation(kubernetes(() => ({ backupSchedules: [sampleBackups({ last })] }))),
        );
        assert.equal(documentedOutput("guide/backups", "failed"), `PROBLEM ${findings[0]?.message}`);
    });

    it("of an inventory in a newer format", () => {
        const error = errorOf(() => refuseNewerFormat("inventory", { schemaVersion: 2 }, "--outputs outputs.json"));
        assert.equal(documentedOutput("guide/install", "newer"), messageOf(error));
    });
});

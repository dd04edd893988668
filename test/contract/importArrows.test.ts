import assert from "node:assert/strict";
import path from "node:path";
import { ESLint } from "eslint";

const ARROWS = ["no-restricted-syntax", "no-restricted-imports", "quorate/layers"];

/** The import rules need no types, and are much faster without them. */
const eslint = new ESLint({
    cwd: path.resolve(__dirname, "../.."),
    overrideConfig: { files: ["**/*.ts"], languageOptions: { parserOptions: { projectService: false } } },
    ruleFilter: ({ ruleId }) => ARROWS.includes(ruleId),
});

async function lintMessages(file: string, imported: string): Promise<readonly string[]> {
    const results = await eslint.lintText(`import * as it from "${imported}";\nexport const all = it;\n`, {
        filePath: file,
    });
    return results.flatMap(({ messages }) => messages.map(({ message }) => message));
}

describe("an import", () => {
    for (const [file, imported] of [
        ["model/version.ts", "./duration"],
        ["model/version.ts", "zod"],
        ["steps/remoteCommand.ts", "../model/version"],
        ["components/cluster/host.ts", "../../model/version"],
        ["components/cluster/host.ts", "../../steps/remoteCommand"],
        ["components/cluster/host.ts", "../command/hostCommand"],
        ["steps/artifacts/catalogue.ts", "./releases.json"],
        ["stacks/cluster.ts", "../components/cluster/haCluster"],
        ["stacks/cluster.ts", "../steps/artifacts/catalogue"],
        ["maintenance/cli/main.ts", "../../model/inventory"],
        ["maintenance/adapters/ssh/ssh.ts", "../../../steps/remoteCommand"],
        ["maintenance/adapters/pulumi/stackOutputs.ts", "@pulumi/pulumi/automation"],
        ["maintenance/adapters/etcd/etcdControl.ts", "../../ports/etcd"],
        ["maintenance/actions/reboot/reboot.ts", "../../phases/gate/gate"],
        ["lab/main.ts", "../steps/artifacts/catalogue"],
        ["test/unit/lab/wait.test.ts", "../../../lab/wait"],
    ] as const) {
        it(`of ${imported} is allowed in ${file}`, async () =>
            assert.deepEqual(await lintMessages(file, imported), []));
    }

    for (const [file, imported, message] of [
        ["model/version.ts", "../components/cluster/host", /model may import itself\./],
        ["model/version.ts", "../maintenance/cli/main", /model may import itself\./],
        ["steps/remoteCommand.ts", "../components/cluster/host", /steps may import itself, model\./],
        ["steps/artifacts/catalogue.ts", "@pulumi/pulumi", /Only components and stacks make Pulumi's resources/],
        ["components/cluster/host.ts", "../../stacks/cluster", /components may import itself, model, steps\./],
        ["components/cluster/host.ts", "../../maintenance/cli/main", /components may import itself, model, steps\./],
        ["components/cluster/host.ts", "../../lab/topology", /components may import itself, model, steps\./],
        ["components/cluster/host.ts", "../../test/fakes/fakeClock", /components may import itself, model, steps\./],
        ["stacks/cluster.ts", "../maintenance/cli/main", /stacks may import itself, model, steps, components\./],
        ["stacks/cluster.ts", "../lab/topology", /stacks may import itself, model, steps, components\./],
        [
            "maintenance/cli/main.ts",
            "../../components/cluster/host",
            /maintenance may import itself, model, steps, policies\./,
        ],
        ["maintenance/cli/main.ts", "../../stacks/cluster", /maintenance may import itself, model, steps, policies\./],
        [
            "maintenance/cli/main.ts",
            "@pulumi/pulumi",
            /Only maintenance\/adapters\/pulumi\/stackOutputs\.ts talks to Pulumi/,
        ],
        [
            "maintenance/cli/main.ts",
            "@pulumi/pulumi/automation",
            /Only maintenance\/adapters\/pulumi\/stackOutputs\.ts talks to Pulumi/,
        ],
        // Actions import phases, and phases import adapters. The other direction would be a cycle.
        [
            "maintenance/adapters/etcd/etcdControl.ts",
            "../../phases/gate/gate",
            /maintenance\/adapters may import itself, /,
        ],
        ["maintenance/phases/gate/gate.ts", "../../actions/actions", /maintenance\/phases may import itself, /],
        ["maintenance/ports/pods.ts", "../adapters/ssh/remote", /maintenance\/ports may import itself, base\./],
        [
            "maintenance/drain/podRisks.ts",
            "../adapters/kubernetes/client/apiCaller",
            /maintenance\/drain may import itself, /,
        ],
        ["maintenance/adapters/ssh/ssh.ts", "../open/openClusterPorts", /maintenance\/adapters may import itself, /],
        ["maintenance/rolling/preflight/gates.ts", "../rolling", /maintenance\/rolling\/preflight may import itself, /],
        ["maintenance/engine/runPlan.ts", "../cli/main", /maintenance\/engine may import itself, /],
        ["maintenance/engine/run.ts", "../actions/actions", /maintenance\/engine may import itself, /],
        ["maintenance/actions/recover/recover.ts", "../restore/phases", /An action imports no other action/],
        ["maintenance/actions/certs/certs.ts", "../../cli/main", /maintenance\/actions may import itself, /],
        ["lab/main.ts", "../stacks/cluster", /lab may import itself, model, steps\./],
        ["lab/main.ts", "../components/cluster/host", /lab may import itself, model, steps\./],
        ["lab/main.ts", "../maintenance/cli/main", /lab may import itself, model, steps\./],
    ] as const) {
        it(`of ${imported} is refused in ${file}`, async () => {
            const [first, ...others] = await lintMessages(file, imported);
            assert.match(first ?? "nothing was reported", message);
            assert.deepEqual(others, []);
        });
    }

    it("is checked in every import syntax", async () => {
        const filePath = "model/version.ts";
        for (const code of ['export * from "../stacks/cluster";', 'await import("../stacks/cluster");']) {
            const [result] = await eslint.lintText(code, { filePath });
            assert.equal(result?.messages.length, 1, code);
        }
    });
});

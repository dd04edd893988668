import assert from "node:assert/strict";
import path from "node:path";
import { ESLint } from "eslint";

const eslint = new ESLint({
    cwd: path.resolve(__dirname, "../.."),
    overrideConfig: { files: ["**/*.ts"], languageOptions: { parserOptions: { projectService: false } } },
    ruleFilter: ({ ruleId }) => ruleId === "quorate/seams",
});

async function lintMessages(filePath: string, code: string): Promise<string> {
    const [{ messages }] = await eslint.lintText(code, { filePath });
    return messages.map(({ message }) => message).join("\n");
}

const CHECK = "maintenance/checks/leases.ts";
const DISTRIBUTION = "maintenance/ports/distributions/kubeadm.ts";
const ENDPOINT = "maintenance/adapters/loadBalancers/design.ts";

describe("the lint rule that confines distribution and endpoint specifics to their directories", () => {
    for (const code of [
        "inventory.installer === undefined",
        'inventory["installer"]',
        "const { installer: tool } = inventory",
        'distributionOf(inventory).name === "kubespray"',
        "host?.layout !== undefined",
        "host.layout ? 1 : 2",
        "layout && 1",
        "if (!host.layout) run()",
        '"layout" in host',
    ]) {
        it(`allows only in a distribution: ${code}`, async () => {
            for (const file of [CHECK, ENDPOINT, "steps/host/hostUnits.ts"])
                assert.match(await lintMessages(file, code), /who installed/);
            assert.equal(await lintMessages(DISTRIBUTION, code), "");
        });
    }

    for (const code of [
        "TABLE[inventory.endpoint.kind]",
        "const { kind } = inventory.endpoint",
        "({ endpoint: { kind } }) => kind",
        'all.some(({ kind }) => kind === "hand-written")',
        'found?.kind !== "pound"',
        'switch (each.kind) { case "kube-vip": }',
    ]) {
        it(`allows only in an endpoint: ${code}`, async () => {
            for (const file of [CHECK, DISTRIBUTION]) assert.match(await lintMessages(file, code), /kind of endpoint/);
            assert.equal(await lintMessages(ENDPOINT, code), "");
        });
    }

    it("allows other kinds, a layout's values, and writing a cluster file", async () => {
        const code = 'owner.kind === "DaemonSet"; host.layout?.etcdUnit === undefined; save({ installer: found })';
        assert.equal(await lintMessages(CHECK, code), "");
    });
});

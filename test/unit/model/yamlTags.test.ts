import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { refuseDroppedTags } from "../../../components/cluster/settings/config";
import { readClusterFile } from "../../../maintenance/adapters/readClusterFile";
import { CLUSTER_FILE } from "../../fakes/existingCluster";

describe("a YAML value that starts with an exclamation mark", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "quorate-tags-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    const checks = (value) => `healthChecks:\n    - name: longhorn\n      expression: ${value}\n`;
    const readers = {
        "cluster file"(value) {
            writeFileSync(join(directory, "cluster.yaml"), CLUSTER_FILE + checks(value));
            readClusterFile(join(directory, "cluster.yaml"));
        },
        "stack file"(value) {
            mkdirSync(join(directory, "stacks"), { recursive: true });
            writeFileSync(join(directory, "Pulumi.yml"), "stackConfigDir: stacks\n");
            const text = `config:\n  other:key: !own value\n  quorate:cluster:\n    ${checks(value)}`;
            writeFileSync(join(directory, "stacks/Pulumi.prod.yml"), text);
            refuseDroppedTags(directory, "prod");
        },
        "stack file in UTF-16"(value) {
            writeFileSync(join(directory, "Pulumi.yaml"), "name: shop\n");
            const text = `\uFEFFconfig:\n  quorate:cluster:\n    ${checks(value)}`.replaceAll("\n", "\r\n");
            writeFileSync(join(directory, "Pulumi.prod.yaml"), text, "utf16le");
            refuseDroppedTags(directory, "prod");
        },
    };
    for (const [name, read] of Object.entries(readers))
        it(`is refused in a ${name} until it is quoted`, () => {
            for (const value of ["!has(status.x) && status.replicas > 0", "! has(status.x)", "!status.paused"]) {
                assert.throws(() => read(value), /line \d+: .*put the value in quotes/, value);
                read(`'${value}'`);
            }
            read("!!str true");
        });
});

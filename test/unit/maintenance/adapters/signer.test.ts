import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openSigner } from "../../../../maintenance/adapters/host/signer";
import { UnreachableError } from "../../../../maintenance/adapters/ssh/remote";
import { Duration } from "../../../../model/duration";
import { sampleInventory } from "../../../fakes/sampleCluster";

describe("the signature of a journal's copy", () => {
    let pkiDirectory;
    beforeEach(() => (pkiDirectory = mkdtempSync(join(tmpdir(), "quorate-pki-"))));
    afterEach(() => rmSync(pkiDirectory, { recursive: true }));

    function sign(text, reachable) {
        const inventory = sampleInventory();
        const hosts = inventory.hosts.map((host) => ({ ...host, layout: { pkiDirectory } }));
        async function exec({ name }, script) {
            if (name !== reachable) throw new UnreachableError(name, "no SSH");
            const { status, stdout, stderr } = spawnSync("bash", ["-c", script], { encoding: "utf8" });
            return { code: status, stdout, stderr };
        }
        return openSigner({ exec }, { ...inventory, hosts }, Duration.seconds(1))(text);
    }

    it("depends on the text and the service account key, but not on the control plane that responds", async () => {
        writeFileSync(join(pkiDirectory, "sa.key"), "one");
        const signature = await sign("a", "cp1");
        assert.equal(await sign("a", "cp3"), signature);
        assert.notEqual(await sign("b", "cp1"), signature);
        writeFileSync(join(pkiDirectory, "sa.key"), "two");
        assert.notEqual(await sign("a", "cp1"), signature);
    });

    it("is not made without that key", () => assert.rejects(sign("a", "cp1"), /sa\.key is missing/));
});

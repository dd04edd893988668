import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openShutdownStore, savedOutputs } from "../../../../maintenance/adapters/shutdownRecord";
import { readOutputs } from "../../../../maintenance/cli/commands/runShutdown";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";

const RECORD = { outOfService: ["cp2"], wrongPower: [], baseline: { ready: {}, unready: {}, cordoned: [] } };

describe("the record of a shutdown", () => {
    const inventory = sampleInventory();
    let state;
    beforeEach(() => (state = mkdtempSync(join(tmpdir(), "quorate-shutdown-"))));
    afterEach(() => rmSync(state, { recursive: true }));
    const file = () => join(state, "sample", readdirSync(join(state, "sample"))[0]);

    it("is private, and belongs to one of two clusters with the same name", () => {
        const store = openShutdownStore(state, inventory);
        store.write(RECORD);
        assert.deepEqual([store.read(), statSync(file()).mode & 0o777], [RECORD, 0o600]);
        assert.equal(openShutdownStore(state, { ...inventory, caHash: `sha256:${"1".repeat(64)}` }).read(), undefined);
        store.remove();
        assert.equal(store.read(), undefined);
    });

    it("stands in for a stack that cannot be read, and only for its own", async () => {
        const stack = { stack: "prod", cwd: join(state, "missing") };
        openShutdownStore(state, inventory, stack).write(RECORD);
        const { io, printed } = fakeIo();
        assert.deepEqual((await readOutputs(stack, state, io)).outputs, { inventory, kubeconfig: undefined });
        assert.match(printed().err, /using the inventory in .*, because the stack cannot be read/);
        assert.equal(savedOutputs(state, { ...stack, stack: "test" }), undefined);
    });

    it("is refused if it is newer or damaged", () => {
        const store = openShutdownStore(state, inventory);
        store.write(RECORD);
        writeFileSync(file(), readFileSync(file(), "utf8").replace('"formatVersion": 1', '"formatVersion": 2'));
        assert.throws(store.read, /a newer quorate wrote it/);
        writeFileSync(file(), "{");
        assert.throws(store.read, /is damaged; delete it/);
    });
});

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runReplace } from "../../../../maintenance/actions/members/runReplace";
import { runRecover } from "../../../../maintenance/actions/recover/runRecover";
import { runEtcdCompact } from "../../../../maintenance/actions/upkeep/runEtcdCompact";
import { runEtcdDefrag } from "../../../../maintenance/actions/upkeep/runEtcdDefrag";
import { runEtcdRepair } from "../../../../maintenance/actions/upkeep/runEtcdRepair";
import { EXIT, exitCodeOf } from "../../../../maintenance/base/exitCodes";
import type { Io } from "../../../../maintenance/base/io";
import { Duration } from "../../../../model/duration";
import { fakeIo } from "../../../fakes/fakeIo";
import { inventoryWithHook } from "../../../fakes/sampleCluster";

const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(1), takeOver: false, yes: true, dryRun: false };
const KEEP = Duration.seconds(120);

describe("a machine without the hook of the balancer", () => {
    let folder: string;
    beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "outputs-"))));
    afterEach(() => rmSync(folder, { recursive: true }));

    for (const [name, run] of Object.entries({
        "quorate etcd replace": (options, io) => runReplace("cp1", { ...options, evenHealthy: false }, io),
        "quorate recover": (options, io) => runRecover({ ...options, gone: ["cp2", "cp3"] }, io),
        "quorate etcd defrag": (options, io) => runEtcdDefrag({ ...options, force: false }, io),
        "quorate etcd compact": (options, io) => runEtcdCompact({ ...options, keep: KEEP }, io),
        "quorate etcd repair": (options, io) => runEtcdRepair(options, io),
    } satisfies Record<string, (options: typeof OPTIONS & { outputs: string }, io: Io) => Promise<number>>)) {
        it(`is refused ${name} before any host is asked`, async () => {
            const outputs = join(folder, "outputs.json");
            writeFileSync(outputs, JSON.stringify({ inventory: inventoryWithHook(join(folder, "none")) }));
            const { io } = fakeIo({ environment: { SSH_AUTH_SOCK: join(folder, "agent") } });
            const error: unknown = await run({ ...OPTIONS, outputs }, io).catch((thrown: unknown) => thrown);
            assert.equal(exitCodeOf(error), EXIT.unhealthy);
            assert.ok(
                String(error).startsWith(`RefusedError: ${name} refused: the balancer hook ${folder}/none is missing`),
            );
        });
    }
});

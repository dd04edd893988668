import assert from "node:assert/strict";
import { openSigner } from "../../../maintenance/adapters/host/signer";
import { openRunMirror } from "../../../maintenance/adapters/kubernetes/runRecords";
import { executePlan } from "../../../maintenance/engine/execution";
import { Duration } from "../../../model/duration";
import { remoteTo } from "../../contract/maintenance/remoteTo";
import { assertNothingBroken, assertNothingLeft, changeable } from "../maintenance/engine/simulation/invariants";
import { Operator } from "../maintenance/rolling/preflight/operator";
import { bashHost } from "../steps/bashHost";
import { apiWith } from "./objectStore";
import { releasedJson } from "./released";
import { linesOf, storedRuns, worldAt } from "./releasedRuns";

describe("a run of version 0.5.0 and another machine", () => {
    const name = "aborted-elsewhere-0.5.0";
    const lines = linesOf(name);
    const { runId } = JSON.parse(lines[0]!);
    /** Has the cluster before and after the abort. */
    const cluster = releasedJson(`journals/${name}/cluster.json.br`);
    const mirror = openRunMirror(
        apiWith(...["run", "aborted"].map((each) => releasedJson(`cluster/0.5.0-quorate-${each}.json`))).api,
    );
    const host = bashHost();
    const { continueRun } = storedRuns();

    it("is aborted there from the signed copy of its journal: quorate-run", async () => {
        const files = releasedJson("hosts/0.5.0-rotation-control-plane.json.br");
        host().write("/etc/kubernetes/pki/sa.key", files["/var/lib/quorate/rotation/trust/pki/sa.key"].content);
        const operator = new Operator();
        const world = Object.assign(operator.world, worldAt(cluster, 0), { mirror: await mirror.read() });
        const sign = openSigner(remoteTo("cp1", host()), world.inventory, Duration.seconds(60));
        operator.inject((ports) => (ports.mirror.sign = sign));
        const { code, text } = await operator.quorate("abort --yes").finally(() => operator.close());
        assert.equal(code, 0, text);
        assert.ok(text.includes(`Would abort run ${runId} (reboot):\n  w1: roll back`), text);
        assert.doesNotMatch(text, /no valid signature/);
        assert.deepEqual([world.hosts.get("w1").cordonedBy, world.lease.holder], [undefined, ""]);
        assertNothingBroken(world);
        assertNothingLeft(world);
    });

    it("is not resumed after that abort: quorate-aborted", async () => {
        const world = { ...worldAt(cluster, 1), abortedRuns: await mirror.readAborted() };
        const before = changeable(world);
        await assert.rejects(continueRun(world, lines, executePlan), {
            message: new RegExp(`run ${runId} was aborted by ann@bastion`),
        });
        assert.equal(changeable(world), before);
    });
});

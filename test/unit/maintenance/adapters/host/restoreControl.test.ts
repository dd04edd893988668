import assert from "node:assert/strict";
import { openRestoreControl } from "../../../../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../../../../maintenance/base/clock";
import { Duration } from "../../../../../model/duration";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("nodes that the snapshot does not know", () => {
    it("hold nothing up when their hosts are off", async () => {
        const answers = { "restart kubelet": {}, "restore-nodes": { stdout: "absent w1 zone=z1\n" } };
        const remote = new FakeRemote(answers, ["w1"]);
        const options = { inventory: sampleInventory(), clock: systemClock, timeout: Duration.seconds(1) };
        const told: string[] = [];
        await openRestoreControl(remote, options).restoreNodes("cp1", "0a", ["w1", "w2"], (line) => told.push(line));
        assert.match(remote.asked.at(-1)?.command ?? "", /^beginning=\('?w2'?\)\nsilent=\('?w1'?\)$/m);
        assert.match(
            told.join("\n"),
            /^w1: cannot connect to SSH.*\nw1 registers when its kubelet starts; .*had: zone=z1$/,
        );
    });
});

import assert from "node:assert/strict";
import { openRestoreControl } from "../../../../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../../../../maintenance/base/clock";
import { Duration } from "../../../../../model/duration";
import { FakeRemote, type Script } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("nodes that are not in the snapshot", () => {
    async function restore(
        answers: Script,
        unknown: readonly string[],
        off: readonly string[] = [],
        outOfService?: string[],
        network = sampleInventory().network,
    ) {
        const remote = new FakeRemote({ "restart kubelet": {}, "recreate-nodes": {}, ...answers }, off);
        const options = {
            inventory: { ...sampleInventory(), outOfService, network },
            clock: systemClock,
            timeout: Duration.seconds(1),
        };
        const reported: string[] = [];
        await openRestoreControl(remote, options).restoreNodes("cp1", "0a", unknown, (line) => reported.push(line));
        return { requests: remote.requests, reported: reported.join("\n") };
    }

    it("block nothing when their hosts are off", async () => {
        const answers = { "restore-nodes": { stdout: "absent w1 zone=z1\n" } };
        const { requests, reported } = await restore(answers, ["w1", "w2"], ["w1"]);
        assert.match(requests.at(-1)?.command ?? "", /^beginning=\('?w2'?\)\nsilent=\('?w1'?\)$/m);
        assert.match(reported, /^w1: cannot connect to SSH.*\nw1 registers when its kubelet starts; .*again: zone=z1$/);
    });

    it("are recreated before their kubelets restart, and get their pod network checked afterwards", async () => {
        const answers = {
            "recreate-nodes": { stdout: "recreated w2\nrecreated stranger\n" },
            "restore-nodes": { stdout: "network w1 10.244.7.0/24\nnetwork stranger 10.244.8.0/24\n" },
            "pod-network": { stdout: "rebuilt\n" },
        };
        const { requests, reported } = await restore(answers, ["w1"]);
        assert.deepEqual(
            requests.map(({ host, command }) => `${host} ${command.split("\n")[0]}`),
            [
                "cp1 # quorate: recreate-nodes",
                "w1 systemctl restart kubelet",
                "w2 systemctl restart kubelet",
                "cp1 # quorate: restore-nodes",
                "w1 # quorate: pod-network",
            ],
        );
        assert.equal(reported, "w1: pod network rebuilt for its new subnet 10.244.7.0/24");
    });

    it("do not wait for flannel if the CNI plugin is the operator's", async () => {
        const answers = { "restore-nodes": { stdout: "network w1 10.244.7.0/24\n" } };
        const { requests, reported } = await restore(answers, [], [], [], {
            ...sampleInventory().network,
            mode: "none",
        });
        assert.ok(requests.every(({ host }) => host === "cp1"));
        assert.match(reported, /restart the pods of your CNI plugin on w1$/);
    });

    it("are not contacted while they are out of service", async () => {
        const answers = { "restore-nodes": { stdout: "network w1 10.244.7.0/24\n" }, "pod-network": {} };
        const { requests, reported } = await restore(answers, ["w1"], [], ["w1"]);
        assert.ok(requests.every(({ host }) => host === "cp1"));
        assert.match(reported, /^w1 is out of service; skipped/);
    });
});

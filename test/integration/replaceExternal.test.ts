import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { openMembers } from "../../maintenance/actions/members/membersOfCluster";
import { replaceMember } from "../../maintenance/actions/members/replaceMember";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { DetachedHost } from "../fakes/detachedHost";
import { MortalRemote } from "../fakes/mortalRemote";
import { foundedMembers } from "../contract/steps/externalMembers";

const voters = ["e1 started false", "e2 started false", "e3 started false"].join("\n");

describe("a member on a host of its own", function () {
    this.timeout(20 * 60_000);
    const members = foundedMembers();

    /** @param dies before the call of that number */
    function replace(dies = Infinity): Promise<void> {
        const { remote, inventory } = members();
        const mortal = new DetachedHost(new MortalRemote(remote, dies));
        return replaceMember({
            host: "e2",
            id: "0a",
            ...openMembers({ remote: mortal, inventory }),
            replacement: openReplacement(mortal, inventory),
            servers: openRestoreControl(mortal, { inventory, clock: systemClock, timeout: Duration.seconds(60) }),
            report: () => undefined,
        });
    }

    it("has everything again after it had lost its data, wherever the replacement was killed", async () => {
        members().etcdctl("e1", "put", "key", "value");
        members().kill("e2");
        rmSync(members().host("e2").at("/var/lib/etcd/member"), { recursive: true });
        // Later in each attempt: each begins with what the one before has left.
        for (const dies of [2, 4, 6, 9, 12, 15]) {
            await replace(dies).catch(() => undefined);
            // As a boot would.
            members().host("e2").run("systemctl start --no-block quorate-etcd");
        }
        await replace();
        assert.equal(members().list("e2"), voters);
        assert.equal(members().etcdctl("e2", "get", "key", "--print-value-only"), "value");
        assert.ok(members().host("e2").exists("/var/lib/etcd/replaced-0a"));
        for (const name of ["etcd-held", "etcd-beginning"])
            assert.ok(!members().host("e2").exists(`/etc/kubernetes/quorate/${name}`), name);
    });
});

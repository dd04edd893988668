import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { openMembers } from "../../maintenance/actions/members/membersOfCluster";
import { replaceMember } from "../../maintenance/actions/members/replaceMember";
import { planOfRecovery } from "../../maintenance/actions/recover/planOfRecovery";
import { recover, type Recovering } from "../../maintenance/actions/recover/recover";
import { takeRecoveryBack } from "../../maintenance/actions/recover/takeRecoveryBack";
import { openRecovery } from "../../maintenance/adapters/host/recoveryControl";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { DetachedHost } from "../fakes/detachedHost";
import { MortalRemote } from "../fakes/mortalRemote";
import { etcdCluster } from "../contract/steps/etcdCluster";

const nobodyGone = { gone: [], takeOver: false };
/** Of cp3 the host lives, and the data is lost. */
const plan = { survivor: "cp1", others: ["cp3"], gone: ["cp2"] };

describe("a cluster that has lost most of its members for ever", function () {
    this.timeout(20 * 60_000);
    const cluster = etcdCluster();

    beforeEach(() => {
        const host = cluster().host("cp1");
        host.fake(
            "ctr",
            `[ "$4" != mount ] || { mkdir -p "$6/usr/local/bin"; cp ${cluster().tools.get("etcd")} "$6/usr/local/bin/"; }
            [ "$4" != unmount ] || rm -rf "$6/usr"`,
        );
        // Whoever stands in for a member has its address, which is free here as well.
        host.fake("unshare", 'exec "${@:2}"');
        host.fake("ip");
    });

    /** @param dies before the command of that number */
    function recovering(dies = Infinity): Recovering {
        const { inventory, remote } = cluster();
        const mortal = new DetachedHost(new MortalRemote(remote, dies));
        const restore = openRestoreControl(mortal, { inventory, clock: systemClock, timeout: Duration.seconds(60) });
        const servers: Recovering["servers"] = {
            ...restore,
            stop: (host) => Promise.resolve(cluster().kill(host)),
            start: (host) => {
                cluster().startKubelet(host);
                return cluster().answers(host);
            },
        };
        const report = () => undefined;
        const hosts = inventory.hosts.filter(({ name }) => name !== "cp2");
        const left = { inventory: { ...inventory, hosts }, remote: mortal };
        const replacement = openReplacement(mortal, inventory);
        return {
            ...plan,
            apiServers: [],
            id: "0a",
            recovery: openRecovery(mortal, inventory),
            servers,
            balancers: { setApi: () => Promise.resolve() },
            replace: (host) => replaceMember({ host, id: "0a", servers, replacement, report, ...openMembers(left) }),
            report,
        };
    }
    function planned() {
        const { inventory, remote } = cluster();
        const options = { inventory, clock: systemClock, timeout: Duration.seconds(60) };
        return planOfRecovery(cluster(), openRestoreControl(remote, options), nobodyGone);
    }
    const get = (key: string, host = "cp1") => cluster().etcdctl(host, "get", key, "--print-value-only").trim();

    it("goes on with all that the last one has, also what its log alone has and nobody has told it was committed", async () => {
        cluster().etcdctl("cp1", "put", "old", "kept");
        await cluster().lead("cp1");
        await assert.rejects(planned(), /recovery of etcd refused: it has quorum/);
        for (const name of ["cp2", "cp3"]) cluster().kill(name);
        cluster().lost.add("cp2");
        rmSync(cluster().host("cp3").at("/var/lib/etcd/member"), { recursive: true });
        assert.throws(() => cluster().etcdctl("cp1", "--command-timeout=4s", "put", "last", "accepted"));
        cluster().host("cp1").write("/var/lib/etcd/before-09/snap/db", "of a restore");
        assert.deepEqual(await planned(), {
            kind: "recover",
            earlier: ["09"],
            plan,
            apiServers: [],
            id: undefined,
            instead: undefined,
        });
        assert.ok(((await recovering().recovery.lastEntry("cp1"))?.index ?? 0) > 3);

        // Later in each attempt: each begins with what the one before has left.
        for (const dies of [1, 2, 3, 5]) await assert.rejects(recover(recovering(dies)), /killed/);
        await recover(recovering());
        for (const host of ["cp1", "cp3"])
            assert.deepEqual([get("old", host), get("last", host)], ["kept", "accepted"]);
        const members = (await openMembers(cluster()).etcd.view()).members;
        assert.deepEqual(members.map(({ host, learner }) => [host, learner]).sort(), [
            ["cp1", false],
            ["cp3", false],
        ]);
        const status = JSON.parse(cluster().etcdctl("cp1", "endpoint", "status", "-w", "json")) as [
            { Status: { header: { revision: number } } },
        ];
        assert.ok(status[0].Status.header.revision > 1_000_000_000);
        assert.ok(cluster().host("cp1").exists("/var/lib/etcd/before-0a/snap/db"));
        assert.ok(!cluster().host("cp1").exists("/var/lib/etcd/.recovery-0a"));
    });

    it("goes on as it was when the lost ones come back before that", async () => {
        cluster().etcdctl("cp1", "put", "old", "kept");
        const claim = { id: "0a", snapshot: "quorate recover", holder: "", since: "2026-01-01T00:00:00.000Z" };
        const { servers, recovery, balancers } = recovering();
        const control = openRestoreControl(cluster().remote, {
            inventory: cluster().inventory,
            clock: systemClock,
            timeout: Duration.seconds(60),
        });
        await control.claim("cp1", claim);
        await recovery.keepProgram("cp1", claim.id);
        cluster().kill("cp1");
        const report = () => undefined;
        const taking = {
            claim,
            hosts: ["cp1"],
            apiServers: [],
            servers: { ...control, ...servers },
            recovery,
            members: [],
            balancers,
            report,
        };
        await takeRecoveryBack(taking);
        assert.equal(get("old"), "kept");
        assert.deepEqual(await control.traces("cp1"), { claim: undefined, made: [], kept: [] });
        assert.ok(!cluster().host("cp1").exists("/var/lib/etcd/.recovery-0a"));
    });
});

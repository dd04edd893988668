import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { openMembers } from "../../maintenance/actions/members/membersOfCluster";
import { replaceMember } from "../../maintenance/actions/members/replaceMember";
import { planOfRecovery } from "../../maintenance/actions/recover/planOfRecovery";
import { recover, type Recovering } from "../../maintenance/actions/recover/recover";
import { openRecovery } from "../../maintenance/adapters/host/recoveryControl";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { type Remote, UnreachableError } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { DetachedHost } from "../fakes/detachedHost";
import { MortalRemote } from "../fakes/mortalRemote";
import { bashHost } from "../unit/steps/bashHost";
import { foundedMembers } from "../contract/steps/externalMembers";

/** Of e3 the host lives, and the data is lost. */
const plan = { survivor: "e1", others: ["e3"], gone: ["e2"] };
const apiServers = ["cp1"];
const SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const isMember = (host: string) => host.startsWith("e");

describe("a cluster that has lost most of its hosts of etcd for ever", function () {
    this.timeout(20 * 60_000);
    const members = foundedMembers();
    const controlPlane = bashHost();
    const lost = new Set<string>();

    beforeEach(() => {
        lost.clear();
        const urls = members().inventory.etcd.members.map(({ clientUrl }) => clientUrl);
        controlPlane().write("/etc/kubernetes/quorate/applied", "");
        controlPlane().write(SERVER, `    - --etcd-servers=${urls.join(",")}\n    - --secure-port=6443\n`);
        // Whoever stands in for a member has its address, which is free here as well.
        members().host("e1").fake("unshare", 'exec "${@:2}"');
        members().host("e1").fake("ip");
    });

    const remote: Remote = {
        exec(host, command, options) {
            if (lost.has(host.name)) return Promise.reject(new UnreachableError(host.name, "no SSH"));
            if (isMember(host.name)) return members().remote.exec(host, command, options);
            const { code, ...said } = controlPlane().run(command);
            return Promise.resolve({ code: code ?? 255, ...said });
        },
        close: () => undefined,
    };
    const control = (to: Remote) =>
        openRestoreControl(to, { inventory: members().inventory, clock: systemClock, timeout: Duration.seconds(60) });
    const planned = (takeOver = false) =>
        planOfRecovery({ remote, inventory: members().inventory }, control(remote), { gone: [], takeOver });
    const key = (host: string) => members().etcdctl(host, "get", "key", "--print-value-only");

    /** @param dies before the command of that number */
    function recovering(said: string[], dies = Infinity): Recovering {
        const { inventory } = members();
        const mortal = new DetachedHost(new MortalRemote(remote, dies));
        const ports = control(mortal);
        const told =
            (what: "stop" | "start"): Recovering["servers"]["stop"] =>
            async (host, report) => {
                said.push(`${what} ${host}`);
                if (isMember(host)) await ports[what](host, report);
            };
        const servers = { ...ports, stop: told("stop"), start: told("start") };
        const hosts = inventory.hosts.filter(({ name }) => name !== "e2");
        const left = { inventory: { ...inventory, hosts }, remote: mortal };
        const replacement = openReplacement(mortal, inventory);
        const report = () => undefined;
        return {
            ...plan,
            apiServers,
            id: "0a",
            recovery: openRecovery(mortal, inventory),
            servers,
            balancers: { setApi: () => Promise.resolve() },
            replace: (host) => replaceMember({ host, id: "0a", servers, replacement, report, ...openMembers(left) }),
            report,
        };
    }

    it("goes on with what the last one has, wherever the recovery was killed, and API servers are away meanwhile", async () => {
        members().etcdctl("e1", "put", "key", "kept");
        await assert.rejects(planned(), /recovery of etcd refused: it has quorum/);
        for (const name of ["e2", "e3"]) members().kill(name);
        for (const name of ["cp2", "e2"]) lost.add(name);
        rmSync(members().host("e3").at("/var/lib/etcd/member"), { recursive: true });
        assert.deepEqual(await planned(), {
            kind: "recover",
            plan,
            apiServers,
            earlier: [],
            id: undefined,
            instead: undefined,
        });
        assert.ok(((await recovering([]).recovery.lastEntry("e1"))?.index ?? 0) > 3);

        // Later in each attempt: each begins with what the one before has left.
        const said: string[] = [];
        for (const dies of [1, 2, 3, 5, 7]) await assert.rejects(recover(recovering(said, dies)), /killed/);
        await recover(recovering(said));
        assert.ok(said.indexOf("stop cp1") < said.indexOf("stop e1"));
        assert.ok(said.lastIndexOf("start e1") < said.lastIndexOf("start cp1"));
        assert.deepEqual([key("e1"), key("e3")], ["kept", "kept"]);
        assert.equal(members().list("e1"), "e1 started false\ne3 started false");
        // What e2 had could be a cluster again beside this one.
        assert.deepEqual(await recovering([]).recovery.askedBy("cp1"), ["e1", "e3"]);
        assert.ok(members().host("e1").exists("/var/lib/etcd/before-0a/snap/db"));
        assert.ok(!members().host("e1").exists("/var/lib/etcd/.recovery-0a"));
    });

    it("goes on as it was when a recovery that broke off had only stopped members", async () => {
        members().etcdctl("e1", "put", "key", "kept");
        const claim = { id: "0a", snapshot: "quorate recover", holder: "", since: "2026-01-01T00:00:00.000Z" };
        lost.add("e3");
        members().kill("e3");
        for (const host of ["e1", "e2"]) {
            await control(remote).claim(host, claim);
            members().host(host).run("systemctl stop quorate-etcd");
        }
        const taking = { kind: "take back", claim, hosts: ["e1", "e2"], apiServers: ["cp1", "cp2"] };
        assert.deepEqual(await planned(true), taking);
        assert.equal(key("e2"), "kept");
    });
});

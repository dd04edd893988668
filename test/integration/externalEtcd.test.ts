import assert from "node:assert/strict";
import { until } from "../../lab/wait";
import { etcdTools } from "../contract/steps/etcdTools";
import { ExternalMembers, FOUNDING, withEtcdHosts } from "../contract/steps/externalMembers";
import { startedForEachTest } from "../contract/steps/startedForEachTest";

const voters = (...names: readonly string[]) => names.map((name) => `${name} started false`).join("\n");

describe("external etcd", function () {
    this.timeout(240_000);
    const members = startedForEachTest({
        tools: etcdTools,
        start: (tools) => Promise.resolve(new ExternalMembers(tools)),
        stop: (started) => started.remove(),
    });
    const three = withEtcdHosts(1, 2, 3);
    const assertAllSucceeded = (finished: readonly { code: number | null; stderr: string }[]) => {
        for (const { code, stderr } of finished) assert.equal(code, 0, stderr);
    };
    const bootstrap = () => {
        assertAllSucceeded(members().found(three, FOUNDING));
        assertAllSucceeded(members().turns(three));
    };

    it("is bootstrapped by all members, which then drop the bootstrap settings", () => {
        bootstrap();
        assert.equal(members().list("e2"), voters("e1", "e2", "e3"));
        for (const name of ["etcd-beginning", "etcd-token"]) {
            assert.equal(members().host("e1").exists(`/etc/kubernetes/quorate/${name}`), false, name);
        }
        assert.deepEqual(
            members()
                .turns(three)
                .map(({ stdout }) => stdout),
            Array(3).fill('{"changed":[]}\n'),
        );
    });

    it("does not bootstrap again on a host that has lost its data", async () => {
        bootstrap();
        members().kill("e3");
        members().host("e3").run("rm -r /var/lib/etcd/member; systemctl start --no-block quorate-etcd");
        await until({
            what: "the member to exit",
            deadlineMs: 60_000,
            observe: () => members().host("e3").run("systemctl is-active quorate-etcd").code,
            satisfied: (code) => code === 1,
            describe: () => members().log("e3").slice(-2000),
        });
        assert.equal(members().host("e3").exists("/var/lib/etcd/member/wal"), false);
    });

    it("replaces a dead host that is no longer configured with a new one", () => {
        bootstrap();
        members().kill("e3");
        const changed = withEtcdHosts(1, 2, 4);
        assertAllSucceeded(members().found(changed, "none"));
        members().host("e4").write("/var/lib/quorate/release", "format=1\netcd=3.7.5\n");
        assert.match(members().turns(changed).at(-1)!.stderr, /the etcd members run 3\.6, not the declared 3\.7/);
        members().host("e4").write("/var/lib/quorate/release", "format=1\netcd=3.6.99\n");
        assertAllSucceeded(members().turns(changed));
        assert.equal(members().list("e4"), voters("e1", "e2", "e4"));
    });
});

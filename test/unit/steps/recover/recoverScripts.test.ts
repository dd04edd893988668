import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import {
    setEtcdServersScript,
    LAST_ENTRY_TIMEOUT,
    inspectDataScript,
    recoverDataScript,
    showLastEntryScript,
    startStoppedMemberScript,
} from "../../../../steps/recover/recoverScripts";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";

const DATA = "/var/lib/etcd";

describe("the host of the surviving member", function () {
    this.timeout(KILL_TIMEOUT_MS);
    const host = bashHost();
    const topology = sampleInventory();
    const [own] = topology.etcd.members;
    assert.ok(own);
    const script = (revision: number) => recoverDataScript("0a", { own, topology, token: "new", revision });

    beforeEach(() => {
        host().fake("pgrep", "exit 1");
        host().fake("openssl");
        host().fake("unshare", `cp own/member/snap/db "$work/etcd.db"`);
        host().fake(
            "etcdutl",
            `case $2 in
                status) echo '{"hash":1,"revision":7,"totalKey":3}' ;;
                restore) mkdir -p restored/member && cp "$3" restored/member/db && echo "$*" >restored/member/order ;;
            esac`,
        );
        host().write(`${DATA}/.recovery-0a/etcd`, "program");
        host().write(`${DATA}/member/snap/db`, "all");
    });

    it("gets new data from the member's, which stays unchanged, wherever that was interrupted @simulation", () => {
        assertSameStateAfterKills(host(), script(5_000_000_007), {
            check: () => {
                assert.equal(host().read(`${DATA}/restored-0a/member/db`), "all");
                assert.equal(host().read(`${DATA}/member/snap/db`), "all");
                assert.ok(!host().exists(`${DATA}/.recovery-0a`));
                assert.match(host().read(`${DATA}/restored-0a/member/order`), /--bump-revision 5000000000 /);
            },
        });
    });

    it("does not reuse the data of an earlier attempt, after which the old cluster may have served", () => {
        host().write(`${DATA}/restored-0a/member/db`, "older");
        assert.equal(host().run(script(7)).code, 0);
        assert.equal(host().read(`${DATA}/restored-0a/member/db`), "all");
    });

    it("raises revisions above any that a client may have seen", () => {
        assert.equal(host().run(script(7)).code, 0);
        assert.match(host().read(`${DATA}/restored-0a/member/order`), /--bump-revision 1000000000 --mark-compacted/);
    });

    it("is not changed while etcd runs", () => {
        host().fake("pgrep", "echo 7");
        host().fake("ps", "echo 0::/kubepods.slice/kubepods-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/x");
        assert.match(host().run(script(7)).stderr, /etcd is running; expected it to be stopped/);
        assert.ok(!host().exists(`${DATA}/restored-0a`));
    });

    it("reports what is left of the member, and nothing if the host was reinstalled", () => {
        const inspect = () => host().run(inspectDataScript(sampleInventory())).stdout;
        assert.equal(inspect(), "");
        host().write("/etc/kubernetes/manifests/etcd.yaml", "");
        assert.match(inspect(), /^member\ndata \d+ +\d+\nwal \n$/);
        rmSync(host().at(`${DATA}/member`), { recursive: true });
        assert.equal(inspect(), "member\n");
    });

    it("reports the newest entry of its own log, not that of a member that requests its vote", () => {
        assert.deepEqual(host().run(showLastEntryScript(topology)), { code: 0, stdout: "", stderr: "" });
        host().write("/var/log/pods/kube-system_etcd-cp1_0f1e/etcd/3.log", "");
        const lines = [
            "a1 [logterm: 4, index: 12, vote: 0] cast MsgPreVote for b2 [logterm: 4, index: 17] at term 4",
            "a1 [logterm: 4, index: 12] sent MsgPreVote request to b2 at term 4",
            "a1 [logterm: 4, index: 12] sent MsgPreVote request to c3 at term 4",
        ];
        host().fake("tail", lines.map((line) => `echo '{"level":"info","msg":"${line}"}'`).join("\n"));
        assert.equal(host().run(showLastEntryScript(topology)).stdout, "last 4 12\n");
    });
});

describe("the wait for the last entry of a member's log", () => {
    const host = bashHost();
    const declarations = [
        ["a static pod", sampleInventory(), "/etc/kubernetes/manifests/etcd.yaml", "    - --election-timeout=MS\n"],
        [
            "a unit",
            inventoryWithExternalEtcd(),
            "/etc/systemd/system/quorate-etcd.service",
            "    --election-timeout=MS \\\n",
        ],
    ] as const;

    for (const [kind, topology, file, flag] of declarations) {
        it(`outlasts the four election timeouts after which the former leader campaigns, in ${kind}`, () => {
            host().write("/var/log/pods/kube-system_etcd-cp1_0f1e/etcd/0.log", "");
            host().fake("systemctl", "echo active");
            host().fake("timeout", `case $2 in tail | journalctl) echo "$1" >${host().at("/seconds")} ;; esac`);
            const secondsWith = (flags: string) => {
                host().write(file, flags);
                assert.equal(host().run(showLastEntryScript(topology)).stderr, "");
                return Number(host().read("/seconds"));
            };
            assert.equal(secondsWith(""), 20);
            for (const milliseconds of [100, 1000, 8000, 50_000]) {
                const seconds = secondsWith(flag.replace("MS", String(milliseconds)));
                assert.ok(seconds * 1000 > 4 * milliseconds, `${seconds} s for a timeout of ${milliseconds} ms`);
                assert.ok(seconds < LAST_ENTRY_TIMEOUT.wholeSeconds, `SSH times out before ${seconds} s`);
            }
        });
    }
});

describe("an external etcd host whose member an interrupted recovery has stopped", () => {
    const host = bashHost();
    const held = "/etc/kubernetes/quorate/etcd-held";
    const wake = () => host().run(startStoppedMemberScript(inventoryWithExternalEtcd()));

    beforeEach(() => {
        host().fake("systemctl");
        host().write(held, "");
    });

    it("starts it again", () => {
        host().write(`${DATA}/member/snap/db`, "all");
        assert.equal(wake().code, 0);
        assert.ok(!host().exists(held));
        assert.deepEqual(host().calls(), ["systemctl start --no-block quorate-etcd"]);
    });

    it("does not start a member without data, which would start empty", () => {
        host().run(`mkdir -p ${DATA}/member`);
        assert.equal(wake().code, 0);
        assert.ok(host().exists(held));
        assert.deepEqual(host().calls(), []);
    });
});

describe("an API server with external etcd", function () {
    this.timeout(KILL_TIMEOUT_MS);
    const host = bashHost();
    const server = "/etc/kubernetes/manifests/kube-apiserver.yaml";
    const manifest = (urls: string) => `    - kube-apiserver\n    - --etcd-servers=${urls}\n    - --secure-port=6443\n`;

    it("loses the lost members as endpoints, and records that, wherever that was interrupted @simulation", () => {
        host().write(server, manifest("https://e1:2379,https://e2:2379,https://e3:2379"));
        host().write("/etc/kubernetes/quorate/applied", "0f1e");
        assertSameStateAfterKills(host(), setEtcdServersScript(["https://e1:2379", "https://e3:2379"]), {
            check: () => {
                assert.equal(host().read(server), manifest("https://e1:2379,https://e3:2379"));
                assert.equal(
                    host().read("/var/lib/quorate/manifests/etcd-servers"),
                    "https://e1:2379,https://e3:2379\n",
                );
            },
        });
    });
});

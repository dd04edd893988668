import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import {
    acquireLockScript,
    exchangeDataScript,
    rollBackDataScript,
    releaseScript,
} from "../../../../steps/restore/restoreScripts";
import { FORGET_KEYS } from "../../../../steps/restore/otherClusterScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";

const DATA = "/var/lib/etcd";
const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
const API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const KEYS = "/etc/kubernetes/quorate/encryption.yaml";

describe("a member whose data is swapped", function () {
    this.timeout(KILL_TIMEOUT_MS);
    const host = bashHost();

    beforeEach(() => {
        host().fake("pgrep", "exit 1");
        host().write(MANIFEST, "kind: Pod\n");
        host().write("/etc/kubernetes/quorate/formed", "");
        host().write(`${DATA}/member/snap/db`, "today");
        host().write(`${DATA}/restored-0a/member/snap/db`, "then");
    });
    const serves = () => host().read(`${DATA}/member/snap/db`);

    it("gets the snapshot's data and keeps its own, wherever it was interrupted @simulation", () => {
        assertSameStateAfterKills(host(), exchangeDataScript(sampleInventory(), "0a"), {
            check: () => {
                assert.equal(serves(), "then");
                assert.equal(host().read(`${DATA}/before-0a/snap/db`), "today");
                assert.equal(host().read(MANIFEST), "kind: Pod\n");
            },
        });
    });

    it("gets its previous data back, wherever the rollback was interrupted @simulation", () => {
        assert.equal(host().run(exchangeDataScript(sampleInventory(), "0a")).code, 0);
        assertSameStateAfterKills(host(), rollBackDataScript(sampleInventory(), "0a"), {
            check: () => assert.equal(serves(), "today"),
        });
        assert.ok(!host().exists(`${DATA}/restored-0a`));
        assert.equal(host().read(MANIFEST), "kind: Pod\n");
    });

    it("gets its previous data back, wherever the swap was interrupted @simulation", () => {
        assertSameStateAfterKills(host(), exchangeDataScript(sampleInventory(), "0a"), {
            between: () => {
                assert.equal(host().run(rollBackDataScript(sampleInventory(), "0a")).code, 0);
                assert.equal(serves(), "today");
                assert.equal(host().read(MANIFEST), "kind: Pod\n");
                host().write(`${DATA}/restored-0a/member/snap/db`, "then");
            },
        });
    });

    it("lets API servers read another cluster's Secrets, until its keys are removed or the swap is rolled back @simulation", () => {
        const restore = host().save();
        for (const end of [FORGET_KEYS, rollBackDataScript(sampleInventory(), "0a")]) {
            restore();
            host().write(KEYS, "own");
            host().write(API_SERVER, "kind: Pod\n");
            host().write(`${DATA}/restored-0a/encryption.yaml`, "own and theirs");
            assertSameStateAfterKills(host(), exchangeDataScript(sampleInventory(), "0a"), {
                check: () => {
                    assert.equal(host().read(KEYS), "own and theirs");
                    assert.ok(!host().exists(API_SERVER), "an API server could begin before the data is ready for it");
                },
            });
            assertSameStateAfterKills(host(), end, { check: () => assert.equal(host().read(KEYS), "own") });
        }
    });

    it("gets no other cluster's data while an API server runs", () => {
        host().write(`${DATA}/restored-0a/encryption.yaml`, "own and theirs");
        host().write(KEYS, "own");
        host().fake("pgrep", 'case "$*" in *kube-apiserver*) echo 7 ;; *) exit 1 ;; esac');
        host().fake("ps", "echo 0::/kubepods.slice/kubepods-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/x");
        assert.match(
            host().run(exchangeDataScript(sampleInventory(), "0a")).stderr,
            /kube-apiserver is running; expected it to be stopped/,
        );
        assert.equal(serves(), "today");
        assert.equal(host().read(KEYS), "own");
    });

    it("keeps no part of the new data, wherever its rollback was interrupted", () => {
        host().write(`${DATA}/restored-0a/member/wal/0.wal`, "then");
        const first =
            'for each in "$@"; do [ ! -d "$each/member/wal" ] || { /bin/rm -r "$each/member/wal"; kill -KILL $PPID; exit; }; done';
        host().fake("rm", `${first}\nexec /bin/rm "$@"`);
        host().run(rollBackDataScript(sampleInventory(), "0a"));
        assert.ok(!host().exists(`${DATA}/restored-0a`) || host().exists(`${DATA}/restored-0a/member/wal`));
    });

    it("has a manifest only while it has data: kubelet may come back at any time", () => {
        const restore = host().save();
        for (const renamed of ["member", "before-0a", "restored-0a/member"]) {
            restore();
            host().fake("mv", `case "$1" in ${renamed}) exit 1 ;; esac; exec /bin/mv "$@"`);
            host().run(exchangeDataScript(sampleInventory(), "0a"));
            assert.ok(host().exists(`${DATA}/member`) || !host().exists(MANIFEST), renamed);
        }
    });

    for (const isSwapped of [true, false])
        it(`may not start after a rollback ${isSwapped ? "after" : "before"} the swap if it had no data`, () => {
            rmSync(host().at(`${DATA}/member`), { recursive: true });
            if (isSwapped) assert.equal(host().run(exchangeDataScript(sampleInventory(), "0a")).code, 0);
            assert.equal(host().run(rollBackDataScript(sampleInventory(), "0a")).code, 0);
            assert.ok(!host().exists(MANIFEST));
            assert.equal(host().read("/etc/kubernetes/quorate/etcd-manifest.yaml"), "kind: Pod\n");
        });

    it("keeps its data while it runs", () => {
        host().fake("pgrep", "echo 7");
        host().fake("ps", "echo 0::/kubepods.slice/kubepods-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/x");
        for (const script of [exchangeDataScript(sampleInventory(), "0a"), rollBackDataScript(sampleInventory(), "0a")])
            host().run(script);
        assert.match(
            host().run(exchangeDataScript(sampleInventory(), "0a")).stderr,
            /etcd is running; expected it to be stopped/,
        );
        assert.equal(serves(), "today");
        assert.equal(host().read(MANIFEST), "kind: Pod\n");
    });

    it("is checked once nothing can start it any more", () => {
        host().fake("pgrep", `[ ! -e ${host().at(MANIFEST)} ] || echo "the kubelet may still start it" >&2; exit 1`);
        assert.doesNotMatch(host().run(exchangeDataScript(sampleInventory(), "0a")).stderr, /may still start it/);
        assert.doesNotMatch(host().run(rollBackDataScript(sampleInventory(), "0a")).stderr, /may still start it/);
    });
});

describe("the host lock of a restore on a control plane", () => {
    const host = bashHost();
    const claim = (text: string, instead = "") => host().run(acquireLockScript(text, instead)).stdout;

    it("stays with the first holder until it is released, or taken over by name", () => {
        assert.equal(claim("one"), "one");
        assert.equal(claim("two"), "one");
        assert.equal(claim("two", "zero"), "one");
        host().run(releaseScript("two", "0a"));
        assert.equal(claim("two", "one"), "two");
        host().run(releaseScript("two", "0a"));
        assert.equal(claim("three"), "three");
    });
});

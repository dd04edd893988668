import assert from "node:assert/strict";
import {
    startNewMemberScript,
    checkDiskSpaceScript,
    setDataAsideScript,
    showReplacementScript,
} from "../../../../steps/members/memberScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";

const DATA = "/var/lib/etcd";
const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
const manifestWith = (...flags: readonly string[]) =>
    ["spec:", "  containers:", "  - command:", ...["etcd", ...flags].map((word) => `    - ${word}`), ""].join("\n");

describe("the host of a member that is being replaced", function () {
    this.timeout(KILL_TIMEOUT_MS);
    const host = bashHost();
    const stage = () => host().run(showReplacementScript(sampleInventory(), "0a")).stdout.split("\n").filter(Boolean);

    beforeEach(() => {
        host().fake("pgrep", "exit 1");
        host().fake("systemctl");
        host().write("/etc/kubernetes/quorate/formed", "");
        host().write(
            MANIFEST,
            manifestWith("--initial-cluster=cp1=https://a", "--initial-cluster-state=new", "--name=cp1"),
        );
        host().write(`${DATA}/member/snap/db`, "damaged");
    });

    it("keeps its data, and starts no member until a new one is expected, wherever it was interrupted @simulation", () => {
        assert.deepEqual(stage(), []);
        assertSameStateAfterKills(host(), setDataAsideScript(sampleInventory(), "0a"), {
            check: () => {
                assert.equal(host().read(`${DATA}/replaced-0a/snap/db`), "damaged");
                assert.ok(!host().exists(`${DATA}/member`) && !host().exists(MANIFEST));
                assert.deepEqual(stage(), ["aside"]);
            },
        });
    });

    it("needs disk space for the new member's data", () => {
        host().write(`${DATA}/member/snap/db`, "x".repeat(100));
        const withFree = (bytes: number) => {
            host().fake("df", `printf 'Avail 1B-blocks\\n${bytes} 1000\\n'`);
            return host().run(checkDiskSpaceScript(0));
        };
        assert.equal(withFree(251).code, 0);
        assert.match(
            withFree(250).stderr,
            /^\/var\/lib\/etcd has .* free; a new member needs .*: free up disk space$/m,
        );
    });

    it("starts the new member with the existing ones, wherever it was interrupted @simulation", () => {
        assert.equal(host().run(setDataAsideScript(sampleInventory(), "0a")).code, 0);
        const members = "cp1=https://a,cp2=https://b";
        assertSameStateAfterKills(host(), startNewMemberScript(sampleInventory(), members), {
            check: () => {
                const flags = [`--initial-cluster=${members}`, "--initial-cluster-state=existing", "--name=cp1"];
                assert.equal(host().read(MANIFEST), manifestWith(...flags));
                assert.deepEqual(stage(), ["aside", "begun"]);
            },
        });
    });

    it("is not changed while etcd runs", () => {
        host().fake("pgrep", "echo 7");
        host().fake("ps", "echo 0::/kubepods.slice/kubepods-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/x");
        assert.match(
            host().run(setDataAsideScript(sampleInventory(), "0a")).stderr,
            /etcd is running; expected it to be stopped/,
        );
        assert.deepEqual([host().exists(MANIFEST), stage()], [true, []]);
    });
});

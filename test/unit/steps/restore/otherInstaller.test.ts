import assert from "node:assert/strict";
import { openRestoreControl } from "../../../../maintenance/adapters/host/restoreControl";
import { inventoryHost } from "../../../../maintenance/adapters/ssh/inventoryHost";
import { distributionOf } from "../../../../maintenance/ports/distributions/distribution";
import { Duration } from "../../../../model/duration";
import { API_FLAG } from "../../../../steps/apiServer/apiServerScripts";
import { startControlPlaneScript } from "../../../../steps/restore/otherClusterScripts";
import { exchangeDataScript, rollBackDataScript } from "../../../../steps/restore/restoreScripts";
import { fakeClock } from "../../../fakes/fakeClock";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { bashRemote } from "../../maintenance/adapters/bashRemote";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";

const DATA = "/var/data/etcd";
const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
const POD = "kind: Pod\nimage: etcd\n";

describe("a restore on another installer's control plane", function () {
    this.timeout(KILL_TIMEOUT_MS);
    const host = bashHost();
    const inventory = kubeadmInventory({ etcdDataDirectory: DATA, apiPort: 8443 });
    const cp1 = inventoryHost(inventory, "cp1");
    const [exchange, giveBack] = [exchangeDataScript(inventory, "0a", cp1), rollBackDataScript(inventory, "0a", cp1)];
    const ports = () =>
        openRestoreControl(bashRemote(host), { inventory, clock: fakeClock(), timeout: Duration.seconds(9) });
    const etc = () => [...host().tree()].filter(([path]) => path.startsWith("/etc"));
    const serves = () => host().read(`${DATA}/member/snap/db`);

    beforeEach(() => {
        host().fake("pgrep", "exit 1");
        host().fake("sync");
        host().write(MANIFEST, POD, 0o640);
        host().write(`${DATA}/member/snap/db`, "today");
        host().write(`${DATA}/restored-0a/member/snap/db`, "then");
    });

    it("swaps the data in its directory, and leaves /etc unchanged", async () => {
        const before = etc();
        await ports().exchangeData("cp1", "0a");
        assert.deepEqual([serves(), (await ports().storedState("cp1")).kept, etc()], ["then", ["0a"], before]);
        await ports().rollBackData("cp1", "0a");
        assert.deepEqual([serves(), etc()], ["today", before]);
    });

    it("adds nothing to /etc, wherever the swap or its rollback is killed @simulation", () => {
        const before = etc();
        const between = () => {
            assert.ok(etc().every(([path]) => before.some(([known]) => known === path)));
            assert.ok(host().exists(`${DATA}/member`) || !host().exists(MANIFEST));
        };
        for (const script of [exchange, giveBack])
            assertSameStateAfterKills(host(), script, { between, check: () => assert.deepEqual(etc(), before) });
        assert.equal(serves(), "today");
    });

    it("hides the API server's manifest from kubelet, but not its flags, until the start or the rollback", async () => {
        const server = "/etc/kubernetes/manifests/kube-apiserver.yaml";
        host().write(server, "    - --etcd-prefix=/prod\n", 0o600);
        for (const program of ["systemctl", "etcdctl"]) host().fake(program);
        host().fake("curl", "printf 200");
        const before = etc();
        for (const release of [startControlPlaneScript(cp1), giveBack]) {
            for (let time = 0; time < 2; time++) await ports().holdServer("cp1");
            assert.equal(host().run("ls /etc/kubernetes/manifests").stdout, "etcd.yaml\n");
            assert.equal(host().run(`${API_FLAG}\napi_flag etcd-prefix`).stdout, "/prod\n");
            assert.equal(host().run(release).code, 0);
            assert.deepEqual(etc(), before);
        }
    });

    it("keeps the parked manifest if the restored copy is truncated", () => {
        host().write("/var/lib/quorate/etcd-manifest.yaml", POD);
        host().write(MANIFEST, "");
        assert.equal(host().run(exchange).code, 0);
        assert.equal(host().read(MANIFEST), POD);
    });

    it("applies no add-on and no inventory, and reports Secrets that cannot be decrypted", async () => {
        const before = etc();
        host().fake("etcdctl");
        host().fake("kubectl", 'case "$*" in *"get secrets"*) echo "unable to transform key" >&2; exit 1 ;; esac');
        assert.equal((await ports().settle("cp1", "0a", 7)).undecryptable, "unable to transform key");
        assert.doesNotMatch(host().read("/calls"), / apply /);
        assert.ok(host().read("/calls").includes(`--server https://${cp1.address}:8443`));
        assert.deepEqual(etc(), before);
    });

    it("is refused, with the manual procedure, where a member is not on a control plane", () => {
        const { restore } = distributionOf(inventory);
        restore.require(kubeadmInventory({ etcdUnit: "etcd" }));
        const members = inventory.etcd.members.map((each) => (each.host === "cp3" ? { ...each, host: "w1" } : each));
        assert.throws(
            () => restore.require({ ...inventory, etcd: { ...inventory.etcd, members } }),
            /etcd on w1 is not on a control plane.*etcdutl snapshot restore/,
        );
    });
});

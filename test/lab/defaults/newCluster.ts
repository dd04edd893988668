import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { findHost, labNetwork } from "../../../lab/topology";
import { ClusterLab, pulumiWords, untilPrinted } from "../clusterLab";
import { preparedCluster, startHosts } from "../preparedCluster";
import { SnapshotStore } from "../snapshotStore";

const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const newHosts = (...names: string[]) => Object.fromEntries(names.map((name) => [name, ""]));

/** A cluster from `quorate init`, in a lab of its own, and the steps of docs/operations/disaster-recovery.md. */
export function newClusterCases(): void {
    const lab = new ClusterLab();
    const store = new SnapshotStore(lab);
    const shell = (...words: string[]) => lab.program(`KUBECONFIG=${lab.kubeconfig}`, ...words);
    async function succeeds(...words: string[]): Promise<string> {
        const { status, stdout, stderr } = await shell(...words);
        assert.equal(status, 0, `${words.join(" ")} exited with ${status}:\n${stderr}${stdout}`);
        return stdout;
    }
    const pulumi = (...words: string[]) => pulumiWords(lab.stack, words);
    const quorate = (...words: string[]) => ["node", "dist/maintenance/cli/main.js", ...words, "--stack", lab.stack];
    // The lab has no SSH agent.
    const overSsh = (...words: string[]) => quorate(...words, "--identity", path.join(lab.state, "keys/id_ed25519"));
    const healthy = () => untilPrinted("quorate status to pass", 180_000, () => shell(...overSsh("status")), /healthy/);
    const prices = () =>
        succeeds("kubectl", "get", "secret/prices", "--namespace=shop", "--output=jsonpath={.metadata.uid} {.data}");

    before(async function () {
        await preparedCluster(this, lab, newHosts(...CONTROL_PLANES, "w1"));
        await store.start();
        let machine;
        lab.configure((cluster) => (machine = cluster));
        const answers = [
            ...["--name=lab", "--load-balancers=control-planes", `--endpoint=${labNetwork.virtualAddress}`],
            `--control-planes=${CONTROL_PLANES.map((name) => findHost(name).address).join()}`,
            `--workers=${findHost("w1").address}`,
            `--snapshot-store=${store.url}`,
        ];
        await succeeds(...quorate("init", "--replace", "--yes", ...answers));
        await store.setSecret();
        // What the lab's machine needs. The snapshots stay as init has written them.
        const { versions, artifacts, kubelet } = machine;
        lab.configure((cluster) => ({ ...cluster, versions, artifacts, kubelet }));
        await succeeds(...pulumi("up", "--yes"));
        await succeeds(...quorate("kubeconfig", "--merge", "--use-context"));
    });
    after(async () => {
        store.stop();
        rmSync(lab.stackFile(lab.stack), { force: true });
        await lab.stop();
    });

    it("is healthy, and has a first snapshot in its store that the key from init decrypts", async () => {
        await healthy();
        assert.match(await succeeds(...overSsh("snapshot", "verify", "--deep")), /offsite: checksum matches/);
    });

    it("gets its objects back after the loss of all control planes, by the guide's steps", async () => {
        await succeeds("kubectl", "create", "namespace", "shop");
        await succeeds("kubectl", "create", "secret", "generic", "prices", "--namespace=shop", "--from-literal=tea=3");
        const before = await prices();
        // In place of waiting for the next full hour.
        await succeeds(...overSsh("snapshot", "create"));
        for (const host of CONTROL_PLANES) {
            const { status, stderr } = await lab.lab("power", host, "off");
            assert.equal(status, 0, `turning ${host} off: ${stderr}`);
        }

        await succeeds(...pulumi("state", "unprotect", "--all", "--yes"));
        await succeeds(`QUORATE_LOST_HOSTS=${CONTROL_PLANES.join()}`, ...pulumi("destroy", "--yes"));
        // They have empty disks, and the addresses and SSH keys that the stack file names.
        await startHosts(lab, newHosts(...CONTROL_PLANES));
        await succeeds(...pulumi("up", "--yes"));
        const list = await succeeds(...overSsh("snapshot", "list"));
        const [, name] = /^ *(\S+) .*\(an earlier cluster\)/m.exec(list) ?? [];
        assert.ok(name, `no snapshot is marked as that of an earlier cluster:\n${list}`);
        await succeeds(...overSsh("restore", name, "--from-cluster", "lab", "--dry-run"));
        await succeeds(...overSsh("restore", name, "--from-cluster", "lab", "--yes"));
        await succeeds(...quorate("kubeconfig", "--merge", "--replace", "--use-context"));

        await healthy();
        assert.equal(await prices(), before, "the Secret shop/prices has another UID or other data");
    });
}

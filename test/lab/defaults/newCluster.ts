import assert from "node:assert/strict";
import { readdirSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { findHost, labNetwork } from "../../../lab/topology";
import { kubectlOk } from "../cluster/pods";
import { ClusterLab } from "../clusterLab";
import { applied, preparedCluster } from "../preparedCluster";

const HOSTS = ["cp1", "cp2", "cp3"];

/** Cases for a cluster from `quorate init`, in a lab of their own. */
export function newClusterCases(): void {
    const lab = new ClusterLab();
    const quorate = (...words: string[]) =>
        lab.program("node", "dist/maintenance/cli/main.js", ...words, "--stack", lab.stack);
    const operate = (...words: string[]) => quorate(...words, "--identity", path.join(lab.state, "keys/id_ed25519"));

    before(async function () {
        await preparedCluster(this, lab, Object.fromEntries(HOSTS.map((name) => [name, ""])));
        let machine;
        lab.configure((cluster) => (machine = cluster));
        const hosts = ["--control-planes", HOSTS.map((name) => findHost(name).address).join()];
        const endpoint = ["--load-balancers", "control-planes", "--endpoint", labNetwork.virtualAddress];
        const { status, stdout, stderr } = await quorate(
            "init",
            "--replace",
            "--name=lab",
            "-y",
            ...hosts,
            ...endpoint,
        );
        assert.equal(status, 0, stderr + stdout);
        // What the lab's machine needs. The snapshots stay as init has written them.
        const { versions, artifacts, kubelet } = machine;
        lab.configure((cluster) => ({ ...cluster, versions, artifacts, kubelet }));
        await applied(lab);
    });
    after(async () => {
        rmSync(lab.stackFile(lab.stack), { force: true });
        await lab.stop();
    });

    it("has a key that only its owner can read, and a first snapshot that this key decrypts", async () => {
        const keys = path.join(lab.state, "data/quorate/keys");
        assert.deepEqual(
            readdirSync(keys)
                .filter((name) => name !== ".gitignore")
                .map((name) => statSync(path.join(keys, name)).mode & 0o777),
            [0o600],
        );
        const { status, stdout } = await operate("snapshot", "verify");
        assert.equal(status, 0, stdout);
    });

    it("gets a deleted namespace back from quorate restore, which needs --yes without a terminal", async () => {
        await kubectlOk(lab, "create", "namespace", "shop");
        await kubectlOk(lab, "--namespace=shop", "create", "configmap", "prices", "--from-literal=tea=3");
        const created = await operate("snapshot", "create", "--output=json");
        assert.equal(created.status, 0, created.stderr);
        const { name } = JSON.parse(created.stdout);
        await kubectlOk(lab, "delete", "namespace", "shop");

        const refused = await operate("restore", name);
        assert.equal(refused.status, 4, refused.stderr);
        assert.match(refused.stderr, /--yes/);
        assert.equal(await kubectlOk(lab, "get", "namespace", "shop", "--ignore-not-found"), "");

        const restored = await operate("restore", name, "--yes");
        assert.equal(restored.status, 0, restored.stderr + restored.stdout);
        const price = ["--namespace=shop", "get", "configmap", "prices", "--output=jsonpath={.data.tea}"];
        assert.equal(await kubectlOk(lab, ...price), "3");
    });
}

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { succeeds } from "../cluster/hardened";
import { runRepair } from "../cluster/heals";
import { healthy } from "../cluster/healthy";
import { replaceHost } from "../cluster/inventory";
import { kubectlOk } from "../cluster/pods";
import { untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { profileCluster } from "../profileCluster";

describe("a cluster with external etcd", function () {
    this.timeout(40 * 60_000);
    const lab = profileCluster("external-etcd");

    async function hasThreeMembers(): Promise<void> {
        await healthy(lab);
        const { status, stdout, stderr } = await lab.quorate("etcd", "members");
        assert.equal(status, 0, stderr + stdout);
        for (const host of ["e1", "e2", "e3"]) assert.match(stdout, new RegExp(`^ *${host}\\b`, "m"));
    }

    describe("when members fail", () => {
        it("ejects a hung member, and unblocks it even if the watchdog has stopped", async () => {
            const connections = (host) => () =>
                lab.login(
                    "root",
                    host,
                    "ss -Htnp state established dst 10.89.0.16:2379 | grep -c kube-apiserver || true",
                );
            await untilPrinted("connections to e2", 60_000, connections("cp1"), /^[1-9]/);
            await lab.on("e2", "systemctl kill --signal=STOP quorate-etcd");
            try {
                for (const host of ["cp1", "cp2"])
                    await untilPrinted(`${host} to eject e2`, 15_000, connections(host), /^0/);
                for (let index = 0; index < 9; index++) await kubectlOk(lab, "create", "configmap", `ejected-${index}`);
                assert.match(
                    (await lab.quorate("status")).stdout,
                    /e2: its etcd member is ejected by the watchdog on cp1/,
                );
                await lab.on("cp1", "systemctl stop quorate-etcd-watchdog");
            } finally {
                await lab.on("e2", "systemctl kill --signal=CONT quorate-etcd");
            }
            await untilPrinted("new connections to e2", 60_000, connections("cp1"), /^[1-9]/);
            assert.match((await lab.quorate("status")).stdout, /cp1: quorate-etcd-watchdog is inactive/);
            assert.match((await lab.quorate("diff")).stdout, /unit quorate-etcd-watchdog.service is inactive/);
            await succeeds(lab.quorate("reconcile", "--no-probe"));
            await lab.on("cp1", "systemctl is-active quorate-etcd-watchdog");
        });

        it("restores a verified snapshot, and undoes the restore", async () => {
            const keyFile = path.join(lab.state, "snapshots.key");
            await ensurePrograms(["age"], new Progress());
            const { identity, recipient } = ageKeys();
            writeFileSync(keyFile, identity, { mode: 0o600 });
            lab.configure((cluster) => ({ ...cluster, snapshots: { recipients: [recipient], allowLocalOnly: true } }));
            await applied(lab);
            const created = await lab.quorate("snapshot", "create");
            assert.equal(created.status, 0, created.stderr);
            const snapshot = created.stdout.trim();
            const verified = await lab.quorate("snapshot", "verify", snapshot, "--key", keyFile, "--deep");
            assert.equal(verified.status, 0, verified.stderr + verified.stdout);
            await kubectlOk(lab, "create", "configmap", "later");
            await runRepair(lab, "restore", snapshot, "--key", keyFile);
            assert.equal(await kubectlOk(lab, "get", "configmap", "later", "--ignore-not-found"), "");
            await hasThreeMembers();
            await runRepair(lab, "restore", "--undo", "--key", keyFile);
            await kubectlOk(lab, "get", "configmap", "later");
        });

        it("replaces a member that has lost its data", async () => {
            const unit = "quorate-etcd";
            await lab.on(
                "e2",
                `systemctl stop ${unit}; rm -rf /var/lib/etcd/member; systemctl start --no-block ${unit}`,
            );
            assert.equal((await lab.quorate("etcd", "members")).status, 4);
            await runRepair(lab, "etcd", "replace", "e2");
            await hasThreeMembers();
        });

        it("recovers from one remaining member, then adds a host that boots again and a new one", async () => {
            await kubectlOk(lab, "create", "configmap", "before-loss");
            for (const host of ["e2", "e3"]) assert.equal((await lab.lab("power", host, "off")).status, 0);
            await runRepair(lab, "recover");
            assert.equal((await lab.lab("power", "e2", "on")).status, 0);
            await runRepair(lab, "etcd", "replace", "e2");
            assert.equal((await lab.lab("reset", "e3", "--new-keys")).status, 0);
            replaceHost(lab, "e3", "e3");
            const { seconds } = await applied(lab);
            console.log(`      pulumi up took ${seconds.toFixed(0)} s`);
            await hasThreeMembers();
            await kubectlOk(lab, "get", "configmap", "before-loss");
        });
    });
});

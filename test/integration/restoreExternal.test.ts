import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../maintenance/base/clock";
import { startApiServers, stopEtcd, swapData } from "../../maintenance/phases/etcd/swapData";
import { Duration } from "../../model/duration";
import { makeDataScript, readDatabaseScript, takeDatabaseScript } from "../../steps/restore/databaseScripts";
import { databaseOf } from "../../steps/restore/restoreFiles";
import { bootstrappedMembers } from "../contract/steps/externalMembers";
import { runPhases, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";

const HOSTS = ["e1", "e2", "e3"];
const PART = 10_000;

describe("a snapshot on external etcd", function () {
    this.timeout(20 * 60_000);
    const members = bootstrappedMembers();
    const key = () => members().etcdctl("e2", "get", "key", "--print-value-only");
    const run = (host: string, script: string, stdin?: string) => {
        const { code, stdout, stderr } = members().host(host).run(script, stdin);
        assert.equal(code, 0, stderr);
        return stdout;
    };

    /** The first etcd host also acts as the control plane that decrypted the snapshot. */
    function restoreDataDirectory(): void {
        const { inventory } = members();
        run("e1", "mkdir -p /var/lib/quorate/; touch /var/lib/quorate/database-0a");
        const database = members().host("e1").at("/var/lib/quorate/database-0a");
        members().etcdctl("e1", "snapshot", "save", database);
        const size = Number(execFileSync("stat", ["-c", "%s", database], { encoding: "utf8" }));
        const hash = execFileSync("bash", ["-c", `head -c -32 ${database} | sha256sum`], { encoding: "utf8" });
        for (const own of inventory.etcd.members) {
            for (let offset = 0; offset < size; offset += PART) {
                const part = run("e1", readDatabaseScript({ ...databaseOf("0a"), offset, bytes: PART }));
                run(own.host, takeDatabaseScript("0a", { offset, size }), part);
            }
            const all = inventory.etcd.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(",");
            const sha256 = hash.split(" ")[0] ?? "";
            const restoreSettings = { own, members: all, token: "restored-0a", bump: 1_000_000_000, sha256 };
            run(own.host, makeDataScript("0a", restoreSettings));
        }
    }

    it("is restored by all members in parallel, and can be rolled back to their previous data", async () => {
        members().etcdctl("e1", "put", "key", "then");
        restoreDataDirectory();
        members().etcdctl("e1", "put", "key", "now");
        const { inventory, remote } = members();
        const options = { inventory, clock: systemClock, timeout: Duration.seconds(60) };
        const control = openRestoreControl(new DetachedHost(remote), options);
        // Started in sequence here; none serves until a majority has started.
        const start = (host: string) => Promise.resolve(void run(host, "systemctl start --no-block quorate-etcd"));
        const cluster = sshCluster(new DetachedHost(remote), inventory, { start });
        const serve = async () => {
            for (const host of HOSTS) await control.start(host, () => undefined);
        };
        const settings = { id: "0a", members: HOSTS, stopping: HOSTS, servers: [] };
        await runPhases([stopEtcd, swapData, startApiServers], cluster, settings);
        await serve();
        assert.equal(key(), "then");
        assert.match(members().etcdctl("e3", "endpoint", "status", "-w", "json"), /"revision":1\d{9}\b/);
        await runPhases([swapData, stopEtcd], cluster, settings, "undo");
        await serve();
        assert.equal(key(), "now");
    });
});

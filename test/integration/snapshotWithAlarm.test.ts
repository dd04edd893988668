import assert from "node:assert/strict";
import { inspectSnapshot } from "../../maintenance/actions/restore/inspectSnapshot";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import type { Remote } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { startApiServers, startEtcd, stopEtcd, swapData } from "../../maintenance/phases/etcd/swapData";
import { Duration } from "../../model/duration";
import { SAVE_PID, stopEtcd } from "../contract/steps/etcdProcess";
import { remoteTo } from "../contract/maintenance/remoteTo";
import { raiseAlarm } from "../contract/steps/raiseAlarm";
import { runPhases, sshCluster } from "../contract/steps/runOnHosts";
import { ageKeys, externalEtcd, snapshotHost } from "../contract/steps/snapshotHost";
import { DetachedHost } from "../fakes/detachedHost";
import { bashHost } from "../unit/steps/bashHost";

const QUOTA_BYTES = 2 ** 20;
const ignore = () => undefined;

describe("a snapshot of an etcd that has an alarm", function () {
    this.timeout(10 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    const ownId = () => member().etcdctl("member", "list").split(",")[0] ?? "";
    const raise = (alarm: "NOSPACE" | "CORRUPT", id = ownId()) => raiseAlarm(host(), member().url, alarm, id);
    // The real script, without its wait for members that are down or refused.
    const create = () => {
        const impatient = `s/^patience=.*/patience=0/; s|^members=.*|members=(${member().url})|`;
        return host().run(`source <(sed '${impatient}' /usr/local/lib/quorate/snapshot) create`);
    };

    for (const [topology, change] of Object.entries({ stacked: ignore, external: externalEtcd }))
        it(`is taken unless the member's own data may be corrupt, with ${topology} etcd`, () => {
            member().install((input) => {
                change(input);
                input.snapshots = { recipients: [ageKeys().recipient] };
            });
            member().etcdctl("put", "/registry/pods/default/a", "{}");
            raise("NOSPACE");
            raise("CORRUPT", "abc");
            const { code, stderr } = create();
            assert.equal(code, 0, stderr);
            // etcd names member 0 when it cannot tell which one differs.
            for (const id of [ownId(), "0"]) {
                member().etcdctl("alarm", "disarm");
                raise("CORRUPT", id);
                assert.match(create().stderr, /has the alarm CORRUPT/);
            }
        });

    describe("once it is restored", () => {
        /** The member as kubelet starts it again, with a quota that the snapshot's old revisions exceed. */
        function fakeKubelet(): void {
            const pki = host().at("/etc/kubernetes/pki/etcd");
            const flags = [
                `--name=cp1 --data-dir=${host().at("/var/lib/etcd")} --quota-backend-bytes=${QUOTA_BYTES}`,
                `--listen-client-urls=${member().url} --advertise-client-urls=${member().url}`,
                `--cert-file=${pki}/healthcheck-client.crt --key-file=${pki}/healthcheck-client.key`,
                "--listen-peer-urls=http://127.0.0.1:0",
            ];
            const pid = host().at("/run/etcd.pid");
            const start = `setsid ${member().tool("etcd")} ${flags.join(" ")} </dev/null &>/dev/null & ${host().moved(SAVE_PID)}`;
            host().fake("systemctl", `[ "$*" != "start kubelet" ] || [ -e ${pid} ] || { ${start}; }`);
            host().fake("curl", "printf 200");
        }
        const stopRestored = () => host().run(stopEtcd("KILL"));

        it("leaves no alarm, and free space for writes", async () => {
            const { identity: identities, recipient } = ageKeys();
            const all = member().install((input) => (input.snapshots = { recipients: [recipient] }));
            const inventory = { ...all, etcd: { ...all.etcd, members: all.etcd.members.slice(0, 1) } };
            for (let count = 0; count < 12; count++) member().etcdctl("put", "/registry/pods/a/b", "x".repeat(100_000));
            raise("NOSPACE");
            raise("CORRUPT", "abc");
            const name = create().stdout.trim();

            const localRemote = remoteTo("cp1", host());
            const moved: Remote["exec"] = (to, command, options) =>
                localRemote.exec(to, command.replaceAll("https://127.0.0.1:2379", member().url), options);
            const remote = new DetachedHost({ ...localRemote, exec: moved });
            const options = { inventory, clock: systemClock, timeout: Duration.seconds(60) };
            const ports = openRestoreControl(remote, options);
            const cluster = { inventory, snapshots: openSnapshots(remote, options) };
            const inspection = await inspectSnapshot(
                cluster,
                ports,
                { name, identities, options: {}, hosts: ["cp1"] },
                ignore,
            );
            await ports.makeData("cp1", { ...inspection, id: "0a", token: "restored", fromOther: false }, ignore);
            fakeKubelet();
            try {
                const stopping = sshCluster(remote, inventory, { stop: () => member().stop() });
                const settings = { id: "0a", members: ["cp1"], stopping: ["cp1"], servers: [] };
                await runPhases([stopEtcd, swapData, startEtcd, startApiServers], stopping, settings);
                member().etcdctl("put", "/registry/pods/a/c", "{}");
                assert.equal(member().etcdctl("alarm", "list"), "");
                assert.equal(member().etcdctl("get", "/registry/pods/a/b", "--print-value-only").length, 100_001);
            } finally {
                stopRestored();
            }
        });
    });
});

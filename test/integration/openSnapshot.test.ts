import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { until } from "../../lab/wait";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import { systemClock } from "../../maintenance/base/clock";
import type { Remote } from "../../maintenance/adapters/ssh/remote";
import type { ClusterConfigInput } from "../../model/clusterConfig";
import { Duration } from "../../model/duration";
import { bashHost } from "../unit/steps/bashHost";
import { ageKeys, externalEtcd, snapshotHost } from "../contract/steps/snapshotHost";
import { remoteTo } from "../contract/maintenance/remoteTo";

const DIRECTORY = "/var/backups/quorate";
/** Kills the calling program, at any depth, as the OOM killer would. */
const KILL_CALLER = `
    for ((pid = $$; pid > 1; pid = $(ps -o ppid= -p $pid))); do ! grep -qzx inspected /proc/$pid/cmdline || caller=$pid; done
    kill -KILL $caller`;

const TOPOLOGIES: Readonly<Record<string, (input: ClusterConfigInput) => void>> = {
    "with a member": () => undefined,
    "with external etcd": externalEtcd,
};

for (const [where, topology] of Object.entries(TOPOLOGIES)) {
    describe(`a snapshot that is test-restored on a control plane ${where}`, function () {
        this.timeout(10 * 60_000);
        const host = bashHost();
        const member = snapshotHost(host);
        let isHeard: boolean;
        let countObjects: () => Promise<Readonly<Record<string, number>>>;
        beforeEach(() => {
            isHeard = true;
            const { identity, recipient } = ageKeys();
            const inventory = member().install((input) => {
                topology(input);
                input.snapshots = { recipients: [recipient] };
            });
            const localRemote = remoteTo("cp1", host());
            const remote: Remote = {
                ...localRemote,
                exec: (to, command, options) =>
                    localRemote.exec(
                        to,
                        isHeard || !command.includes(" inspected ") ? command : `${command} | true`,
                        options,
                    ),
            };
            const snapshots = openSnapshots(remote, { inventory, clock: systemClock, timeout: Duration.seconds(60) });
            member().etcdctl("put", "/registry/pods/default/a", "{}");
            member().create();
            countObjects = async () => {
                const [own] = await snapshots.contents();
                const [snapshot] = own?.snapshots ?? [];
                assert.ok(own && snapshot);
                const how = { identities: identity, deep: true };
                return (await snapshots.open(own.place, snapshot, how, () => undefined)).objects;
            };
        });

        /** The files that remain, except the lock file. */
        const left = () => [
            ...readdirSync(host().at(DIRECTORY)).filter((name) => name.startsWith(".")),
            ...readdirSync(host().at("/run/quorate-snapshot")).filter((name) => name !== "turn"),
        ];
        const members = () =>
            spawnSync("pgrep", ["-f", host().at(`${DIRECTORY}/.staging`)], { encoding: "utf8" }).stdout;

        it("has its objects counted, and leaves nothing", async () => {
            assert.deepEqual(await countObjects(), { pods: 1 });
            assert.deepEqual([left(), members()], [[], ""]);
        });

        it("leaves nothing if the disk is too full for it", async () => {
            host().fake("df", 'echo "Avail 1B-blocks"; echo "100000 1000000"');
            await assert.rejects(countObjects, /15 % of the disk must stay free; free up disk space/);
            assert.deepEqual([left(), members()], [[], ""]);
        });

        it("leaves nothing if the caller disconnects during the verification", async () => {
            isHeard = false;
            await countObjects();
            assert.deepEqual([left(), members()], [[], ""]);
        });

        it("stops being served when its program is killed, and the next verification cleans up", async () => {
            const etcdctl = member().tool("etcdctl");
            host().fake("etcdctl", `[[ $* != *"/registry/ --prefix"* ]] || { ${KILL_CALLER}; }; exec ${etcdctl} "$@"`);
            await assert.rejects(countObjects, /exit status 137|exit status 255/);
            // The kernel signals the member when the program has died, so the member exits a moment after it.
            await until({
                what: "the temporary etcd member to exit",
                deadlineMs: 60_000,
                observe: members,
                satisfied: (pids) => pids === "",
                describe: (pids) => `still running: ${pids}`,
            });
            assert.ok(left().includes(".staging"));
            host().fake("etcdctl", `exec ${etcdctl} "$@"`);
            member().snapshot("look");
            assert.ok(!left().includes(".staging"));
        });
    });
}

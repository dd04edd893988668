import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { openSnapshots } from "../../maintenance/adapters/host/snapshotProgram";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { SNAPSHOT_PROGRAM } from "../../steps/snapshot/snapshotScripts";
import { bashHost } from "../unit/steps/bashHost";
import { killAndWait } from "../contract/steps/killAndWait";
import { ageKeys, snapshotHost } from "../contract/steps/snapshotHost";
import { remoteTo } from "../contract/maintenance/remoteTo";

const STATIC_POD = "0::/kubepods.slice/kubepods-pod0b1c2d3e4f5061728394a5b6c7d8e9f0.slice/x";
const WORKLOAD = "0::/kubepods.slice/kubepods-pod8f14e45f_ceea_467f_ab3c_1c0c5a2b7d11.slice/x";
const NOBODY = 65534;

describe("a deep verification on a control plane where another process is named etcd", function () {
    this.timeout(5 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let other: ChildProcess;
    let count: () => Promise<unknown>;

    beforeEach(() => {
        const { identity, recipient } = ageKeys();
        const inventory = member().install((input) => (input.snapshots = { recipients: [recipient] }));
        member().etcdctl("put", "/registry/pods/default/a", "{}");
        member().create();
        const options = { inventory, clock: systemClock, timeout: Duration.seconds(60) };
        const snapshots = openSnapshots(remoteTo("cp1", host()), options);
        count = async () => {
            const [own] = await snapshots.contents();
            assert.ok(own?.snapshots[0]);
            const how = { identities: identity, deep: true };
            return (await snapshots.open(own.place, own.snapshots[0], how, () => undefined)).objects;
        };
    });
    afterEach(() => killAndWait(other));

    /** The other process is the older one, and is really `sleep`: a verification that runs its binary fails. */
    function runOther(cgroup: string, uid = 0): void {
        other = spawn("/bin/sleep", ["600"], { argv0: "etcd", uid, stdio: "ignore" });
        const own = execFileSync("pgrep", ["-f", `data-dir=${host().at("/var/lib/etcd")}`], { encoding: "utf8" });
        host().fake("pgrep", `echo ${other.pid}; [ "$1" = -o ] || [ ! -e /proc/${own.trim()} ] || echo ${own.trim()}`);
        host().fake("ps", `if [ "$5" = ${other.pid} ]; then echo ${cgroup}; else echo ${STATIC_POD}; fi`);
    }

    it("uses the binary of the host's own member", async () => {
        runOther(WORKLOAD);
        host().fake("ctr", "exit 1");
        assert.deepEqual(await count(), { pods: 1 });
    });

    it("uses the binary in the member's image while the member is down, whatever a user calls a cgroup", async () => {
        runOther(STATIC_POD, NOBODY);
        await member().stop();
        assert.deepEqual(await count(), { pods: 1 });
        assert.deepEqual(readdirSync(host().at("/run/quorate-snapshot")), ["turn"]);
        host().fake("ctr", "exit 1");
        await assert.rejects(count(), /the etcd binary cannot be copied from the image registry\.k8s\.io\/etcd/);
    });

    it("uses the member's binary where the host still has a script that picks the oldest process", async () => {
        runOther(WORKLOAD);
        const file = host().at(SNAPSHOT_PROGRAM);
        const earlier = `server() { printf '/proc/%s/exe' "$(pgrep -o -x etcd)"; }\nmain "$@"\n`;
        writeFileSync(
            file,
            readFileSync(file, "utf8").replace(/main "\$@"\n$/, () => earlier),
        );
        assert.deepEqual(await count(), { pods: 1 });
    });
});

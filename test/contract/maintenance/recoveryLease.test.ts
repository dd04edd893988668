import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import os from "node:os";
import path from "node:path";
import { openRecoveryPorts } from "../../../maintenance/adapters/open/openRecoveryPorts";
import { LockHeldError } from "../../../maintenance/base/errors";
import { machineName } from "../../../maintenance/base/machineName";
import { StopRequest } from "../../../maintenance/base/stopRequest";
import { ClusterLock } from "../../../maintenance/engine/lock/clusterLock";
import { Duration } from "../../../model/duration";
import { fakeIo } from "../../fakes/fakeIo";
import { FakeRemote } from "../../fakes/fakeRemote";
import { type Fault, leaseServer, type LeaseServer } from "../../fakes/leaseServer";
import { sampleInventory } from "../../fakes/sampleCluster";

const WEBHOOK = 'Internal error occurred: failed calling webhook "all.example.org": service "gone" not found';
const DENIED = 'admission webhook "all.example.org" denied the request';
const onWrites =
    (code: number, message: string): Fault =>
    (method) =>
        method === "GET" ? undefined : { code, message };

describe("a recovery command on a cluster whose API server is ready and broken", function () {
    this.timeout(60_000);
    let api: LeaseServer;
    let state: string;
    beforeEach(() => (state = mkdtempSync(path.join(os.tmpdir(), "quorate-test-"))));
    afterEach(() => {
        rmSync(state, { recursive: true });
        return api.close();
    });

    /** Returns what was printed, once the command's work has run. */
    async function recover(kubeconfig = api.kubeconfig, borrows = true): Promise<string> {
        const script = { "/readyz": { stdout: "ok\n200" }, "admin.conf": { stdout: kubeconfig } };
        const tunnels = { connect: () => Promise.resolve(connect(api.port, "127.0.0.1")) };
        const remote = Object.assign(new FakeRemote(script, ["cp2", "cp3"]), tunnels);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: state } });
        const ports = openRecoveryPorts(remote, sampleInventory(), Duration.seconds(10));
        const operation = { command: "quorate recover", ...(!borrows && { isRoutine: true as const }) };
        const holder = { clusterName: "sample", runId: "restore-0a", isNew: true };
        const lock = new ClusterLock({ kind: "hosts", ports, operation }, holder, { io, stop: new StopRequest() });
        assert.equal(await lock.hold(() => Promise.resolve("done")), "done");
        return printed().err;
    }

    const faults: Record<string, [Fault, RegExp]> = {
        "a webhook's Service is gone": [onWrites(500, WEBHOOK), /failed calling webhook/],
        "a webhook denies with 409": [onWrites(409, DENIED), /denied the request/],
        "a webhook denies with 404": [onWrites(404, DENIED), /denied the request/],
        "etcd is corrupt": [onWrites(500, "etcdserver: corrupt cluster"), /corrupt cluster/],
        "kube-system is gone": [() => ({ code: 404, message: 'namespaces "kube-system" not found' }), /not found/],
        "the administrator is forbidden": [() => ({ code: 403, message: "forbidden" }), /403: forbidden/],
        "the administrator is unknown": [() => ({ code: 401, message: "Unauthorized" }), /401: Unauthorized/],
        "it hangs": [() => "hang", /no response within/],
    };
    for (const [what, [fault, cause]] of Object.entries(faults))
        it(`runs with one warning when ${what}`, async () => {
            api = await leaseServer("", fault);
            const warning = await recover();
            assert.match(warning, /^quorate: warning: cannot take the maintenance Lease .*\n$/);
            assert.match(warning, cause);
        });

    it("runs with a warning when admin.conf is damaged", async () => {
        api = await leaseServer("");
        const warning = await recover("users:\n- user: {client-key-data: c2VjcmV0\n  x: [");
        assert.match(warning, /^quorate: warning: .*admin\.conf/);
        assert.doesNotMatch(warning, /c2VjcmV0/);
    });

    it("runs despite a stopped run whose Lease cannot be released", async () => {
        api = await leaseServer(`ann@${machineName()} pid 999999999 run 20261121-220000-9f3a`, onWrites(500, WEBHOOK));
        assert.match(await recover(), /failed calling webhook/);
    });

    it("is refused while a live run holds the Lease", async () => {
        api = await leaseServer(`ann@${machineName()} pid ${process.ppid} run 20261121-220000-9f3a`);
        api.keepRenewing();
        await assert.rejects(recover(), LockHeldError);
    });

    it("differs from routine maintenance, which stops when it cannot read the Lease", async () => {
        api = await leaseServer("", () => ({ code: 403, message: "forbidden" }));
        await assert.rejects(recover(api.kubeconfig, false), /403: forbidden/);
    });

    it("holds and releases the Lease, without a warning, when the API works", async () => {
        api = await leaseServer("");
        assert.equal(await recover(), "");
        assert.match(api.holders.join(), /run restore-0a/);
        assert.equal(api.holders.at(-1), "");
    });
});

import assert from "node:assert/strict";
import { type ChangeReadings, admitChange } from "../../../../../maintenance/actions/leave/admitChange";
import { systemClock } from "../../../../../maintenance/base/clock";
import type { Io } from "../../../../../maintenance/base/io";
import { LockHeldError, RefusedError } from "../../../../../maintenance/base/errors";
import type { RunLease } from "../../../../../maintenance/ports/runStore";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { fakeIo } from "../../../../fakes/fakeIo";
import { leaseHeldBy } from "../../../../fakes/heldLease";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";

const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
/** Above the highest PID that Linux assigns. */
const DEAD = 2 ** 22 + 1;

const RESTORE = { id: "0a", snapshot: "sample-1", holder: "ann@here", since: "2026-11-28T10:00:00.000Z" };

/** A cluster with lb1 and lb2, and the first step of a `pulumi up` on it. */
class ChangedSample {
    readonly hosts = new LeaveCluster();
    readonly clock = this.hosts.clock;
    /** The load balancers that gave up the VIP, each with the lock's holder at that time. */
    readonly retired: string[] = [];
    /** The control planes that hold a restore's host lock. */
    readonly restoring = new Set<string>();
    /** How long the API is down once the VIP has moved. */
    outageMs = 0;
    drains = {};
    readonly recorded = sampleInventory();
    private apiBackAt = 0;
    private isRenewed = false;
    private readonly world = idleWorld(sampleInventory());
    private readonly looks: ChangeReadings = {
        ...this.hosts.looks,
        restores: async ({ name }) => ({ claim: this.restoring.has(name) ? RESTORE : undefined, made: [], kept: [] }),
        reach: async () => ({
            lease: this.lease(),
            recorded: this.recorded,
            drains: { read: async () => this.drains },
            virtualAddress: () => ({
                retire: async (leaving) => {
                    this.retired.push(`${leaving.join()} by ${this.holder.split(" run ")[1]}`);
                    this.apiBackAt = this.clock.monotonic() + this.outageMs;
                },
            }),
        }),
    };

    /** The Lease, which is renewed between any two reads while its holder is alive. */
    private lease(): RunLease {
        const { lease } = simPorts(this.world, random(1), () => undefined);
        const read = () => {
            const found = this.world.lease;
            if (found && this.isRenewed) this.world.lease = { ...found, resourceVersion: `${found.resourceVersion}1` };
            return lease.read();
        };
        const replace: RunLease["replace"] = (record) =>
            this.clock.monotonic() < this.apiBackAt ? Promise.reject(new Error("no response")) : lease.replace(record);
        return { ...lease, read, replace };
    }

    get holder(): string {
        return this.world.lease?.holder ?? "";
    }

    /** Another maintenance run holds the lock, and renews it if its process is alive. */
    maintainedBy(runId: string, pid: number): void {
        this.isRenewed = pid !== DEAD;
        this.world.lease = leaseHeldBy({ pid, runId });
    }

    /**
     * Runs the guard step of `pulumi up`.
     * @param loadBalancers the load balancers in the new configuration
     */
    admit(loadBalancers: string[], io: Partial<Io> = {}): Promise<void> {
        const request = {
            purpose: "change" as const,
            etcdHosts: [],
            cluster: this.hosts.identity,
            controlPlanes: CONTROL_PLANES.map((name) => this.hosts.host(name)),
            loadBalancers,
        };
        const { clock, looks } = this;
        return admitChange(
            request,
            looks,
            { clock, stop: new StopRequest(), progress: this.hosts.progress },
            fakeIo(io).io,
        );
    }
}

describe("the guard step before pulumi up changes load balancers or control planes", () => {
    let cluster: ChangedSample;
    beforeEach(() => (cluster = new ChangedSample()));

    it("refuses while a control plane is drained, unless it is replaced or removed", async () => {
        const drain = { by: "ann@bastion", since: "today", reason: "" };
        const cp2 = Object.assign(
            cluster.recorded.hosts.find(({ name }) => name === "cp2")!,
            cluster.hosts.host("cp2"),
        );
        cluster.drains = { w1: drain, cp4: drain, cp2: drain };
        await assert.rejects(cluster.admit(["lb1", "lb2"]), /drained by ann[^]*quorate undrain cp2/);
        assert.equal(cluster.holder, "");
        cp2.ssh = { ...cp2.ssh, hostKey: "previous" };
        await cluster.admit(["lb1", "lb2"]);
    });

    it("moves the VIP away from a load balancer that is being removed, under the cluster lock", async () => {
        await cluster.admit(["lb1", "lb3"]);
        assert.deepEqual(cluster.retired, ["lb2 by change"]);
        assert.equal(cluster.holder, "");
    });

    it("releases the lock although the API is down for half a minute", async () => {
        const real = { ...systemClock };
        const { now, monotonic, pause } = cluster.clock;
        Object.assign(systemClock, { now, monotonic, pause });
        try {
            cluster.outageMs = 30_000;
            await cluster.admit(["lb1", "lb3"]);
            assert.equal(cluster.holder, "");
        } finally {
            Object.assign(systemClock, real);
        }
    });

    it("keeps the command's signal handlers, so that a second signal warns before a third exits", async () => {
        await cluster.admit(["lb1", "lb3"], { onInterrupt: () => assert.fail("they were replaced") });
    });

    it("changes nothing on load balancers that stay, even if one is added", async () => {
        await cluster.admit(["lb1", "lb2"]);
        await cluster.admit(["lb1", "lb2", "lb3"]);
        assert.deepEqual(cluster.retired, []);
    });

    it("names a maintenance run in progress, and changes nothing", async () => {
        cluster.maintainedBy("20261121-220000-9f3a", process.ppid);
        await assert.rejects(cluster.admit(["lb1"]), (error) => {
            assert.ok(error instanceof LockHeldError);
            assert.match(error.message, /ann@.* run 20261121-220000-9f3a/);
            return true;
        });
        assert.deepEqual(cluster.retired, []);
    });

    it("names a restore while the API is down, because etcd must not be started during it", async () => {
        for (const name of CONTROL_PLANES) cluster.hosts.notServing.add(name);
        cluster.restoring.add("cp2");
        await assert.rejects(cluster.admit(["lb1"]), (error) => {
            assert.ok(error instanceof LockHeldError);
            assert.match(error.message, /by ann@here.* wait until `quorate restore sample-1` has finished/);
            return true;
        });
    });

    it("is not blocked by a stopped run, and returns its lock afterwards", async () => {
        cluster.maintainedBy("20261121-220000-9f3a", DEAD);
        const { holder } = cluster;
        await cluster.admit(["lb1"]);
        assert.deepEqual(cluster.retired, ["lb2 by change"]);
        assert.equal(cluster.holder, holder);
    });

    it("skips a load balancer that is dead or now belongs to another cluster", async () => {
        cluster.hosts.unreachable.add("lb2");
        await cluster.admit(["lb1"]);
        cluster.hosts.unreachable.clear();
        cluster.hosts.otherKey.add("lb2");
        await cluster.admit(["lb1"]);
        cluster.hosts.otherKey.clear();
        cluster.hosts.otherTraces.set("lb2", { mark: { cluster: "other", host: "lb2", founding: "1" } });
        await cluster.admit(["lb1"]);
        assert.deepEqual(cluster.retired, []);
    });

    it("refuses to replace all load balancers at once, unless none of them serves", async () => {
        await assert.rejects(cluster.admit(["lb3", "lb4"]), (error) => {
            assert.ok(error instanceof RefusedError);
            assert.match(error.message, /lb1 and lb2 would keep .*keep one of them in `hosts`/);
            return true;
        });
        assert.equal(cluster.holder, "");
        cluster.hosts.unreachable.add("lb1").add("lb2");
        await cluster.admit(["lb3", "lb4"]);
        assert.deepEqual(cluster.retired, []);
    });

    it("does not wait for a cluster that does not exist yet", async () => {
        for (const name of CONTROL_PLANES) {
            cluster.hosts.installed.delete(name);
            cluster.hosts.notServing.add(name);
        }
        const startedAt = cluster.clock.monotonic();
        await cluster.admit(["lb3", "lb4"]);
        assert.equal(cluster.clock.monotonic(), startedAt);
        assert.deepEqual(cluster.hosts.warnings, []);
    });

    it("does not query a cluster whose bootstrap was interrupted, since its admins have no permissions yet", async () => {
        for (const name of CONTROL_PLANES) cluster.hosts.otherTraces.set(name, { isFormed: false });
        cluster.maintainedBy("20261121-220000-9f3a", process.ppid);
        await cluster.admit(["lb1"]);
        assert.deepEqual(cluster.retired, []);
    });

    it("waits for an API server, which may be booting, and continues if none responds", async () => {
        for (const name of CONTROL_PLANES) cluster.hosts.notServing.add(name);
        await cluster.admit(["lb1"]);
        assert.match(
            cluster.hosts.warnings.join(),
            /timed out after 60s waiting for an API server .*cp1: \/readyz says 500.*no API server can tell whether .*; `pulumi up` continues/,
        );
        assert.deepEqual(cluster.retired, []);
        const { clock } = cluster;
        const pause = clock.pause.bind(clock);
        clock.pause = (milliseconds) => {
            cluster.hosts.notServing.delete("cp2");
            return pause(milliseconds);
        };
        await cluster.admit(["lb1"]);
        assert.deepEqual(cluster.retired, ["lb2 by change"]);
    });
});

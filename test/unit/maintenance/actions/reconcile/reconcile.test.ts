import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { reconcileJob } from "../../../../../maintenance/actions/reconcile/reconcile";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { run } from "../../../../../maintenance/engine/run";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";

describe("quorate reconcile", () => {
    let state;
    beforeEach(() => (state = mkdtempSync(path.join(os.tmpdir(), "quorate-reconcile-"))));
    afterEach(() => rmSync(state, { recursive: true }));

    function setUp(...hosts) {
        const inventory = sampleInventory();
        const world = idleWorld(inventory);
        const ports = simPorts(world, random(1), () => undefined);
        const drifted = new Set(hosts);
        const repaired: string[] = [];
        const edit = { kind: "file", name: "/etc/a.conf", summary: "was edited", changes: [], step: "prepare" };
        const drift = {
            compare: async (host) => ({ drift: drifted.has(host) ? [{ host, ...edit }] : [], unknown: [] }),
            async repair(host) {
                repaired.push(host);
                drifted.delete(host);
                world.hosts.get(host).readyAt = 0;
                return [`/edits/${host}.conf`];
            },
        };
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: state } });
        const never = () => Promise.reject(new Error("not observed"));
        const sources = { balancers: never, addressOwner: never, etcdLeader: never, nodeStates: never };
        const marked = new Set<string>();
        const restore = {
            storedState: async (host) => ({ isDrained: marked.has(host) }),
            markDrained: async (host, isDrained) => (isDrained ? marked.add(host) : marked.delete(host)),
        };
        const recovery = { drift, restore, balancers: ports.balancers, clock: ports.clock };
        const cluster = { inventory, ports: () => ports, recovery, laneSources: () => sources };
        const reconcile = (...host) => run(reconcileJob(cluster, io, { host }), { io, stop: new StopRequest() });
        const breakHost = (host) => (world.hosts.get(host).readyAt = Infinity);
        return { reconcile, repaired, drift, breakHost, world, printed, edit, marked, ports };
    }

    it("repairs hosts that are out of service first, and control planes last", async () => {
        const { reconcile, repaired, breakHost } = setUp("cp1", "w1", "w2", "w3");
        breakHost("w2");
        breakHost("w3");
        assert.equal(await reconcile(), 0);
        assert.deepEqual(repaired, ["w2", "w3", "w1", "cp1"]);
    });

    it("changes no serving host while a host without drift is out of service", async () => {
        const { reconcile, repaired, breakHost } = setUp("cp1");
        breakHost("cp2");
        assert.equal(await reconcile(), 4);
        assert.deepEqual(repaired, []);
    });

    it("repairs the other hosts while one worker is off and another is not Ready", async () => {
        const { reconcile, repaired, breakHost, world } = setUp("cp1", "w3");
        breakHost("w2");
        world.hosts.get("w3").upAt = Infinity;
        assert.equal(await reconcile(), 0);
        assert.deepEqual(repaired, ["cp1"]);
    });

    /** cp2 has lost the label that its ingress controller needs, and cp1 applies the labels. */
    function withoutLabel(...hosts) {
        const all = setUp("cp1", ...hosts);
        const { compare, repair } = all.drift;
        const label = { kind: "object", name: "Node cp2", step: "nodes" };
        all.world.hosts.get("cp2").ingressReadyAt = Infinity;
        all.drift.compare = async (host) => ({
            drift: (await compare(host)).drift.map((each) => ({ ...each, ...(host === "cp1" && label) })),
            unknown: [],
        });
        all.drift.repair = async (host) => {
            await repair(host);
            if (host === "cp1") all.world.hosts.get("cp2").ingressReadyAt = 0;
            return [];
        };
        return { ...all, keepIngressDown: () => (all.drift.repair = repair) };
    }

    for (const others of [[], ["cp2"]]) {
        it(`restores the labels of a node whose ingress is down, ${others.length ? "with" : "without"} drift on its host`, async () => {
            const { reconcile, repaired } = withoutLabel(...others);
            assert.equal(await reconcile(), 0);
            assert.deepEqual(repaired, [...others, "cp1"]);
        });
    }

    it("excuses only the ingress of that node, and only until its labels are restored", async () => {
        const [down, unrepaired] = [withoutLabel(), withoutLabel()];
        down.breakHost("cp2");
        assert.equal(await down.reconcile(), 4);
        unrepaired.keepIngressDown();
        await assert.rejects(unrepaired.reconcile(), /ingress-http\/cp2 is down/);
    });

    it("names the copy of each edit that it reverts", async () => {
        const { reconcile, printed } = setUp("w1");
        await reconcile();
        assert.match(printed().out + printed().err, /w1: .*a reverted edit is saved as \/edits\/w1.conf/);
    });

    it("repairs only the named hosts, and refuses a name that is unknown or unreachable", async () => {
        const { reconcile, repaired, drift, world } = setUp("cp1", "w1", "w2");
        assert.equal(await reconcile("w2"), 0);
        assert.throws(() => reconcile("w9"), /w9.*is no host/s);
        world.hosts.get("w3").upAt = Infinity;
        drift.compare = async (host) => ({ drift: [], unknown: [`${host}: no SSH`] });
        await assert.rejects(reconcile("w3"), /w3: no SSH/);
        assert.deepEqual(repaired, ["w2"]);
    });

    for (const step of ["addons", "nodes"])
        it(`leaves the step ${step} to a run without hosts, although the named host applies it`, async () => {
            const { reconcile, repaired, edit } = setUp("cp1");
            edit.step = step;
            assert.deepEqual([await reconcile("cp1"), repaired], [0, []]);
            assert.deepEqual([await reconcile(), repaired], [0, ["cp1"]]);
        });

    it("reverts no edit that was made after the plan", async () => {
        const { reconcile, repaired, drift, edit, printed } = setUp("w1", "w2");
        const { repair } = drift;
        drift.repair = (host) => ((edit.name = "/etc/b.conf"), repair(host));
        assert.deepEqual([await reconcile(), repaired], [4, ["w1"]]);
        assert.match(printed().out + printed().err, /b.conf was edited, which the plan does not show/);
    });

    describe("of a control plane's manifests", () => {
        function withManifest(name = "kube-apiserver.yaml", kind = "manifest") {
            const all = setUp("cp2");
            Object.assign(all.edit, { kind, name: `/etc/kubernetes/manifests/${name}`, step: "found" });
            const withdrawn: string[] = [];
            const { repair } = all.drift;
            all.drift.repair = (host) => (withdrawn.push(...all.world.apiDrained), repair(host));
            return { ...all, withdrawn, left: () => [...all.world.apiDrained, ...all.marked] };
        }

        for (const [name, kind, expected] of [
            ["kube-apiserver.yaml", "manifest", ["cp2"]],
            ["cluster.yaml", "file", ["cp2"]],
            ["kube-scheduler.yaml", "manifest", []],
        ] as const)
            it(`${expected.length ? "takes the API server out of" : "leaves the API server in"} rotation for ${name}`, async () => {
                const { reconcile, withdrawn, left } = withManifest(name, kind);
                assert.deepEqual([await reconcile(), withdrawn, left()], [0, expected, []]);
            });

        it("does not withdraw an API server that is down", async () => {
            const { reconcile, withdrawn, breakHost } = withManifest();
            breakHost("cp2");
            assert.deepEqual([await reconcile(), withdrawn], [0, []]);
        });

        it("returns the API server to rotation after a failure", async () => {
            const { reconcile, drift, world, left } = withManifest();
            drift.repair = () => Promise.reject(new Error(`rolled back on ${[...world.apiDrained]}`));
            await assert.rejects(reconcile(), /rolled back on cp2/);
            assert.deepEqual(left(), []);
        });

        it("returns an API server that a killed run has withdrawn, but not one that the operator has", async () => {
            const { reconcile, ports, world, marked } = withManifest();
            const next = setUp();
            // The next run finds what a kill at this point would leave.
            ports.balancers.endApiConnections = async () => {
                marked.forEach((host) => next.marked.add(host));
                [...world.apiDrained, "cp3"].forEach((host) => next.world.apiDrained.add(host));
                return 0;
            };
            await reconcile();
            assert.ok(next.world.apiDrained.has("cp2"));
            assert.equal(await next.reconcile(), 0);
            assert.deepEqual([[...next.world.apiDrained], [...next.marked]], [["cp3"], []]);
        });
    });

    it("stops at a host whose drift is still there after its repair", async () => {
        const { reconcile, repaired, drift } = setUp("w1", "w2");
        drift.repair = async (host) => (repaired.push(host), []);
        await assert.rejects(reconcile(), /a\.conf was edited, also after the repair/);
        assert.deepEqual(repaired, ["w1"]);
    });
});

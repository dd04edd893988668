import assert from "node:assert/strict";
import { DRILLS, scenarioOf } from "../../../../../maintenance/actions/drill/drills";
import { lifetimeOf } from "../../../../../maintenance/actions/drill/plan";
import { faultOn } from "../../../../../maintenance/actions/drill/targets";
import { readClusterText } from "../../../../../maintenance/adapters/readClusterFile";
import { distributionOf } from "../../../../../maintenance/ports/distributions/distribution";
import { Duration } from "../../../../../model/duration";
import { CLUSTER_FILE } from "../../../../fakes/existingCluster";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { runOn } from "../../../../fakes/ownMachine";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";
import { shapedWorld } from "../../engine/simulation/shapedWorld";
import { simDrill } from "./simDrill";
import { podObject } from "../../../../fakes/podObjects";
import { changeObjects } from "../../../../fakes/memoryReads";

describe("quorate drill", () => {
    it("refuses a stack that has not opted in, and an unknown name", async () => {
        await assert.rejects(simDrill(sampleInventory()).drill([]), /allowDrills: true/);
        await assert.rejects(simDrill().drill(["api-server-kiled"]), /api-server-kiled.*--list/);
    });

    it("refuses while a killed run's fault is still active", async () => {
        const { drill, faults, ports } = simDrill();
        ports.nodes.list = async () => [];
        faults.isActive = async (host) => (host === "w1" ? Promise.reject(new Error("unreachable")) : host === "cp2");
        await assert.rejects(drill([]), /cp2 still has the fault/);
    });

    it("refuses if a healthy host could not be checked for an active fault", async () => {
        const { drill, faults, calls } = simDrill();
        faults.isActive = async (host) => (host === "cp2" ? Promise.reject(new Error("connection lost")) : false);
        await assert.rejects(drill(["memory-pressure"]), /cp2 may have the fault of an earlier drill: connection lost/);
        assert.deepEqual(calls, []);
    });

    it("requires --yes when it cannot prompt", async () => {
        const { drill, calls } = simDrill();
        await assert.rejects(drill([], { yes: false }), /needs confirmation.* with --yes/);
        assert.deepEqual(calls, []);
    });

    it("neither resets nor isolates the machine that runs quorate", async function () {
        const { drill, ports, calls } = simDrill();
        runOn(this, ports, (await ports.etcd.view()).leader);
        for (const name of ["etcd-leader-reset", "etcd-leader-isolated"])
            await assert.rejects(drill([name]), /quorate runs on it/);
        assert.deepEqual(calls, []);
    });

    it("injects nothing in a dry run", async () => {
        const { drill, calls, printed } = simDrill();
        assert.equal(await drill([], { dryRun: true, yes: false }), 0);
        assert.deepEqual(calls, []);
        for (const { name } of DRILLS)
            assert.equal(printed().out.includes(`  ${name}: on `), name !== "api-overloaded");
    });

    it("clears each fault before the next, and picks the same hosts with the same seed", async () => {
        const hosts = async (seed) => {
            const { drill, calls } = simDrill();
            assert.equal(await drill(["memory-pressure"], { seed, repeat: 6 }), 0);
            assert.match(calls.join(","), /^(memory (cp\d),clear \2,?){6}$/);
            return calls.join();
        };
        assert.equal(await hosts(1), await hosts(1));
        assert.notEqual(await hosts(1), await hosts(50));
    });

    it("refuses a fault that would lose quorum, unless that is the drill's purpose", async () => {
        const { drill, calls } = simDrill({ ...sampleInventory({ isAlone: true }), allowDrills: true });
        await assert.rejects(drill(["etcd-leader-killed"]), /etcd-leader-killed: /);
        assert.deepEqual(calls, []);
        assert.equal(await drill(["control-planes-restarted"]), 0);
        assert.deepEqual(calls, ["kill cp1", "clear cp1"]);
    });

    it("injects no further fault after a signal, and clears the current one", async () => {
        const { drill, calls, faults, stop } = simDrill();
        const { inject } = faults;
        faults.inject = (host, fault) => (stop.request("a signal"), inject(host, fault));
        assert.equal(await drill(["memory-pressure", "cpu-pressure"]), 130);
        assert.match(calls.join(","), /^memory (cp\d),clear \1$/);
    });

    it("clears a fault whose injection lost its reply, and releases the lock", async () => {
        const { drill, calls, faults, ports } = simDrill();
        faults.inject = () => Promise.reject(new Error("connection lost"));
        assert.equal(await drill(["memory-pressure", "cpu-pressure"]), 1);
        assert.match(calls.join(","), /^clear cp\d$/);
        assert.equal((await ports.lease.read())?.holder, "");
    });

    it("waits for the pods that the fault made unready, but not for those that were unready before", async () => {
        const { drill, calls, ports } = simDrill();
        const broken = (node) => podObject({ name: "broken", owner: "DaemonSet/broken", node, serves: false });
        changeObjects(ports.reads, "v1/pods", (pods, { node }) =>
            calls.length === 0 ? [...pods, broken(node)] : pods,
        );
        ports.nodes.unreadyLocalPods = async (_node, _before, excused) =>
            excused?.includes("shop/DaemonSet/broken") ? [] : ["shop/broken"];
        assert.equal(await drill(["memory-pressure"]), 0);
        ports.nodes.unreadyLocalPods = async () => (calls.length > 2 ? ["shop/broken"] : []);
        assert.equal(await drill(["memory-pressure"]), 1);
    });

    it("injects nothing while a health check fails", async () => {
        const { drill, calls, ports } = simDrill();
        ports.health.results = async () => [
            { check: { name: "longhorn" }, object: "Volume a", failure: "is degraded" },
        ];
        await assert.rejects(drill(["memory-pressure"]), /health check longhorn: Volume a is degraded/);
        assert.deepEqual(calls, []);
    });

    it("kills the leading scheduler whatever its hostname, and none if two control planes have that hostname", async () => {
        const killed = async (leader, hostnameOf = (name) => `vm-${name}`) => {
            const { drill, calls, ports } = simDrill();
            ports.hosts.services = async (name) => ({ hostnames: [hostnameOf(name)] });
            ports.leaders.leases = async () => {
                const holder = calls.length === 0 ? `${hostnameOf(leader)}_77` : "vm-cp1_78";
                return [{ name: "kube-scheduler", holder, renewedAt: ports.clock.now(), durationSeconds: 15 }];
            };
            await drill(["scheduler-leader-killed"]);
            return calls[0];
        };
        assert.deepEqual([await killed("cp2"), await killed("cp3")], ["crash cp2", "crash cp3"]);
        const cloned = killed("cp2", () => "cp1");
        await assert.rejects(cloned, /it needs the leading kube-scheduler/);
    });

    it("needs a worker that is off to be out of service", async () => {
        const drillWith = (outOfService) => {
            const { drill, ports } = simDrill({ ...sampleInventory(), allowDrills: true, outOfService });
            const { bootId } = ports.hosts;
            ports.hosts.bootId = (name) => (name === "w3" ? Promise.reject(new Error("no route")) : bootId(name));
            return drill(["memory-pressure"]);
        };
        await assert.rejects(drillWith([]), /pass --out-of-service w3/);
        assert.equal(await drillWith(["w3"]), 0);
    });

    it("waits until a leader renews its Lease after the fault, unless none did before", async () => {
        const exitCode = (isRenewed) => {
            const { drill, calls, ports } = simDrill();
            let renewedAt = new Date(ports.clock.now().getTime() - 3_600_000);
            ports.leaders.leases = async () => {
                // The control plane's clock is ahead.
                if (isRenewed(calls)) renewedAt = new Date(ports.clock.now().getTime() + 20_000);
                return [{ name: "kube-scheduler", holder: "vm-cp1_77", renewedAt, durationSeconds: 15 }];
            };
            return drill(["control-planes-restarted"]);
        };
        assert.equal(await exitCode(() => true), 0);
        assert.equal(await exitCode(() => false), 0);
        assert.equal(await exitCode((calls) => calls.length === 0), 1);
    });

    it("lets a lasting fault outlive its limits, so that its end hides no failure", () => {
        for (const drill of DRILLS.filter(({ fault }) => !["kill", "reset"].includes(fault.kind))) {
            const { wholeSeconds } = lifetimeOf(drill, scenarioOf([drill]), sampleDisruptionFacts());
            assert.ok(wholeSeconds > Math.max(drill.limits.api, drill.limits.ingress), drill.name);
        }
    });

    it("signals an external etcd member's unit", () => {
        const fault = faultOn("e1", { kind: "hang", servers: ["etcd"] }, inventoryWithExternalEtcd());
        assert.deepEqual(fault, { kind: "hang", servers: [], units: ["quorate-etcd"] });
    });

    it("gives quorate's own hosts each fault as it is listed, with etcd's default directory and port", () => {
        for (const { fault, target } of DRILLS.filter(({ isOptIn }) => !isOptIn)) {
            const more = { disk: { directory: "/var/lib/etcd" }, partition: { port: 2380 } }[fault.kind];
            const host = target === "vip-owner" ? "lb1" : "cp1";
            assert.deepEqual(faultOn(host, fault, sampleInventory()), { ...fault, ...more });
        }
    });

    it("passes api-server-hung once the load balancers have marked the server down", async () => {
        const { drill, results, sources, injected } = simDrill();
        sources.balancers = async () => [{ servers: [{ purpose: "api", host: [...injected.keys()][0], up: false }] }];
        assert.equal(await drill(["api-server-hung"]), 0);
        const [{ verdict, figures, ...rest }] = results();
        assert.deepEqual([verdict, figures.detectSeconds], ["passed", 0]);
        assert.deepEqual(Object.keys(rest).sort(), ["hosts", "name", "reasons", "round", "title"]);
        assert.deepEqual(
            [...injected.values()].map(({ fault, seconds }) => [fault, seconds]),
            [[{ kind: "hang", servers: ["kube-apiserver"] }, 30]],
        );
    });
});

describe("quorate drill on an existing cluster", () => {
    /** @param balancer the units of both load balancers */
    function existing(layout = {}, balancer = { haproxyUnit: "hapee-lb", keepalivedUnit: "vrrp" }) {
        const inventory = kubeadmInventory(layout);
        const loadBalancers = inventory.loadBalancers.map((each) => ({ ...each, kind: "hand-written", ...balancer }));
        const members = inventory.etcd.members.map((each) => ({ ...each, peerUrl: "https://192.0.2.1:12380" }));
        return simDrill({ ...inventory, loadBalancers, etcd: { ...inventory.etcd, members }, allowDrills: true });
    }

    it("needs allowDrills in the cluster file", async () => {
        const read = (more) => readClusterText(CLUSTER_FILE + more, "test").inventory;
        assert.equal(distributionOf(read("")).limitOf("drill"), undefined);
        for (const more of ["", "allowDrills: false\n"])
            await assert.rejects(simDrill(read(more)).drill([]), /set `allowDrills: true` in the cluster file/);
        assert.equal(read("allowDrills: true\n").allowDrills, true);
    });

    it("takes units, directories and ports from the host's layout", async () => {
        const layout = { etcdUnit: "etcd", runtimeUnit: "crio", etcdDataDirectory: "/data/etcd" };
        const others = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        for (const [name, expected] of Object.entries({
            "etcd-leader-hung": { servers: [], units: ["etcd"] },
            "control-planes-restarted": { servers: others, units: ["etcd"] },
            "containerd-hung": { units: ["crio"] },
            "haproxy-hung": { units: ["hapee-lb"] },
            "keepalived-killed": { units: ["vrrp"], vip: sampleInventory().endpoint.address },
            "etcd-member-partitioned": { port: 12380 },
            "disk-full": { directory: "/data/etcd", fillsSharedDisk: true },
        })) {
            const { drill, injected } = existing(layout);
            assert.equal(await drill([name]), 0, name);
            const [{ fault }] = injected.values();
            assert.deepEqual(fault, { kind: fault.kind, ...expected }, name);
        }
    });

    it("refuses a program in a container, a host that would not boot, and a cluster with kured", async () => {
        const { drill, ports, calls } = existing({}, {});
        await assert.rejects(drill(["haproxy-killed"]), /lb1: no systemd unit runs haproxy there/);
        ports.hosts.rebootObstacles = async () => ({ problems: ["kubelet is disabled"], warnings: [] });
        await assert.rejects(drill(["worker-reset"]), /w\d: kubelet is disabled/);
        ports.nodes.rebooters = async () => [{ kind: "kured", namespace: "kube-system", name: "kured" }];
        await assert.rejects(drill(["cpu-pressure"]), /kured/);
        assert.deepEqual(calls, []);
    });

    it("refuses to take down a load balancer whose setup no other has", async () => {
        const inventory = { ...kubeadmInventory(), allowDrills: true };
        const [lb1, lb2] = inventory.loadBalancers;
        const apiOnly = (balancer) => ({
            ...balancer,
            backends: lb1.backends.filter(({ purpose }) => purpose === "api"),
        });
        const { drill, calls } = simDrill({ ...inventory, loadBalancers: [lb1, apiOnly(lb2)] });
        await assert.rejects(drill(["load-balancer-reset"]), /lb1: no other load balancer has all its backends/);
        assert.deepEqual(calls, []);
        assert.equal(await simDrill({ ...inventory, loadBalancers: [apiOnly(lb1), lb2] }).drill(["haproxy-hung"]), 0);
    });

    describe("with load balancers that differ", () => {
        /** The VIP's owner runs on the etcd leader's host. @param change of the other load balancer */
        function differing(change) {
            const { inventory } = existing().world;
            const [first, second] = inventory.loadBalancers;
            const loadBalancers = [
                { ...first, host: "cp1" },
                { ...second, ...change(second) },
            ];
            const hosts = inventory.hosts.filter(({ name }) => name !== "lb1");
            const sim = simDrill({ ...inventory, hosts, loadBalancers });
            sim.world.handWritten = { hasSocket: false, stoppedAt: new Map() };
            return sim;
        }
        const OUTAGE = /cp1: no other load balancer has all its backends/;

        it("injects a fault that leaves the only one of its kind running", async () => {
            const { drill, calls } = differing(({ backends }) => ({ backends: backends.slice(0, 1) }));
            for (const name of ["etcd-leader-isolated", "etcd-leader-reset", "haproxy-hung"])
                await assert.rejects(drill([name]), OUTAGE, name);
            assert.equal(await drill(["etcd-leader-hung"]), 0);
            assert.deepEqual(calls, ["hang cp1", "clear cp1"]);
        });

        it("compares their ports, and not the names of their backends and units", async () => {
            const renamed = (shift) => (own) => ({
                haproxyUnit: "other-haproxy",
                keepalivedUnit: "other-keepalived",
                backends: own.backends.map((each) => ({ ...each, name: `old-${each.name}` })),
                frontends: own.frontends.map((each) => ({
                    ...each,
                    backend: `old-${each.backend}`,
                    port: each.port + shift,
                })),
            });
            assert.equal(await differing(renamed(0)).drill(["haproxy-hung"]), 0);
            await assert.rejects(differing(renamed(1)).drill(["haproxy-hung"]), OUTAGE);
            await assert.rejects(differing(() => ({ keepalivedUnit: undefined })).drill(["haproxy-hung"]), OUTAGE);
        });
    });

    it("finds a Lease's holder by its hostname, and kills no follower instead", async () => {
        const { drill, calls, ports } = existing();
        const setLeaseHolder = (holder) => (ports.leaders.leases = async () => [{ name: "kube-scheduler", holder }]);
        setLeaseHolder("machine-7_77");
        await assert.rejects(drill(["scheduler-leader-killed"]), /it needs the leading kube-scheduler/);
        setLeaseHolder("vm-cp3_77");
        assert.equal(await drill(["scheduler-leader-killed"]), 0);
        assert.deepEqual(calls, ["crash cp3", "clear cp3"]);
    });

    it("expects no reaction of an HAProxy that it cannot query", async () => {
        const { drill, results, world } = existing();
        world.handWritten = { hasSocket: false, stoppedAt: new Map() };
        await drill(["api-server-hung"]);
        assert.equal(results()[0].verdict, "passed");
    });

    it("is inconclusive if the fault has stopped early, which the outage alone does not show", async () => {
        const { drill, results, world, faults } = existing();
        world.handWritten = { hasSocket: false, stoppedAt: new Map() };
        faults.clear = async () => "stopped";
        await drill(["api-server-hung"]);
        assert.equal(results()[0].verdict, "inconclusive");
        assert.match(results()[0].reasons[0], /^the fault on cp\d stopped early; read `journalctl -u quorate-drill`/);
    });

    it("names the gap that has kept a hung API server in rotation", async () => {
        const { drill, results, ports } = existing();
        const gaps = ["shutdown-delay", "readyz-check"].map((id) => ({ id, affects: ["cp1", "cp2", "cp3"] }));
        ports.balancers.gaps = async () => gaps;
        await drill(["api-server-hung"]);
        assert.deepEqual(results()[0].gaps, [gaps[1]]);
        assert.deepEqual(results()[0].reasons, [
            "expected that the load balancers marked the API server down within 5 s",
            "the likely cause is the availability gap readyz-check",
        ]);
    });
});

describe("a killed etcd leader that restarts before the election", () => {
    for (const [term, verdict] of [
        [3, "passed"],
        [2, "failed"],
    ])
        it(`has ${verdict} the drill if it leads in term ${term}, after term 2`, async () => {
            const { drill, results, calls, sources } = simDrill();
            sources.etcdLeader = async () => "cp1";
            sources.etcdTerm = async () => (calls.includes("kill cp1") ? term : 2);
            await drill(["etcd-leader-killed"]);
            assert.equal(results()[0].verdict, verdict);
        });
});

describe("an etcd election before a drill's fault", () => {
    /** Elects this leader in term 3, while the drill's gate reads the pods of its target. */
    function electing(leader) {
        const sim = simDrill();
        const { ports, sources } = sim;
        const { view } = ports.etcd;
        let now = { leader: "cp1", term: 2 };
        changeObjects(ports.reads, "v1/pods", (pods, { node }) => {
            if (node === "cp1") now = { leader, term: 3 };
            return pods;
        });
        ports.etcd.view = async () => ({ ...(await view()), leader: now.leader });
        sources.etcdLeader = async () => now.leader;
        sources.etcdTerm = async () => now.term;
        return sim;
    }

    for (const leader of ["cp1", "cp2"])
        it(`does not count as the reaction to that fault if ${leader} has won it`, async () => {
            const { drill, results, calls } = electing(leader);
            await drill(["etcd-leader-hung"]);
            assert.deepEqual(calls, [`hang ${leader}`, `clear ${leader}`]);
            assert.match(results()[0].reasons.join(), /^expected that etcd elected a leader/);
        });

    it("is not looked for by a drill that expects none", async () => {
        const { drill, sources } = simDrill();
        sources.etcdTerm = () => assert.fail("the term was read");
        assert.equal(await drill(["etcd-follower-hung"]), 0);
    });
});

describe("two faults in one drill", () => {
    const drillOnShape = (shape) => simDrill({ ...shapedWorld(shape).inventory, allowDrills: true });

    it("are both injected before either is cleared, and both reactions count", async () => {
        const { drill, results, calls, sources } = simDrill();
        sources.etcdLeader = async () => "cp2";
        assert.equal(await drill(["etcd-leader-hung+load-balancer-reset"]), 0);
        assert.deepEqual(calls, ["hang cp1", "reset lb1", "clear cp1", "clear lb1"]);
        assert.match(results()[0].reasons.join(), /^expected that another load balancer took the VIP/);
        assert.equal(results()[0].figures.detectSeconds, null);
        sources.addressOwner = async () => "lb2";
        await drill(["etcd-leader-hung+load-balancer-reset"]);
        assert.deepEqual([results()[0].verdict, results()[0].hosts], ["passed", ["cp1", "lb1"]]);
    });

    it("are refused if the cluster tolerates each target, but not both", async () => {
        const { drill, calls } = simDrill();
        await assert.rejects(drill(["etcd-leader-hung+control-plane-reset"]), /1 of 3 voters are healthy/);
        await assert.rejects(drill(["etcd-leader-hung+cpu-pressure"]), /on different hosts/);
        await assert.rejects(
            drillOnShape("lb1 lb2 cp1* cp2* cp3* w1+ w2+").drill(["worker-reset+worker-reset"]),
            /no other/,
        );
        assert.deepEqual(calls, []);
    });

    it("are both cleared if one cannot be injected", async () => {
        const { drill, calls, faults } = simDrill();
        const { inject } = faults;
        faults.inject = (host, fault) => (host === "lb1" ? Promise.reject(new Error("lost")) : inject(host, fault));
        assert.equal(await drill(["etcd-leader-hung+haproxy-hung"]), 1);
        assert.deepEqual(calls, ["hang cp1", "clear cp1", "clear lb1"]);
    });

    it("outlast the slower reaction", async () => {
        const { drill, injected } = simDrill();
        await drill(["etcd-leader-hung+worker-isolated"]);
        assert.deepEqual(
            [...injected.values()].map(({ seconds }) => seconds),
            [80, 65],
        );
    });

    it("need two valid names", async () => {
        for (const [name, problem] of [
            ["cpu-pressure+", /is not a drill/],
            ["cpu-pressure+worker-reset+haproxy-hung", /at most two/],
            ["api-overloaded+api-overloaded", /name it once/],
        ])
            await assert.rejects(simDrill().drill([name]), problem);
    });

    it("may include the overload, which takes no host out, and stops at a signal", async () => {
        const { drill, results, calls, faults, stop } = simDrill();
        assert.equal(await drill(["api-overloaded+etcd-follower-killed"]), 0);
        assert.match(calls.join(), /^overload,kill (cp\d),stop overload,clear \1$/);
        assert.deepEqual(results()[0].overload, { sent: 9, served: 7 });
        const { overload } = faults;
        faults.overload = () => (stop.request("a signal"), overload());
        assert.equal(await drill(["api-overloaded"]), 130);
        assert.deepEqual(calls.slice(4), ["overload", "stop overload"]);
    });

    it("are inconclusive if the API has served none of the overload", async () => {
        const { drill, results, faults } = simDrill();
        faults.overload = () => async () => ({ sent: 100, served: 0, lastError: "403" });
        await drill(["api-overloaded"]);
        assert.deepEqual([results()[0].verdict, results()[0].reasons.length], ["inconclusive", 1]);
        assert.match(results()[0].reasons[0], /the overload did not take effect: 403/);
    });
});

describe("a drill with an Alertmanager gate", () => {
    const requireAlert = Duration.parse("10m");
    const alert = (alertname, more = {}) => ({ name: `alert ${alertname}`, labels: { alertname, ...more } });

    /** @param firing takes the seconds since the fault started, until 20 s after its end; otherwise -1 */
    function gated(firing) {
        const healthChecks = [{ name: "alerts", alertmanager: { url: "http://127.0.0.1:9093" } }];
        const sim = simDrill({ ...sampleInventory(), allowDrills: true, healthChecks });
        const { world, faults, injected } = sim;
        const { clear } = faults;
        const held = [];
        let resolvedAt = 0;
        const since = () => (world.now - Math.max(...[...injected.values()].map(({ at }) => at))) / 1000;
        faults.clear = (host) => (held.push(since()), (resolvedAt = world.now + 20_000), clear(host));
        const isActive = () => sim.calls.at(-1)?.startsWith("cpu") || world.now < resolvedAt;
        sim.ports.health.blockers = async () => firing(isActive() ? since() : -1);
        return { ...sim, held };
    }

    it("lists the new alerts, but neither waits for one nor requires it", async () => {
        const old = [alert("DiskFull"), alert("HighCpu", { node: "w1" })];
        const { drill, results, held } = gated((since) => [...old, ...(since > 5 ? [alert("HighCpu")] : [])]);
        await drill(["cpu-pressure"]);
        assert.deepEqual([results()[0].verdict, results()[0].alerts], ["passed", ["HighCpu"]]);
        assert.ok(held[0] < 17);
        const silent = gated(() => old);
        await silent.drill(["cpu-pressure"]);
        assert.deepEqual([silent.results()[0].verdict, silent.results()[0].alerts], ["passed", []]);
    });

    it("holds the fault until a required alert fires, and the next fault until it has resolved", async () => {
        const { drill, results, held, injected } = gated((since) => (since > 300 ? [alert("HighCpu")] : []));
        await drill(["cpu-pressure"], { requireAlert, repeat: 2 });
        for (const { verdict, alerts } of results()) assert.deepEqual([verdict, alerts], ["passed", ["HighCpu"]]);
        for (const seconds of held) assert.ok(seconds > 300 && seconds < 305, String(seconds));
        assert.equal(injected.get("cp1").seconds, 615);
    });

    it("fails if only an old alert fires", async () => {
        const { drill, results, held } = gated(() => [alert("DiskFull")]);
        await drill(["cpu-pressure"], { requireAlert });
        assert.equal(results()[0].verdict, "failed");
        assert.match(results()[0].reasons[0], /^no new alert fired within (10m|600s)/);
        assert.ok(held[0] > 595 && held[0] < 615);
    });

    function failingMember(host, change) {
        return ({ etcd }, isFailing) => {
            const { view } = etcd;
            etcd.view = async () => {
                const found = await view();
                const failed = (each) => (each.host === host && isFailing() ? { ...each, ...change } : each);
                return { ...found, members: found.members.map(failed) };
            };
        };
    }

    /** Each makes a port report a failure while `isFailing()`. */
    const FAILURES = {
        "w2 is unreachable": ({ hosts }, isFailing) => {
            const { bootId } = hosts;
            hosts.bootId = (name) => (name === "w2" && isFailing() ? Promise.reject(new Error("lost")) : bootId(name));
        },
        "the etcd member of cp2 is unhealthy": failingMember("cp2", { unhealthy: "lost" }),
        "the etcd member of cp3 is unhealthy": failingMember("cp3", { learner: true }),
        "etcd could not be queried": ({ etcd }, isFailing) => {
            const { view } = etcd;
            etcd.view = () => (isFailing() ? Promise.reject(new Error("no quorum")) : view());
        },
    };

    for (const [reason, fail] of Object.entries(FAILURES)) {
        const failingFor = (seconds) => {
            const sim = gated((since) => (since > 300 ? [alert("HighCpu")] : []));
            const since = () => (sim.world.now - sim.injected.get("cp1")?.at) / 1000;
            fail(sim.ports, () => since() > 60 && since() < 60 + seconds);
            return sim;
        };

        it(`reverts the fault, and injects no other, if ${reason} meanwhile`, async () => {
            const { drill, results, held, calls } = failingFor(Infinity);
            assert.equal(await drill(["cpu-pressure"], { requireAlert, repeat: 2 }), 1);
            assert.deepEqual(calls, ["cpu cp1", "clear cp1"]);
            assert.ok(held[0] < 90, String(held));
            assert.equal(results()[0].verdict, "inconclusive");
            assert.ok(results()[0].reasons[0].includes(reason), results()[0].reasons[0]);
        });

        it(`holds the fault if ${reason} only for a moment`, async () => {
            const { drill, results } = failingFor(9);
            await drill(["cpu-pressure"], { requireAlert });
            assert.equal(results()[0].verdict, "passed");
        });
    }

    /** Interrupts an isolation at once. Its host is unreachable until this many seconds after the fault has expired. */
    async function interruptIsolation(lateSeconds) {
        const { drill, faults, injected, world, stop, printed } = gated(() => []);
        const { inject, clear } = faults;
        const overdue = () => [...injected.values()].map(({ at, seconds }) => (world.now - at) / 1000 - seconds)[0];
        faults.inject = (...all) => (stop.request("a signal"), inject(...all));
        faults.clear = (host) => (overdue() > lateSeconds ? clear(host) : Promise.reject(new Error("no route")));
        const code = await drill(["worker-isolated"], { requireAlert });
        return { code, text: printed().out + printed().err };
    }

    it("rolls back an isolation that lasts longer than --recover-timeout", async () => {
        const { code, text } = await interruptIsolation(5);
        assert.equal(code, 130);
        assert.match(text, /w\d stays isolated for another 60\d s/);
    });

    it("counts --recover-timeout from the end of an isolation", async () => {
        await assert.rejects(interruptIsolation(Infinity), /timed out after 66\ds waiting for w\d to be reachable/);
    });

    it("holds the fault while only its own host is down", async () => {
        const { drill, results, ports, calls } = gated((since) => (since > 300 ? [alert("HighCpu")] : []));
        const { bootId } = ports.hosts;
        const { view } = ports.etcd;
        const isDown = (host) => calls.at(-1) === `cpu ${host}`;
        ports.hosts.bootId = (name) => (isDown(name) ? Promise.reject(new Error("lost")) : bootId(name));
        ports.etcd.view = async () => {
            const found = await view();
            const members = found.members.map((each) => (isDown(each.host) ? { ...each, unhealthy: "lost" } : each));
            return { ...found, members };
        };
        await drill(["cpu-pressure"], { requireAlert });
        assert.equal(results()[0].verdict, "passed");
    });

    it("is inconclusive if Alertmanager fails during the fault", async () => {
        const { drill, results } = gated((since) => (since < 0 ? [] : assert.fail("HTTP 502")));
        await drill(["cpu-pressure"], { requireAlert });
        assert.equal(results()[0].verdict, "inconclusive");
    });

    it("needs Alertmanager before the fault only if an alert is required", async () => {
        const { drill, results, calls, printed } = gated(() => assert.fail("HTTP 502"));
        assert.equal(await drill(["cpu-pressure"], { requireAlert }), 4);
        await assert.rejects(simDrill().drill([], { requireAlert }), /needs an Alertmanager gate/);
        assert.deepEqual(calls, []);
        assert.equal(await drill(["cpu-pressure"]), 0);
        assert.deepEqual([results()[0].verdict, results()[0].alerts], ["passed", undefined]);
        assert.match(printed().err, /new alerts are not listed.*HTTP 502/);
    });
});

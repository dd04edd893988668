import assert from "node:assert/strict";
import type { Resource } from "@pulumi/pulumi";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { configWith, hostInput, onControlPlanes } from "../../unit/model/sampleConfig";
import { FOUNDING, RECORDED, REMOTE, record, joinedCluster, defaultCluster } from "./support/recordedCluster";
import { type RecordedProgram, settled } from "./support/recordedProgram";

describe("the order of a cluster's creation", () => {
    let program: RecordedProgram;
    before(async () => {
        ({ program } = await defaultCluster());
    });
    const assertSequential = (...names: readonly string[]) => {
        for (const [index, name] of names.slice(1).entries()) {
            assert.ok(program.inTurn(names[index] ?? "", name), `${name} did not wait for ${names[index]}`);
        }
    };
    const assertConcurrent = (...names: readonly string[]) => {
        for (const left of names) {
            for (const right of names)
                if (left !== right) assert.ok(!program.inTurn(left, right), `${right} waited for ${left}`);
        }
    };

    it("runs every host's preflight checks first, concurrently", () => {
        const hosts = ["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2", "w3"];
        assertConcurrent(...hosts.map((name) => `${name}-accept`));
        const steps = program.ofType(REMOTE).filter(({ name }) => !name.endsWith("-accept"));
        for (const host of hosts) {
            const first = `${host}-accept`;
            const own = steps.filter(({ name }) => name.startsWith(`${host}-`));
            assert.ok(own.length > 0);
            for (const { name } of own) assertSequential(first, name);
        }
    });

    it("prepares all hosts at the same time", () => {
        assertConcurrent(...["lb1", "lb2", "cp1", "cp2", "cp3", "w1", "w2", "w3"].map((name) => `${name}-prepare`));
    });

    it("prepares each node before it installs the container runtime", () => {
        for (const name of ["cp1", "w3"]) assertSequential(`${name}-prepare`, `${name}-runtime`);
    });

    it("sets up load balancers one at a time", () => {
        assertSequential("lb1-prepare", "lb1-load-balancer", "lb2-load-balancer");
    });

    it("creates the identity first, and bootstraps all members with it concurrently", () => {
        assertSequential("cp1-runtime", "sample-control-plane-pki", "cp2-identity", "cp2-found");
        assertSequential("cp2-runtime", "cp2-identity");
        assertConcurrent("cp1-found", "cp2-found", "cp3-found");
    });

    it("changes one member at a time", () => {
        assertSequential("cp1-found", "cp1-member", "cp2-member", "cp3-member");
        assertSequential("cp3-found", "cp3-member");
    });

    it("creates the cluster's objects once, after the members and load balancers are ready", () => {
        for (const name of ["cp1-found", "cp2-found", "cp3-found", "lb1-load-balancer", "lb2-load-balancer"]) {
            assertSequential(name, "sample-control-plane-initialise");
        }
    });

    it("joins all workers concurrently, once the control plane is up", () => {
        for (const name of ["w1", "w2", "w3"]) {
            assertSequential("sample-control-plane-initialise", "sample-join-token", `${name}-joined`);
            assertSequential(`${name}-joined`, "sample-withdraw-tokens");
        }
        assertConcurrent("w1-joined", "w2-joined", "w3-joined");
    });

    it("deletes the tokens once the cluster is bootstrapped, even if no worker joins", async () => {
        const { program: small } = await record((input) => {
            input.hosts = input.hosts.filter(({ role }) => role !== "worker");
        });
        assert.ok(small.inTurn("sample-control-plane-initialise", "sample-withdraw-tokens"));
    });

    it("finishes with labels and a verification of the cluster", () => {
        assertSequential("w3-joined", "sample-nodes", "sample-verify");
        assertSequential("cp3-finalize", "sample-nodes");
        assertSequential("sample-control-plane-initialise", "sample-network-addons", "sample-verify");
    });
});

describe("the order in which external etcd is created", () => {
    const external =
        (...names: readonly string[]) =>
        (input: ClusterConfigInput) => {
            input.etcd = { topology: "external" };
            input.hosts.push(...names.map((name, index) => hostInput("etcd", name, 41 + index)));
        };

    it("bootstraps all members and the control planes concurrently", async () => {
        const { program } = await record(external("e1", "e2", "e3"));
        assert.ok(program.inTurn("sample-control-plane-pki", "e1-identity"));
        assert.ok(program.inTurn("e1-prepare", "e1-identity"));
        for (const name of ["e2-found", "cp1-found"]) assert.ok(!program.inTurn("e1-found", name), name);
        assert.ok(program.inTurn("e3-found", "e1-member"));
        assert.ok(program.inTurn("e3-member", "cp1-member"));
        assert.ok(program.inTurn("e3-member", "sample-control-plane-initialise"));
        assert.deepEqual(
            program.ofType(REMOTE).filter(({ name }) => name === "e1-runtime"),
            [],
        );
    });

    it("starts the watchdog on each control plane, which stacked etcd does not need", async () => {
        const watchdogs = ({ program }) => program.ofType(REMOTE).filter(({ name }) => name.endsWith("-etcd-watchdog"));
        assert.deepEqual(watchdogs(await record()), []);
        const { program } = await record(external("e1", "e2", "e3"));
        for (const host of ["cp1", "cp2", "cp3"]) assert.ok(program.inTurn(`${host}-member`, `${host}-etcd-watchdog`));
    });

    it("joins later members one at a time, before any API server is configured with them", async () => {
        const recorded = clusterInventory(configWith(external("e1", "e2", "e3")), "sha256:0a", FOUNDING);
        const joining = ["e4", "e5"];
        const { program } = await record(external("e1", "e2", "e3", ...joining), { joining, recorded });
        for (const [before, after] of [
            ["sample-turn", "e1-found"],
            ["e4-member", "e5-member"],
            ["e5-member", "cp1-member"],
            ["cp1-member", "cp2-member"],
        ] as const) {
            assert.ok(program.inTurn(before, after), `${after} did not wait for ${before}`);
        }
    });
});

describe("the creation order with load balancers on the control planes", () => {
    it("starts the control planes first, which need no load balancer, and then forms the cluster through the load balancers", async () => {
        const { program } = await record(onControlPlanes);
        const order = ["cp3-found", "cp3-member", "cp1-load-balancer", "cp2-load-balancer", "cp3-load-balancer"];
        for (const [index, name] of [...order.slice(1), "sample-control-plane-initialise"].entries()) {
            assert.ok(program.inTurn(order[index] ?? "", name), `${name} did not wait for ${order[index]}`);
        }
    });
});

describe("the order in which kubelets get their timing settings", () => {
    const fast = (input: ClusterConfigInput) => (input.failureDetection = { preset: "fast" });

    it("is unconstrained in a new cluster, where every node gets them before it joins", async () => {
        const { program } = await record(fast);
        for (const [kubelet, joined] of [
            ["cp2-runtime", "cp2-found"],
            ["w1-runtime", "w1-joined"],
        ] as const) {
            assert.ok(program.inTurn(kubelet, joined));
        }
        assert.ok(!program.inTurn("w1-runtime", "w2-runtime"));
    });

    it("is one at a time in a running cluster, before any controller manager expects faster reports", async () => {
        const { program } = await record(fast, { joining: [], recorded: RECORDED });
        const order = ["w1", "w2", "w3", "cp2", "cp3", "cp1"].map((name) => `${name}-runtime`);
        for (const [index, name] of [...order.slice(1), "cp1-member"].entries()) {
            assert.ok(program.inTurn(order[index] ?? "", name), `${name} did not wait for ${order[index]}`);
        }
        assert.ok(program.inTurn("sample-turn", "cp2-runtime"));
    });

    it("makes a joining control plane wait for the kubelets, too", async () => {
        const grown = (input: ClusterConfigInput) => {
            fast(input);
            input.hosts.push(hostInput("control-plane", "cp4", 24), hostInput("control-plane", "cp5", 25));
        };
        const { program } = await record(grown, { joining: ["cp4", "cp5"], recorded: RECORDED });
        assert.ok(program.inTurn("cp1-runtime", "cp4-member"));
    });
});

describe("the order in which nodes get node-local load balancers", () => {
    const local = (input: ClusterConfigInput) => (input.endpoint.localBalancer = true);
    const grown = (input: ClusterConfigInput) => {
        local(input);
        input.hosts.push(hostInput("control-plane", "cp4", 24), hostInput("control-plane", "cp5", 25));
    };

    it("installs the load balancer before a node joins, and switches its kubelet afterwards", async () => {
        const { program } = await record(local);
        assert.ok(program.inTurn("cp2-local-balancer", "cp2-found"));
        assert.ok(program.inTurn("cp2-finalize", "cp2-kubelet-server"));
        assert.ok(program.inTurn("w1-local-balancer", "w1-joined"));
        assert.ok(program.inTurn("w1-joined", "w1-kubelet-server"));
        assert.ok(program.inTurn("w1-kubelet-server", "sample-verify"));
        assert.ok(!program.inTurn("w1-kubelet-server", "w2-kubelet-server"));
    });

    it("in a running cluster, installs all load balancers first, then switches kube-proxy, then kubelets one at a time", async () => {
        const { program } = await record(local, { joining: [], recorded: RECORDED });
        const kubelets = ["cp1", "cp2", "cp3", "w1", "w2", "w3"].map((name) => `${name}-kubelet-server`);
        for (const balancer of ["cp3-local-balancer", "w3-local-balancer"]) {
            assert.ok(program.inTurn("sample-turn", balancer));
            assert.ok(program.inTurn(balancer, "sample-proxy-server"));
            assert.ok(program.inTurn(balancer, "cp1-kubelet-server"));
        }
        for (const [index, name] of kubelets.slice(1).entries()) {
            assert.ok(program.inTurn(kubelets[index] ?? "", name), `${name} did not wait for ${kubelets[index]}`);
        }
    });

    it("registers each one's removal before its creation, and none if they are disabled", async () => {
        const { program } = await record(local, { joining: [], recorded: RECORDED });
        const lastSteps = ["cp1", "cp2", "cp3", "w1", "w2", "w3"].map((name) => `${name}-local-balancer-end`);
        for (const [index, name] of lastSteps.entries()) {
            const { inputs, options, dependsOn } = program.get(name);
            assert.deepEqual([typeof inputs["create"], typeof inputs["delete"]], ["undefined", "string"]);
            assert.deepEqual(dependsOn, lastSteps.slice(0, index).slice(-1), "they do not end one after the other");
            const { urn } = options.deletedWith as Resource;
            assert.match(await settled(urn), new RegExp(`::${name.split("-")[0]}-departure$`));
        }
        assert.deepEqual(program.get("sample-proxy-server-end").dependsOn, lastSteps, "kube-proxy is not told first");
        assert.ok(program.inTurn("sample-proxy-server-end", "w1-local-balancer"));
        const without = await joinedCluster();
        assert.deepEqual(
            [...without.program.resources.keys()].filter((name) => /balancer-end|-server/.test(name)),
            [],
        );
    });

    it("points the pod network at them once all of them serve", async () => {
        const { program } = await record(local, { joining: [], recorded: RECORDED });
        assert.ok(program.inTurn("w3-local-balancer", "sample-network-addons"));
    });

    it("adds a new control plane to the running ones once it has joined", async () => {
        const { program } = await record(grown, { joining: ["cp4", "cp5"], recorded: RECORDED });
        assert.ok(program.inTurn("cp4-local-balancer", "cp4-member"));
        assert.ok(program.inTurn("cp5-finalize", "w1-local-balancer"));
    });
});

describe("the order of a cluster's growth", () => {
    const joining = ["cp4", "cp5"];
    const grow = (recorded: typeof RECORDED) =>
        record(
            (input) => {
                input.hosts.push(...joining.map((name, index) => hostInput("control-plane", name, 24 + index)));
            },
            { joining, recorded },
        );

    it("adds a joined control plane to the running load balancers, then changes the others' settings", async () => {
        const single = { ...RECORDED.etcd, members: RECORDED.etcd.members.slice(0, 1) };
        for (const recorded of [RECORDED, { ...RECORDED, etcd: single }]) {
            const { program } = await grow(recorded);
            const order = ["cp4", "cp5"].map((name) => `${name}-member`);
            order.push("lb1-load-balancer", "lb2-load-balancer", "cp1-member", "sample-verify");
            for (const [index, name] of order.slice(1).entries()) {
                assert.ok(program.inTurn(order[index] ?? "", name), `${name} did not wait for ${order[index]}`);
            }
        }
    });

    it("configures the running load balancers with a new peer before it starts, whatever its position in the configuration", async () => {
        const addBalancerFirst = (input: ClusterConfigInput) =>
            input.hosts.unshift(hostInput("load-balancer", "lb0", 9));
        const { program } = await record(addBalancerFirst, { joining: [], recorded: RECORDED });
        assert.ok(program.inTurn("lb1-load-balancer", "lb2-load-balancer"));
        assert.ok(program.inTurn("lb2-load-balancer", "lb0-load-balancer"));
    });

    it("follows the creation order while the inventory has no CA, as after an up --target of the load balancers", async () => {
        const { program } = await record(undefined, { recorded: { ...RECORDED, caHash: "" } });
        assert.ok(program.inTurn("lb2-load-balancer", "sample-control-plane-initialise"));
        assert.ok(!program.inTurn("cp1-member", "lb1-load-balancer"));
    });

    it("sets up the load balancers before any host joins through them, if all of them are new", async () => {
        const hosts = RECORDED.hosts.filter(({ role }) => role !== "load-balancer");
        const { program } = await grow({ ...RECORDED, hosts });
        assert.ok(program.inTurn("lb2-load-balancer", "sample-control-plane-initialise"));
        assert.ok(!program.inTurn("cp4-member", "lb1-load-balancer"));
    });
});

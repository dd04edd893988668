import assert from "node:assert/strict";
import { statefulObjects } from "../../../components/workload/statefulObjects";
import { workloadObjects } from "../../../components/workload/workloadObjects";
import type { ClusterConfig, ClusterConfigInput } from "../../../model/clusterConfig";
import { controlPlaneTaints } from "../../../steps/controlPlane/kubeadmConfig";
import { corednsObjects } from "../../../steps/network/coredns";
import { poolOf } from "../../../steps/workers/pools";
import { parseStatefulWorkload, parseWorkload } from "../components/workload/parsed";
import { statefulArgs, workloadArgs } from "../components/workload/sampleArgs";
import { configWith } from "../model/sampleConfig";
import { type Replicas, type SimNode, SmallScheduler } from "./smallScheduler";

/** The sample cluster with the given numbers of workers and control planes. */
function cluster(workers: number, controlPlanes = 3, change: (input: ClusterConfigInput) => void = () => undefined) {
    return configWith((input) => {
        const hostsOf = (role: string) => input.hosts.filter((host) => host.role === role);
        input.hosts = [
            ...hostsOf("load-balancer"),
            ...hostsOf("control-plane").slice(0, controlPlanes),
            ...hostsOf("worker").slice(0, workers),
        ];
        change(input);
    });
}

function nodesOf(config: ClusterConfig): readonly SimNode[] {
    return config.hosts
        .filter(({ role }) => role !== "load-balancer")
        .map((host) => ({
            name: host.name,
            taints: host.role === "worker" ? poolOf(config, host).taints : controlPlaneTaints(config),
        }));
}

interface Scheduled {
    readonly kind: string;
    readonly spec: Replicas;
}

function dns(config: ClusterConfig): Replicas {
    const specOf = (wanted: string) =>
        (corednsObjects(config) as readonly Scheduled[]).find(({ kind }) => kind === wanted)?.spec;
    const [deployment, budget] = [specOf("Deployment"), specOf("PodDisruptionBudget")];
    assert.ok(deployment && budget);
    return { ...deployment, maxUnavailable: budget.maxUnavailable };
}

/**
 * Drains and uncordons every node that is not the only one of its kind, and asserts that all replicas are always
 * scheduled.
 */
function assertNodesDrainable(config: ClusterConfig, workload: Replicas): SmallScheduler {
    const scheduler = new SmallScheduler(nodesOf(config), workload);
    assert.equal(scheduler.places.length, workload.replicas, "not all replicas run in the new cluster");
    const controlPlanes = config.hosts.filter(({ role }) => role === "control-plane");
    for (const { name, role } of config.hosts) {
        if (role === "load-balancer" || (role === "control-plane" && controlPlanes.length === 1)) continue;
        assert.ok(scheduler.drain(name), `the pods of ${name} have nowhere to go; running: ${scheduler.places.join()}`);
        scheduler.uncordon(name);
    }
    return scheduler;
}

describe("cluster DNS", () => {
    for (const workers of [0, 1, 2, 3]) {
        for (const controlPlanes of [1, 3]) {
            const title = `${workers} workers and ${controlPlanes} control plane${controlPlanes === 1 ? "" : "s"}`;
            it(`is schedulable in a cluster of ${title}, whichever node is drained`, () => {
                const config = cluster(workers, controlPlanes);
                assertNodesDrainable(config, dns(config));
            });
        }
    }

    it("does not crowd onto the first node that is ready in a new cluster", () => {
        for (const workers of [1, 2, 3]) {
            const config = cluster(workers);
            const nodes = nodesOf(config);
            const names = nodes.map(({ name }) => name).reverse();
            const scheduler = new SmallScheduler(nodes, dns(config), names);
            for (const name of names) scheduler.uncordon(name);
            assert.equal(new Set(scheduler.places).size, 2, `${workers} workers: ${scheduler.places.join()}`);
        }
    });

    it("is on two nodes while one of two workers is drained", () => {
        const config = cluster(2);
        const scheduler = new SmallScheduler(nodesOf(config), dns(config));
        assert.ok(scheduler.drain("w1"));
        assert.equal(new Set(scheduler.places).size, 2);
    });

    it("stays off control planes where three workers take ordinary pods, and only there", () => {
        const taints = [{ key: "gpu", value: "true", effect: "NoSchedule" as const }];
        const isOpen = (config: ClusterConfig) =>
            dns(config).template.spec.tolerations?.some(({ key }) => key === "node-role.kubernetes.io/control-plane");
        const reserved = cluster(3, 3, (input) => {
            input.pools = [{ name: "gpu", taints }];
            for (const host of input.hosts) if (host.role === "worker") host.pool = "gpu";
        });
        assert.deepEqual([cluster(3), cluster(2), reserved].map(isOpen), [false, true, true]);
        assertNodesDrainable(reserved, dns(reserved));
    });

    it("prefers workers", () => {
        const { spec } = dns(cluster(2)).template as { spec: { affinity?: { nodeAffinity?: object } } };
        assert.match(JSON.stringify(spec.affinity?.nodeAffinity), /preferred.*control-plane","operator":"DoesNotExist/);
    });
});

describe("workloads on two workers", () => {
    it("can schedule all replicas while either worker is drained", () => {
        const config = cluster(2);
        const { deployment, budget } = workloadObjects(parseWorkload("shop", workloadArgs()));
        const { template, replicas = 0 } = deployment.spec;
        assertNodesDrainable(config, { template, replicas, maxUnavailable: budget.spec.maxUnavailable });
        const stateful = statefulObjects(parseStatefulWorkload("store", statefulArgs()));
        const pods = stateful.statefulSet.spec;
        assertNodesDrainable(config, {
            template: pods.template,
            replicas: pods.replicas,
            maxUnavailable: stateful.budget.spec.maxUnavailable,
        });
    });

    it("all run on one worker", () => {
        const { deployment, budget } = workloadObjects(parseWorkload("shop", workloadArgs()));
        const { template, replicas = 0 } = deployment.spec;
        const { maxUnavailable } = budget.spec;
        const scheduler = new SmallScheduler(nodesOf(cluster(1)), { template, replicas, maxUnavailable });
        assert.deepEqual(scheduler.places, ["w1", "w1", "w1"]);
    });
});

import assert from "node:assert/strict";
import { GATE, DISRUPTION } from "../../../../../maintenance/checks/checks";
import { reasons } from "../../../../../maintenance/checks/evaluate";
import { capacity } from "../../../../../maintenance/drain/checks/capacity";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import type { DisruptionFacts } from "../../../../../maintenance/ports/disruptionFacts";
import type { ServerView } from "../../../../../maintenance/ports/balancers";
import type { EtcdMemberView, EtcdView } from "../../../../../maintenance/ports/etcd";
import { sampleNode, samplePod, sampleDisruptionFacts } from "./sampleDisruptionFacts";

const etcd = (
    change: (member: EtcdMemberView) => Partial<EtcdMemberView>,
    more: Partial<EtcdView> = {},
): Partial<DisruptionFacts> => {
    const view = sampleDisruptionFacts().etcd as EtcdView;
    return { etcd: { ...view, members: view.members.map((member) => ({ ...member, ...change(member) })), ...more } };
};
const nodes = (name: string, change: Parameters<typeof sampleNode>[1]): Partial<DisruptionFacts> => ({
    nodes: sampleDisruptionFacts().nodes.map((node) => (node.name === name ? sampleNode(name, change) : node)),
});
const servers = (wanted: string, change: Partial<ServerView>): Partial<DisruptionFacts> => ({
    balancers: sampleDisruptionFacts().balancers.map((view) => ({
        ...view,
        servers: view.servers.map((server) =>
            `${server.backend}/${server.host}` === wanted ? { ...server, ...change } : server,
        ),
    })),
});

/** Conditions that block each host, with the expected message. */
const CASES: readonly (readonly [title: string, change: Partial<DisruptionFacts>, goingDown: string, words: RegExp])[] =
    [
        [
            "a host that is down",
            { unreachable: { w2: "timed out" } },
            "w1",
            /^w2: timed out: check its power, console and network/,
        ],
        [
            "etcd without quorum",
            { etcd: "context deadline exceeded" },
            "w1",
            /no member returns the member list \(context deadline exceeded\)/,
        ],
        [
            "an etcd member that is down",
            etcd(({ host }) => (host === "cp3" ? { unhealthy: "refused" } : {})),
            "w1",
            /cp3: its etcd member fails a linearizable read \(refused\)/,
        ],
        [
            "a learner",
            etcd(({ host }) => (host === "cp3" ? { learner: true } : {})),
            "w1",
            /cp3: its etcd member is a learner/,
        ],
        [
            "a member that never started",
            etcd(({ host }) => (host === "cp3" ? { started: false } : {})),
            "w1",
            /never started: .*remove it/,
        ],
        [
            "a member on no host",
            etcd(({ host }) => (host === "cp3" ? { host: "", started: false } : {})),
            "w1",
            /member cp3 is on no host of the inventory/,
        ],
        [
            "an alarm",
            etcd(() => ({}), { alarms: [{ host: "cp1", alarm: "NOSPACE" }] }),
            "w1",
            /^cp1: etcd alarm NOSPACE: run `quorate etcd repair`/,
        ],
        ["no etcd leader", etcd(() => ({}), { leader: undefined }), "w1", /no leader/],
        [
            "a node that is not Ready",
            nodes("w3", { ready: false, notReadyReason: "disk full" }),
            "w1",
            /w3: the node is not Ready \(disk full\)/,
        ],
        [
            "a node whose Ready condition predates its host's boot",
            nodes("w3", { bootId: "boot-0" }),
            "w1",
            /w3: its kubelet has not reported since the host's boot: read `journalctl -u kubelet`/,
        ],
        [
            "a host without a node",
            { nodes: sampleDisruptionFacts().nodes.slice(1) },
            "w1",
            /cp1: the cluster has no such node/,
        ],
        [
            "a node cordoned by an operator",
            nodes("w3", { cordoned: true }),
            "w1",
            /w3: the node is cordoned: wait for .*kubectl uncordon w3/,
        ],
        [
            "a node cordoned by another run",
            nodes("w3", { cordoned: true, cordonedByRun: "run-0" }),
            "w1",
            /by run run-0, which has not finished: wait for it; if its process is gone, run `quorate resume`/,
        ],
        [
            "an unreachable load balancer",
            { balancers: [{ balancer: "lb2", unreachable: "no socket", servers: [] }] },
            "w1",
            /lb2: HAProxy's servers are unknown \(no socket\)/,
        ],
        [
            "no other load balancer",
            { balancers: sampleDisruptionFacts().balancers.slice(0, 1) },
            "lb1",
            /lb1 is the only load balancer that serves/,
        ],
        [
            "an API server that is down",
            servers("k8s-api/cp3", { up: false }),
            "cp1",
            /lb1: server k8s-api\/cp3 is down/,
        ],
        [
            "an ingress server set to maint by an operator",
            servers("ingress-http/cp3", { administrative: "maint" }),
            "w1",
            /lb1: server ingress-http\/cp3 is set to maint/,
        ],
        [
            "its own ingress server set to maint by an operator",
            servers("ingress-http/cp1", { administrative: "maint" }),
            "cp1",
            /lb1: server ingress-http\/cp1 is set to maint/,
        ],
        [
            "an ingress that was never installed",
            {
                balancers: sampleDisruptionFacts().balancers.map((view) => ({
                    ...view,
                    servers: view.servers.map((server) => ({ ...server, up: server.purpose === "api" })),
                })),
            },
            "w1",
            /backend ingress-http: no server is up on lb1 and lb2: install an ingress controller, or set endpoint.ingress: \[\]/,
        ],
        [
            "a PDB that allows no eviction",
            { blocked: [{ pod: samplePod("w1", "a"), budget: "shop/shop", reason: "needs 3" }] },
            "w1",
            /PodDisruptionBudget shop\/shop blocks pod shop\/a on w1 \(needs 3\): run more replicas/,
        ],
        [
            "too little CPU elsewhere",
            { pods: [samplePod("w1", "a", { requests: { cpu: 9000, memory: 0 } })] },
            "w1",
            /request 9\.0 CPU and the other nodes have 3\.0 CPU free: add a worker/,
        ],
        [
            "a pod too large for any other node",
            { pods: [samplePod("w1", "a", { requests: { cpu: 1600, memory: 0 } })] },
            "w1",
            /pod shop\/a of w1 fits onto no other node/,
        ],
        [
            "nodes that have reached maxPods",
            {
                nodes: sampleDisruptionFacts().nodes.map((node) => ({
                    ...node,
                    freePodSlots: node.name === "w2" ? 1 : 0,
                })),
                pods: [samplePod("w1", "a"), samplePod("w1", "b")],
            },
            "w1",
            /the pods on w1 are 2, and the other nodes take 1 more \(kubelet's maxPods\): add a worker/,
        ],
    ];

describe("the checks before a host is taken down", () => {
    it("find capacity on the last of a hundred nodes, and block when that node is full too", () => {
        const full = Array.from({ length: 99 }, (_, index) => sampleNode(`full${index}`, { freePodSlots: 0 }));
        const reasonsWithSlots = (freePodSlots: number) => {
            const change = { nodes: [...full, sampleNode("last", { freePodSlots })], pods: [samplePod("w1", "a")] };
            return reasons([capacity], { ...sampleDisruptionFacts(), ...change, goingDown: ["w1"], runId: "" });
        };
        assert.deepEqual(reasonsWithSlots(1), []);
        assert.match(reasonsWithSlots(0).join(), /the other nodes take 0 more/);
    });

    it("pass in a healthy cluster", () => {
        for (const { name } of sampleDisruptionFacts().inventory.hosts) {
            assert.deepEqual(
                reasons(DISRUPTION, { ...sampleDisruptionFacts(), runId: "run-1", goingDown: [name] }),
                [],
            );
        }
    });

    it("need no capacity elsewhere for pods that are not recreated, are terminating or may come back", () => {
        const requests = { cpu: 9000, memory: 0 };
        for (const change of [{ owner: "" }, { ending: true }, { toleratesCordon: true }]) {
            const facts = sampleDisruptionFacts({ pods: [samplePod("w1", "a", { ...change, requests })] });
            assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "run-1", goingDown: ["w1"] }), []);
        }
    });

    for (const [title, change, goingDown, words] of CASES) {
        it(`${title} blocks the host, with advice`, () => {
            const found = reasons(DISRUPTION, {
                ...sampleDisruptionFacts(change),
                runId: "run-1",
                goingDown: [goingDown],
            });
            assert.ok(
                found.some((line) => words.test(line)),
                found.join("\n") || "no objection",
            );
        });
    }

    it("report all reasons together", () => {
        const facts = sampleDisruptionFacts({
            ...etcd(({ host }) => (host === "cp3" ? { unhealthy: "refused" } : {})),
            ...nodes("w3", { cordoned: true }),
        });
        const planned = checkedReboot(facts, {
            selection: { hosts: ["w1"], roles: [], onlyRequired: false },
            maxParallelWorkers: 1,
            policy: "block",
            surge: false,
            runId: "run-1",
        });
        assert.ok(planned.kind === "refused");
        assert.equal(planned.blockers.length, 2);
    });

    it("never let two etcd voters go down together, or a voter that quorum needs", () => {
        const facts = sampleDisruptionFacts(etcd(({ host }) => (host === "cp3" ? { unhealthy: "refused" } : {})));
        assert.match(
            reasons(GATE, { ...facts, runId: "r", goingDown: ["cp1"] }).join(),
            /without cp1, 1 of 3 voters are healthy and quorum needs 2/,
        );
        assert.match(
            reasons(GATE, { ...sampleDisruptionFacts(), runId: "r", goingDown: ["cp1", "cp2"] }).join(),
            /cp1 and cp2 would be down at the same time/,
        );
    });

    it("accept an operator's cordon on the host itself, and keep it (F55)", () => {
        const facts = sampleDisruptionFacts(nodes("w1", { cordoned: true }));
        assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "run-1", goingDown: ["w1"] }), []);
    });

    for (const [whose, cordonedByRun] of [
        ["by this run", "run-1"],
        ["by an operator (F55)", undefined],
    ] as const) {
        it(`accept a node that was cordoned ${whose} and is in maintenance`, () => {
            const facts = sampleDisruptionFacts(nodes("w3", { cordoned: true, cordonedByRun, ready: false }));
            assert.deepEqual(reasons(GATE, { ...facts, runId: "run-1", goingDown: ["w1", "w3"] }), []);
        });

        it(`block before any change if a node was cordoned ${whose} and is not Ready`, () => {
            const facts = sampleDisruptionFacts(nodes("w3", { cordoned: true, cordonedByRun, ready: false }));
            const found = reasons(DISRUPTION, { ...facts, runId: "run-1", goingDown: ["w1", "w3"] });
            assert.match(found.join(), /w3: the node is not Ready/);
        });
    }

    it("accept a Node with an outdated boot ID during maintenance, or if either ID is unknown", () => {
        const unknown = sampleDisruptionFacts(nodes("w3", { bootId: "" }));
        assert.deepEqual(reasons(GATE, { ...unknown, runId: "run-1", goingDown: ["w1"] }), []);
        const unasked = sampleDisruptionFacts({ bootIds: { lb1: "boot-2" } });
        assert.deepEqual(reasons(GATE, { ...unasked, runId: "run-1", goingDown: ["w1"] }), []);
        const leaving = sampleDisruptionFacts({
            ...nodes("w3", { cordoned: true, cordonedByRun: "run-1", bootId: "boot-0" }),
        });
        assert.deepEqual(reasons(GATE, { ...leaving, runId: "run-1", goingDown: ["w1", "w3"] }), []);
    });

    it("block if the next host is not Ready and not yet in maintenance", () => {
        const facts = sampleDisruptionFacts(nodes("w3", { ready: false }));
        assert.match(
            reasons(GATE, { ...facts, runId: "run-1", goingDown: ["w3"] }).join(),
            /w3: the node is not Ready/,
        );
    });
});

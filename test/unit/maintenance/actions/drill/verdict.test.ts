import assert from "node:assert/strict";
import { DRILLS, scenarioOf } from "../../../../../maintenance/actions/drill/drills";
import { evaluateTrial } from "../../../../../maintenance/actions/drill/verdict";
import { impactOf } from "../../../../../maintenance/probe/impact";
import { drillHeader, drillJunit, drillTable } from "../../../../../maintenance/report/drillReport";
import { noColours } from "../../../../../maintenance/report/paint";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";

/** Ten requests a second for a minute; those sent from `from` until `to` seconds get `change`. */
function requests(kind, [from, to] = [0, 0], change = (_start): object => ({ ok: false, error: "refused" })) {
    return Array.from({ length: 600 }, (_, index) => {
        const start = index * 100;
        const sample = { kind, planned: start, start, end: start + 10, ok: true, judged: true, error: null };
        return start >= from * 1000 && start < to * 1000 ? { ...sample, ...change(start) } : sample;
    });
}

const SPAN = { start: 10_000, end: 50_000 };

describe("the impact of a fault on clients", () => {
    it("is no outage while every request succeeds", () => {
        assert.deepEqual(impactOf(requests("ingress"), SPAN).ingress, { sent: 400, failed: 0, outageSeconds: 0 });
    });

    it("lasts until the first success after refusals", () => {
        const { api } = impactOf(requests("api-read", [10, 13]), SPAN);
        assert.deepEqual([api.failed, api.outageSeconds], [30, 3]);
    });

    it("includes the wait of a client whose request hangs, although others are served", () => {
        const hung = requests("ingress", [20, 20.1], (start) => ({ ok: false, end: start + 5000 }));
        assert.equal(impactOf(hung, SPAN).ingress.outageSeconds, 5);
    });

    it("counts an outage that outlasts the span, and none before it", () => {
        assert.equal(impactOf(requests("ingress", [45, 55]), SPAN).ingress.outageSeconds, 10);
        assert.equal(impactOf(requests("ingress", [1, 9]), SPAN).ingress.outageSeconds, 0);
    });
});

function evaluate(name, samples, change = {}, facts = {}) {
    const before = {
        ...sampleDisruptionFacts(),
        observedAt: new Date(0),
        leases: [],
        application: undefined,
        ...facts,
    };
    const drill = DRILLS.find((each) => each.name === name)!;
    const times = { injectedAt: 10_000, detectedAt: 12_000, clearedAt: 45_000, healthyAt: 50_000 };
    const { detectedAt, ...trial } = { scenario: scenarioOf([drill]), round: 1, gaps: [], before, ...times, ...change };
    return evaluateTrial({ ...trial, faults: [{ drill, hosts: ["w1"], detectedAt }] }, samples);
}

describe("a drill's verdict", () => {
    const quiet = [...requests("ingress"), ...requests("api-write")];

    it("is passed within the limits, with the times to detect and recover", () => {
        const { verdict, figures } = evaluate("api-server-hung", requests("api-read", [10, 12.5]));
        assert.equal(verdict, "passed");
        assert.deepEqual([figures?.detectSeconds, figures?.recoverSeconds, figures?.healthySeconds], [2, 2.5, 5]);
    });

    it("names a single replica", () => {
        const application = { service: "shop/web", nodes: ["w1"] };
        const { verdict, reasons } = evaluate("worker-reset", requests("ingress", [10, 40]), {}, { application });
        assert.equal(verdict, "failed");
        assert.match(reasons[0], /application was unavailable for 30 s.*shop\/web has one replica, on w1/);
    });

    it("names the Service's routing to a failed worker, on an existing cluster", () => {
        const reasonOf = (name, facts) => evaluate(name, requests("ingress", [10, 40]), {}, facts).reasons.join();
        const existing = { inventory: kubeadmInventory() };
        assert.match(reasonOf("worker-isolated", existing), /until its node is NotReady.*externalTrafficPolicy: Local/);
        assert.doesNotMatch(reasonOf("worker-isolated", {}), /externalTrafficPolicy/);
        assert.doesNotMatch(reasonOf("haproxy-hung", existing), /externalTrafficPolicy/);
    });

    it("names leader election that is off", () => {
        const { reasons } = evaluate("scheduler-leader-killed", quiet, { detectedAt: undefined });
        assert.match(reasons[0], /leader election is off/);
    });

    it("blames a gap only for a failure that it can cause, on a host that it affects", () => {
        const outage = requests("api-read", [10, 30]);
        const blamedGaps = (name, samples, change = {}, affects = ["w1"]) => {
            const gaps = ["admin-socket", "readyz-check", "nopreempt", "vip-move"].map((id) => ({ id, affects }));
            return evaluate(name, samples, { gaps, ...change }).gaps?.map(({ id }) => id);
        };
        assert.deepEqual(blamedGaps("etcd-follower-hung", outage), ["readyz-check"]);
        assert.deepEqual(blamedGaps("load-balancer-reset", outage), ["nopreempt"]);
        assert.deepEqual(blamedGaps("haproxy-hung", quiet, { detectedAt: undefined }), ["vip-move"]);
        assert.equal(blamedGaps("etcd-follower-hung", outage, {}, ["cp1"]), undefined);
        assert.equal(blamedGaps("etcd-follower-hung", requests("ingress", [10, 30])), undefined);
        assert.equal(blamedGaps("api-server-hung", outage, { detectedAt: 22_000 }), undefined);
    });

    it("names no key of a stack on an existing cluster", () => {
        for (const { name } of DRILLS.filter(({ response }) => response)) {
            const { reasons } = evaluate(name, quiet, { detectedAt: undefined }, { inventory: kubeadmInventory() });
            assert.match(reasons[0], /^expected that .*: /, name);
            assert.doesNotMatch(reasons[0], /quorate diff|stack|\b(endpoint|etcd|leaderElection)\.\w/, name);
        }
    });

    it("is failed after a lost write, even if the prober was too busy", () => {
        const lost = requests("api-write", [20, 20.2], () => ({ ok: false, error: "lost", detail: "write 7" }));
        const busy = requests("ingress", [10, 40], () => ({ judged: false }));
        assert.equal(evaluate("etcd-leader-killed", busy).verdict, "inconclusive");
        assert.deepEqual(evaluate("etcd-leader-killed", [...lost, ...busy]).reasons, ["1 acknowledged write was lost"]);
    });

    it("counts a lost write that is detected after the recovery", () => {
        const lost = requests("api-read", [55, 55.1], () => ({ ok: false, error: "lost" }));
        assert.equal(evaluate("etcd-leader-killed", lost).figures?.lostWrites, 1);
    });

    it("is inconclusive if the application was not measured, however few its requests are", () => {
        const unjudged = requests("ingress", [0, 60], () => ({ judged: false })).slice(200, 205);
        assert.equal(evaluate("cpu-pressure", [...requests("api-read"), ...unjudged]).verdict, "inconclusive");
    });

    it("is never passed without measurements, a cleared fault, or a recovery", () => {
        assert.equal(evaluate("cpu-pressure", []).verdict, "inconclusive");
        assert.equal(evaluate("cpu-pressure", quiet, { clearedAt: undefined }).verdict, "inconclusive");
        assert.equal(evaluate("cpu-pressure", quiet, { healthyAt: undefined, error: "timed out" }).verdict, "failed");
    });
});

describe("the reports of drills", () => {
    const failed = evaluate("cpu-pressure", requests("ingress"), { error: '<b>"&\u001b[2J' });
    const skipped = evaluate("disk-full", [], { injectedAt: undefined, skipped: "no disk" });
    const report = { schemaVersion: 1, cluster: "sample", seed: 7, passed: false, drills: [failed, skipped] } as const;

    it("count failures and skipped drills", () => {
        assert.match(drillJunit(report), /tests="2" failures="1" errors="0" skipped="1"/);
        assert.match(drillTable(report, noColours), /0 of 1 drill passed, 1 skipped \(seed 7\)$/);
    });

    it("print a gap's fix and the new alerts, as text", () => {
        const edits = [{ file: "haproxy.cfg", remove: [], add: ["option httpchk GET /readyz"] }];
        const gaps = [{ id: "readyz-check", hosts: ["lb1"], problem: "<i>", edits, next: "reload" }];
        const full = { ...report, drills: [{ ...failed, reasons: [], gaps, alerts: ["<i>Down\u001b"] }] };
        for (const text of [drillTable(full, noColours), drillJunit(full), drillHeader(full).text]) {
            assert.match(text, /new alerts: .*Down[^]*Gap readyz-check on lb1[^]*\+option httpchk GET/);
            assert.ok(!text.includes("\u001b"));
        }
        for (const text of [drillJunit(full), drillHeader(full).text]) assert.ok(!text.includes("<i>"));
    });

    it("keep a host's error as text", () => {
        for (const text of [drillJunit(report), drillHeader(report).text]) assert.ok(!text.includes('<b>"'));
        for (const text of [drillJunit(report), drillTable(report, noColours)]) assert.ok(!text.includes("\u001b"));
    });
});

import assert from "node:assert/strict";
import { lockedCommand } from "../../../../maintenance/ports/restore";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import type { ClusterFacts } from "../../../../maintenance/checks/facts/clusterFacts";
import { noColours } from "../../../../maintenance/report/paint";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { statusTable } from "../../../../maintenance/report/statusTable";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../fakes/sampleCluster";
import { healthyFacts, NOW, sampleLease, sampleMember, sampleServer } from "../../../fakes/sampleFacts";
import { api, days, disk, etcd, kubeconfig, kubernetes, members, server, status, type Change } from "./changes";

const combine =
    (...changes: Change[]): Change =>
    (facts) =>
        changes.reduce((before, change) => ({ ...before, ...change(before) }), facts);
const forEachHost = (hosts: string[], change: (host: string) => Change) => combine(...hosts.map(change));
const set =
    (key: keyof ClusterFacts, host: string, answer: unknown): Change =>
    (facts) => ({ [key]: { ...facts[key], [host]: answer } });
const failing = <T extends object>(answers: T, host: string, why: string): T =>
    host in answers ? { ...answers, [host]: queryFailed(why) } : answers;

const memberDown = (host: string) =>
    etcd((facts) => ({
        members: failing(facts.members, host, "context deadline exceeded"),
        status: failing(facts.status, host, "context deadline exceeded"),
        health: failing(facts.health, host, "context deadline exceeded"),
        alarms: failing(facts.alarms, host, "context deadline exceeded"),
    }));
const backendDown = (backend: string, host: string) =>
    forEachHost(["lb1", "lb2"], (lb) => server(lb, sampleServer(backend, host, { operational: "down" })));
const apiServerDown = (host: string) =>
    combine(
        api(({ direct }) => ({ direct: failing(direct, host, "connect ECONNREFUSED") })),
        backendDown("k8s-api", host),
    );
const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const apiDown = combine(
    (facts) => forEachHost(Object.keys(facts.apiServers.direct), apiServerDown)(facts),
    api(() => ({
        endpoint: queryFailed("socket hang up"),
        throughBalancer: { lb1: queryFailed("socket hang up"), lb2: queryFailed("socket hang up") },
    })),
    () => ({
        kubernetes: queryFailed("socket hang up"),
        lease: queryFailed("socket hang up"),
        sandboxFailures: queryFailed("socket hang up"),
    }),
);
const notReady = (host: string) =>
    kubernetes(({ nodes, daemonSets }) => ({
        nodes: nodes.map((node) => (node.name === host ? { ...node, ready: false } : node)),
        daemonSets: daemonSets.map((one) => ({ ...one, ready: one.ready - 1 })),
    }));
const withoutSsh =
    (host: string, why: string): Change =>
    (facts) =>
        Object.fromEntries(
            (["units", "certificates", "etcdDisks", "etcdData", "hostLocks", "podBridges", "snapshots"] as const).map(
                (key) => [key, failing(facts[key] ?? {}, host, `${host}: ${why}`)],
            ),
        );
const dataLost = (host: string) => combine(memberDown(host), set("etcdData", host, querySucceeded(false)));
const hostOff = (host: string) => combine(withoutSsh(host, "no SSH"), dataLost(host));
const leaderless = (host: string) =>
    combine(
        status(host, { leaderId: undefined }),
        etcd(({ health, alarms }) => ({
            health: { ...health, [host]: querySucceeded({ healthy: false, reason: "context deadline exceeded" }) },
            alarms: failing(alarms, host, "context deadline exceeded"),
        })),
    );
const expiredCertificates = (host: string, ...paths: string[]) =>
    set("certificates", host, querySucceeded(paths.map((path) => ({ path, notAfter: days(-1), serial: "01" }))));
const alarms = (...raised: [memberId: string, alarm: string][]) =>
    etcd(() => ({ alarms: { cp1: querySucceeded(raised.map(([memberId, alarm]) => ({ memberId, alarm }))) } }));
const HOLDER = "ann@bastion pid 4711 run 20261121-115500-9f3a";
const withHostLock = (snapshot: string, ...hosts: string[]) =>
    forEachHost(hosts, (host) =>
        set(
            "hostLocks",
            host,
            querySucceeded({ id: "1", snapshot, holder: HOLDER, since: "2026-11-21T11:55:00.000Z" }),
        ),
    );

function diagnoseStatus(changes: Change[], inventory = sampleInventory()) {
    const report = statusReport({ inventory, facts: combine(...changes)(healthyFacts(inventory)) as ClusterFacts });
    const text = statusTable(report, noColours);
    return {
        report,
        text,
        problems: text.split("\n").filter((line) => line.startsWith("PROBLEM")),
        advice: report.findings.map(({ next }) => next).join("\n"),
    };
}

function onlyProblem(changes: Change[], inventory = sampleInventory()): string {
    const { problems, report } = diagnoseStatus(changes, inventory);
    assert.equal(problems.length, 1, problems.join("\n"));
    assert.equal(report.healthy, false);
    return problems[0]!;
}

describe("status after quorum loss", () => {
    const lost = [leaderless("cp1"), hostOff("cp2"), hostOff("cp3"), apiDown];

    it("prints one problem: wait for the hosts, or recover", () => {
        assert.match(
            onlyProblem(lost),
            /^PROBLEM etcd: quorum is lost \(cp2 and cp3 unreachable\).*wait for cp2 and cp3.*permanently lost, run `quorate recover`/,
        );
    });

    it("advises nothing that needs quorum", () => {
        assert.doesNotMatch(diagnoseStatus(lost).advice, /etcd replace|pulumi up/);
    });

    it("collapses the consequences in the table, and lists each of them in JSON", () => {
        const { report, text } = diagnoseStatus(lost);
        const [cause, ...others] = report.findings;
        assert.deepEqual([cause?.check, cause?.causedBy], ["etcd-quorum", null]);
        for (const { causedBy } of others) assert.deepEqual(causedBy, { check: "etcd-quorum", subject: "etcd" });
        assert.equal(others.filter(({ check }) => check === "balancer-servers").length, 6);
        assert.match(text, /^ {2}- cp2: no SSH \(and 1 more finding on cp3\)$/m);
        assert.match(text, / \(and 5 more findings on lb1, lb2\)$/m);
        assert.match(text, new RegExp(`is not healthy: 1 problem with ${others.length} related findings \\(`));
    });

    it("keeps an unrelated problem visible, and postpones a command that needs quorum", () => {
        const soon = querySucceeded([{ path: "/etc/kubernetes/admin.conf", notAfter: days(2), serial: "01" }]);
        const { problems } = diagnoseStatus([...lost, set("certificates", "cp1", soon), withoutSsh("w1", "no SSH")]);
        assert.equal(problems.length, 3);
        assert.match(problems[1]!, /^PROBLEM w1: no SSH/);
        assert.match(problems[2]!, /once etcd has quorum, run `quorate certs renew/);
    });

    it("does the same with external etcd", () => {
        const problem = onlyProblem(
            [leaderless("e1"), hostOff("e2"), hostOff("e3"), apiDown],
            inventoryWithExternalEtcd(),
        );
        assert.match(problem, /wait for e2 and e3.*`quorate recover`.* e1/);
    });

    it("advises recover immediately if the hosts are up and their data is lost", () => {
        const problem = onlyProblem([leaderless("cp1"), dataLost("cp2"), dataLost("cp3"), apiDown]);
        assert.match(problem, /\(no data on cp2 and cp3\).*; run `quorate recover`/);
    });

    it("does not advise plain recover while a majority has its data", () => {
        const problem = onlyProblem([leaderless("cp1"), memberDown("cp2"), hostOff("cp3"), apiDown]);
        assert.match(problem, /cp1 and cp2 still have their data.*\/var\/log\/pods/);
        assert.doesNotMatch(problem, /`quorate recover`/);
    });

    it("advises restore if no voting member has data", () => {
        const learner = combine(leaderless("cp1"), status("cp1", { learner: true }));
        for (const first of [dataLost("cp1"), learner]) {
            const problem = onlyProblem([first, dataLost("cp2"), dataLost("cp3"), apiDown]);
            assert.match(problem, /`quorate restore NAME`/);
            assert.doesNotMatch(problem, /quorate recover/);
        }
    });

    it("advises recreating the cluster if every etcd host is permanently lost", () => {
        const problem = onlyProblem([forEachHost(CONTROL_PLANES, hostOff), apiDown]);
        assert.match(problem, /quorum cannot be confirmed.*check this machine's network first/);
        assert.match(problem, /wait for cp1, cp2 and cp3.*`quorate restore NAME --from-cluster sample`/);
        assert.doesNotMatch(problem, /quorate recover/);
    });

    it("does not mistake a refused login for lost data", () => {
        const refused = forEachHost(["cp2", "cp3"], (host) =>
            combine(withoutSsh(host, "login refused"), memberDown(host)),
        );
        const { advice, problems } = diagnoseStatus([leaderless("cp1"), refused, apiDown]);
        assert.match(problems[0]!, /fix SSH access to cp2 and cp3/);
        assert.doesNotMatch(advice, /quorate (recover|restore)/);
    });

    it("is not reported while the API is ready, or a member has a leader", () => {
        const slow = etcd(() => ({ health: { cp1: queryFailed("timeout") } }));
        for (const changes of [[forEachHost(CONTROL_PLANES, hostOff)], [slow, apiDown]]) {
            const { advice, text } = diagnoseStatus(changes);
            assert.doesNotMatch(text, /quorum is lost/);
            assert.doesNotMatch(advice, /quorate (recover|etcd replace)/);
        }
    });
});

describe("status with one failed host", () => {
    it("prints one problem for an unreachable control plane", () => {
        const changes = [hostOff("cp2"), apiServerDown("cp2"), backendDown("ingress-http", "cp2"), notReady("cp2")];
        assert.match(onlyProblem(changes), /^PROBLEM cp2: no SSH/);
    });

    it("prints one problem for an unreachable worker or etcd host", () => {
        assert.match(onlyProblem([withoutSsh("w1", "no SSH"), notReady("w1")]), /^PROBLEM w1: no SSH/);
        assert.match(onlyProblem([hostOff("e2")], inventoryWithExternalEtcd()), /^PROBLEM e2: no SSH/);
    });

    it("does not blame it for more unready DaemonSet pods than it has", () => {
        const { problems } = diagnoseStatus([withoutSsh("w1", "no SSH"), notReady("w1"), notReady("none")]);
        assert.match(problems.join("\n"), /^PROBLEM DaemonSet kube-system\/kube-proxy: 4 of 6/m);
    });

    it("prints one problem for a member that lost its data", () => {
        assert.match(onlyProblem([dataLost("cp2"), apiServerDown("cp2")]), /run `quorate etcd replace cp2`/);
    });

    it("names the leader's slow disk, not the members that wait for it", () => {
        const waiting = etcd(() => ({ health: { cp1: queryFailed("timeout") } }));
        assert.match(onlyProblem([disk("cp1", { nowSeconds: 4 }), waiting]), /`quorate etcd move-leader cp2`/);
    });

    it("postpones replacing a member while another one is down", () => {
        const without = members(sampleMember("cp1"), sampleMember("cp2"));
        for (const changes of [[alarms(["a1", "CORRUPT"])], [without]]) {
            const { advice } = diagnoseStatus([hostOff("cp2"), ...changes]);
            assert.match(advice, /once the other members are healthy, run `quorate etcd replace cp[13]/);
        }
    });
});

describe("status with an etcd alarm", () => {
    it("prints NOSPACE once, with repair and without defrag", () => {
        const changes = [
            alarms(["a1", "NOSPACE"], ["b2", "NOSPACE"]),
            status("cp1", { databaseBytes: 8 * 1024 ** 3 }),
            kubernetes(({ leases }) => ({ leases: leases.map((one) => ({ ...one, renewedAt: days(-1) })) })),
        ];
        assert.match(onlyProblem(changes), /NOSPACE.*; run `quorate etcd repair`/);
        assert.doesNotMatch(diagnoseStatus(changes).advice, /etcd defrag/);
    });

    it("prints CORRUPT as the cause of an API outage", () => {
        const problem = onlyProblem([alarms(["b2", "CORRUPT"]), apiDown]);
        assert.match(problem, /; run `quorate etcd replace cp2 --even-healthy`/);
    });

    it("puts CORRUPT before NOSPACE, because repair refuses a corrupt cluster", () => {
        const { problems } = diagnoseStatus([alarms(["a1", "NOSPACE"], ["b2", "CORRUPT"])]);
        assert.match(problems[0]!, /CORRUPT/);
        assert.match(problems[1]!, /once the alarm CORRUPT is cleared, run `quorate etcd repair`/);
    });
});

describe("status with expired certificates", () => {
    const FILES = ["/etc/kubernetes/pki/etcd/peer.crt", "/etc/kubernetes/admin.conf"];
    const expiredOn = (host: string) => combine(expiredCertificates(host, ...FILES), memberDown(host));

    it("advises renewal, not recovery", () => {
        for (const [hosts, inventory] of [
            [CONTROL_PLANES, sampleInventory()],
            [["e1", "e2", "e3"], inventoryWithExternalEtcd()],
        ] as const) {
            const changes = [forEachHost([...hosts], expiredOn), apiDown];
            assert.match(
                onlyProblem(changes, inventory),
                /expired on \w+1, \w+2 and \w+3.*; run `quorate certs renew`$/,
            );
            assert.doesNotMatch(diagnoseStatus(changes, inventory).advice, /quorate recover|etcd replace/);
        }
    });

    it("names the host while the API is up", () => {
        const changes = [expiredCertificates("w1", "/var/lib/kubelet/pki/kubelet-client-current.pem"), notReady("w1")];
        assert.match(onlyProblem(changes), /; run `quorate certs renew --host w1`$/);
        assert.match(
            diagnoseStatus([...changes, withoutSsh("w2", "no SSH")]).advice,
            /once every host is reachable, run/,
        );
    });

    it("puts the renewal before the recovery, which needs valid certificates", () => {
        const { problems } = diagnoseStatus([
            expiredCertificates("cp1", ...FILES),
            leaderless("cp1"),
            hostOff("cp2"),
            hostOff("cp3"),
            apiDown,
        ]);
        assert.match(problems[0]!, /expired on cp1.*; run `quorate certs renew`$/);
        assert.match(problems[1]!, /quorum is lost.*once the expired certificates are renewed, .*`quorate recover`/);
    });

    it("does not advise renewing a worker while the API is down", () => {
        const worker = expiredCertificates("w1", "/var/lib/kubelet/pki/kubelet-client-current.pem");
        const { problems } = diagnoseStatus([worker, forEachHost(CONTROL_PLANES, leaderless), apiDown]);
        assert.match(problems[0]!, /quorum is lost/);
        assert.match(problems[1]!, /once etcd has quorum, .*`quorate certs renew`/);
    });

    it("blames an expired kubeconfig for the API's refusal", () => {
        const refused = () => ({ kubernetes: queryFailed("the API server says 401") });
        assert.match(onlyProblem([kubeconfig(-1), refused]), /^PROBLEM \(kubeconfig\)/);
    });
});

describe("status with a cluster lock", () => {
    const kubeletStopped = (host: string) =>
        combine(memberDown(host), set("units", host, querySucceeded({ containerd: "active", kubelet: "inactive" })));

    it("names an interrupted restore as the cause of stopped members and API servers", () => {
        const changes = [
            withHostLock("nightly-1", ...CONTROL_PLANES),
            forEachHost(CONTROL_PLANES, kubeletStopped),
            apiDown,
        ];
        const problem = onlyProblem(changes);
        assert.match(problem, /`quorate restore nightly-1` has locked cp1, cp2 and cp3 since 2026-11-21T11:55:00/);
        assert.ok(problem.includes(HOLDER));
        assert.match(problem, /wait.*`quorate resume` \(with `--take-over` from another machine\) or `quorate abort`/);
        assert.doesNotMatch(diagnoseStatus(changes).advice, /quorate recover|systemctl start|etcd replace/);
    });

    it("names an interrupted recovery, not the quorum that it was restoring", () => {
        const changes = [
            withHostLock("quorate recover", "cp1"),
            kubeletStopped("cp1"),
            hostOff("cp2"),
            hostOff("cp3"),
            apiDown,
        ];
        assert.match(onlyProblem(changes), /`quorate recover` has locked cp1/);
    });

    it("names `quorate start` for the lock of a shutdown", () => {
        assert.match(onlyProblem([withHostLock("quorate shutdown", "cp1", "cp2", "cp3")]), /run `quorate start`/);
    });

    it("finds a lock on an etcd host", () => {
        const changes = [withHostLock("quorate etcd replace e2", "e2"), memberDown("e2")];
        assert.match(onlyProblem(changes, inventoryWithExternalEtcd()), /`quorate etcd replace e2` has locked e2/);
    });

    it("does not blame a lock for other hosts", () => {
        const lock = withHostLock("quorate etcd defrag", "cp1");
        assert.match(diagnoseStatus([lock, apiServerDown("cp3")]).problems[1]!, /^PROBLEM cp3: its API server/);
        const { problems } = diagnoseStatus([lock, leaderless("cp1"), hostOff("cp2"), hostOff("cp3"), apiDown]);
        assert.match(problems[1]!, /quorum is lost.*once the lock is released, .*`quorate recover`/);
    });

    it("is unhealthy with a damaged lock file, and warns if the file cannot be checked", () => {
        assert.match(onlyProblem([set("hostLocks", "cp1", querySucceeded("is damaged"))]), /is damaged/);
        const { report } = diagnoseStatus([set("hostLocks", "cp1", queryFailed("timed out"))]);
        assert.deepEqual([report.healthy, report.findings.length], [true, 1]);
    });

    for (const [when, change, expected] of [
        ["a live run", {}, /held by ann@bastion pid 4711 .* since 2026-11-21T11:55.*wait for/],
        ["a run that has only just failed", {}, /wait for.*has stopped, run `quorate resume` .*`quorate abort/],
        ["an interrupted run", { renewedAt: days(-1) }, /not renewed.*`quorate resume`.*`quorate abort --run 2026/],
        ["`pulumi up`", { holder: "ann@bastion pid 1 run leave-w1", renewedAt: days(-1) }, /rerun `pulumi up`; /],
        ["a run that changed nothing", { holder: `${HOLDER} planning`, renewedAt: days(-1) }, /next run takes/],
        ["another program", { holder: "kured", renewedAt: days(-1) }, /find out what kured is/],
    ] as const) {
        it(`shows the Lease of ${when}, and stays healthy`, () => {
            const { report, text } = diagnoseStatus([
                () => ({ lease: querySucceeded(sampleLease({ holder: HOLDER, ...change })) }),
            ]);
            assert.equal(report.healthy, true);
            assert.match(text, /^WARNING Lease kube-system\/quorate-maintenance: /m);
            assert.equal(
                Object.keys(report.findings[0]).join(),
                "check,severity,subject,found,expected,next,causedBy,message",
            );
            assert.match(text, expected);
        });
    }

    it("does not show a released Lease", () => {
        const released = sampleLease({ holder: "", renewedAt: NOW });
        assert.deepEqual(diagnoseStatus([() => ({ lease: querySucceeded(released) })]).report.findings, []);
    });

    it("reads the command from both forms of a lock", () => {
        assert.equal(lockedCommand({ snapshot: "nightly-1" }), "quorate restore nightly-1");
        assert.equal(lockedCommand({ snapshot: "quorate recover" }), "quorate recover");
    });
});

describe("status with a node where pods cannot start", () => {
    const stuck = (minutes: number, ...pods: string[]): Change => {
        const since = new Date(NOW.getTime() - minutes * 60_000);
        const failure = { node: "w2", since, failedAt: NOW, message: "no IP addresses available in range" };
        return () => ({ sandboxFailures: querySucceeded(pods.map((pod) => ({ ...failure, pod }))) });
    };

    it("names a bridge outside of the node's podCIDR, even without a stuck pod", () => {
        const bridge = set("podBridges", "w2", querySucceeded(["10.244.9.1"]));
        for (const changes of [[bridge], [bridge, stuck(2, "shop/web-1")]])
            assert.match(onlyProblem(changes), /^PROBLEM w2: .*cni0 has 10\.244\.9\.1.*podCIDR 10\.244\.\d\.0\/24/);
    });

    it("names a Node that flannel has not annotated, unless another plugin provides the network", () => {
        const registered = kubernetes(() => ({ withoutFlannel: ["w2"] }));
        assert.match(onlyProblem([registered]), /^PROBLEM w2: .*lacks flannel's annotations.*quorate reconcile/);
        assert.deepEqual(diagnoseStatus([registered, () => ({ podBridges: {} })]).report.findings, []);
    });

    it("names the node once, with the kubelet's reason", () => {
        const problem = onlyProblem([stuck(2, "shop/web-1", "shop/web-2")]);
        assert.match(problem, /^PROBLEM w2: .*shop\/web-1 and 1 more.*no IP addresses available/);
    });

    it("ignores a pod in its first minute, an old event and a node without a bridge", () => {
        const old = { node: "w2", pod: "a/b", since: days(-1), failedAt: days(-0.02), message: "" };
        const quiet = [stuck(0.5, "a/b"), () => ({ sandboxFailures: querySucceeded([old]) })];
        for (const change of [...quiet, set("podBridges", "w2", querySucceeded([]))])
            assert.deepEqual(diagnoseStatus([change]).report.findings, []);
    });

    it("warns if the kubeconfig cannot list pods", () => {
        const { report, text } = diagnoseStatus([() => ({ sandboxFailures: queryFailed("pods is forbidden") })]);
        assert.equal(report.healthy, true);
        assert.match(text, /^WARNING .*pods is forbidden/m);
    });
});

describe("status while a run reboots a host", () => {
    const adviceFor = (lease) =>
        diagnoseStatus([
            set("units", "w1", querySucceeded({ kubelet: "inactive" })),
            () => ({ lease: querySucceeded(sampleLease(lease)) }),
        ]).advice;

    it("advises starting a service by hand only once the run has finished, or has stopped renewing its lock", () => {
        assert.match(adviceFor({}), /^once the run in progress has finished, .*`systemctl start kubelet`/m);
        assert.match(adviceFor({ renewedAt: days(-1) }), /^read .*`systemctl start kubelet`/m);
    });
});

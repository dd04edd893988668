import assert from "node:assert/strict";
import { STATUS } from "../../../../maintenance/checks/checks";
import { findingText } from "../../../../maintenance/checks/evaluate";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import type { ClusterFacts, Observation } from "../../../../maintenance/checks/facts/clusterFacts";
import { statusFindings } from "../../../../maintenance/report/statusReport";
import { observation, sampleBackups, sampleServer } from "../../../fakes/sampleFacts";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { days, etcd, kubernetes, type Change } from "./changes";
import { endpointCases } from "./endpointCases";
import { etcdCases } from "./etcdCases";
import { hostCases } from "./hostCases";
import { kubernetesCases } from "./kubernetesCases";

const CASES = [...hostCases, ...etcdCases, ...endpointCases, ...kubernetesCases];

describe("the checks", () => {
    it("find nothing in a healthy cluster", () => {
        assert.deepEqual(statusFindings(observation()), []);
    });

    for (const { check, when, change, severity, expected } of CASES) {
        it(`${check} finds that ${when}`, () => {
            const findings = statusFindings(observation(change)).filter((finding) => finding.check === check);
            assert.deepEqual(
                findings.map((finding) => finding.severity),
                [severity],
            );
            assert.match(findings.map(findingText).join(), expected);
        });
    }

    it("warn of a version of which `pulumi up` warns", () => {
        const view = observation();
        const release = { ...OLD_RELEASE, runc: "1.3.4" };
        const findings = statusFindings({ ...view, inventory: { ...view.inventory, release } });
        assert.match(findings.map(findingText).join(), /versions\.runc: 1.3.4 can crash/);
    });

    it("do not repeat the refusal of a timer that no longer runs", () => {
        const seenAt = days(-2).toISOString();
        const schedules = { reboot: { seenAt, blocked: { since: seenAt, reason: "pod shop/old-1 has local data" } } };
        const [finding] = statusFindings(observation(() => ({ unattended: querySucceeded({ schedules }) })));
        assert.match(findingText(finding), /reboot has not run since it was refused at [^ ]*; .*`quorate unpause`/);
    });

    it("leave out the parts that a finding does not have", () => {
        const finding = { severity: "warning", subject: "runs", found: "paused", expected: "", next: "wait" } as const;
        assert.equal(findingText(finding), "runs: paused; wait");
        assert.equal(findingText({ ...finding, expected: "no pause", next: "" }), "runs: paused; expected no pause");
    });

    it("all have a failing case here or in a separate file", () => {
        const causes = ["host-locks", "maintenance-lease", "etcd-quorum", "pod-startup", "expired-certificates"];
        const tested = new Set([
            ...CASES.map(({ check }) => check),
            ...causes,
            "out-of-service",
            "drained",
            "rotation",
            "unattended-runs",
            "cluster-file",
        ]);
        assert.deepEqual(
            STATUS.map(({ name }) => name).filter((name) => !tested.has(name)),
            [],
        );
    });
});

describe("etcd health", () => {
    const healthOf = (change: Change) =>
        statusFindings(observation(change))
            .filter(({ check }) => check === "etcd-health")
            .map(findingText);
    const unhealthy = (...hosts: string[]) =>
        etcd(({ health }) => ({
            health: {
                ...health,
                ...Object.fromEntries(
                    hosts.map((host) => [host, querySucceeded({ healthy: false, reason: "deadline" })]),
                ),
            },
        }));

    it("names the member, and how many quorum needs", () => {
        const [member, quorum] = healthOf(unhealthy("cp3"));
        assert.match(member ?? "", /^cp3: its etcd member fails a linearizable read \(deadline\)/);
        assert.match(quorum ?? "", /2 of 3 voters are healthy and quorum needs 2; expected 3/);
    });

    it("reports when quorum is lost", () => {
        const findings = healthOf(unhealthy("cp2", "cp3"));
        assert.match(findings.at(-1) ?? "", /1 of 3 voters are healthy and quorum needs 2/);
    });

    it("counts the member of a host that is unreachable", () => {
        const findings = healthOf((facts) => ({
            units: { ...facts.units, cp3: queryFailed("no SSH") },
            etcd: { ...facts.etcd, health: { ...facts.etcd.health, cp3: queryFailed("no SSH") } },
        }));
        assert.equal(findings.length, 1);
        assert.match(findings[0] ?? "", /2 of 3 voters/);
    });
});

describe("backups", () => {
    const backupFindings = (...changes: Parameters<typeof sampleBackups>) =>
        statusFindings(observation(kubernetes(() => ({ backupSchedules: changes.map(sampleBackups) }))));

    it("may miss one run while the next is not due, because a backup takes long", () => {
        assert.deepEqual(backupFindings({ completedAt: new Date("2026-11-20T01:00:02Z") }), []);
    });

    it("are not checked without Velero, or while a schedule is paused", () => {
        assert.deepEqual(backupFindings(), []);
        assert.deepEqual(backupFindings({ paused: true, completedAt: undefined }), []);
    });
});

describe("a dead host", () => {
    const withDeadHosts = ({ units, certificates, balancers }: ClusterFacts): Partial<ClusterFacts> => ({
        units: { ...units, lb1: queryFailed("no SSH"), cp1: queryFailed("no SSH") },
        certificates: { ...certificates, cp1: queryFailed("no SSH") },
        balancers: { ...balancers, lb1: queryFailed("no SSH") },
    });

    it("is reported once, not by every query that failed on it", () => {
        assert.deepEqual(
            statusFindings(observation(withDeadHosts)).map(({ check, subject }) => `${check} ${subject}`),
            ["hosts-reachable lb1", "hosts-reachable cp1"],
        );
    });
});

describe("ingress frontends without a server that is up", () => {
    const servers = querySucceeded([
        ...["cp1", "cp2", "cp3"].map((name) => sampleServer("k8s-api", name)),
        ...["cp1", "cp2", "cp3"].map((name) =>
            sampleServer("ingress-http", name, { operational: "down", lastCheck: "L4CON" }),
        ),
    ]);

    it("are only a warning before there is an ingress controller", () => {
        const findings = statusFindings(observation(() => ({ balancers: { lb1: servers, lb2: servers } })));
        assert.deepEqual(
            findings.map(({ severity }) => severity),
            ["warning"],
        );
        assert.match(
            findings.map(findingText).join(),
            /^backend ingress-http: no server is up on lb1 and lb2; expected an ingress controller/,
        );
    });

    it("are a problem if another load balancer has one, because this one's clients fail", () => {
        const findings = statusFindings(
            observation(({ balancers }) => ({ balancers: { ...balancers, lb1: servers } })),
        );
        assert.deepEqual(
            findings.map(({ severity, subject }) => `${severity} ${subject}`),
            ["problem lb1", "problem lb1", "problem lb1"],
        );
    });
});

describe("findings", () => {
    it("list problems before warnings", () => {
        const both: Observation = observation((facts) => ({
            ...kubernetes(({ nodes }) => ({ nodes: nodes.map((node) => ({ ...node, cordoned: node.name === "w1" })) }))(
                facts,
            ),
            certificates: {
                ...facts.certificates,
                cp1: querySucceeded([{ path: "/x.crt", notAfter: days(-2), serial: "01" }]),
            },
        }));
        assert.deepEqual(
            statusFindings(both).map(({ severity }) => severity),
            ["problem", "warning"],
        );
    });
});

import assert from "node:assert/strict";
import type { BackupSchedule } from "../../../../maintenance/ports/components";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import type { ClusterFacts } from "../../../../maintenance/checks/facts/clusterFacts";
import { colours, noColours, paintFor } from "../../../../maintenance/report/paint";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { statusTable } from "../../../../maintenance/report/statusTable";
import { QUORATE_VERSION } from "../../../../model/quorateVersion";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { NOW, observation, sampleBackups, sampleMember, sampleServer } from "../../../fakes/sampleFacts";
import { kubeconfig, kubernetes } from "../checks/changes";

const withDeadHost = ({ units, etcd, apiServers }: ClusterFacts): Partial<ClusterFacts> => ({
    units: { ...units, cp2: queryFailed("cp2: cannot connect to SSH at 10.89.0.22:22: timed out") },
    etcd: {
        ...etcd,
        health: { ...etcd.health, cp2: queryFailed("no SSH") },
        status: { ...etcd.status, cp2: queryFailed("no SSH") },
    },
    apiServers: { ...apiServers, direct: { ...apiServers.direct, cp2: queryFailed("no answer within 6s") } },
});

function lineOf(text: string, start: string): string {
    return text.split("\n").find((line) => line.trimStart().startsWith(start)) ?? "";
}

describe("the status report", () => {
    it("of a healthy cluster reports it as healthy, without findings", () => {
        const report = statusReport(observation());
        assert.equal(report.healthy, true);
        assert.deepEqual(report.findings, []);
    });

    it("keeps the shape that programs read", () => {
        const report = statusReport(observation());
        assert.deepEqual(Object.keys(report), [
            "schemaVersion",
            "cluster",
            "appliedBy",
            "observedAt",
            "healthy",
            "findings",
            "hosts",
            "drained",
            "etcd",
            "apiServers",
            "balancerServers",
            "virtualAddress",
            "leases",
            "nodes",
            "versions",
            "certificates",
            "daemonSets",
            "deployments",
            "healthChecks",
            "snapshots",
            "backups",
            "unattended",
        ]);
        assert.equal(report.schemaVersion, 1);
        assert.deepEqual(report.etcd[0], {
            host: "cp1",
            name: "cp1",
            id: "a1",
            role: "leader",
            healthy: true,
            reason: "",
            revision: 41_000,
            revisionLag: 0,
            raftLag: 0,
            databaseBytes: 20_971_520,
            databaseBytesInUse: 10_485_760,
            version: "3.6.16",
            alarms: [],
        });
        assert.deepEqual(report.leases[0], {
            name: "kube-scheduler",
            holder: "cp2",
            ageSeconds: 2,
            durationSeconds: 15,
        });
        assert.deepEqual(report.virtualAddress, { address: "10.89.0.10", owners: ["lb1"], ownerUnknown: false });
        assert.equal(report.apiServers.length, 6);
        assert.equal(report.balancerServers.length, 12);
        assert.deepEqual(JSON.parse(JSON.stringify(report)), report);
    });

    for (const [when, balancerAddresses, holder] of [
        ["no host has it", { lb1: querySucceeded([]), lb2: querySucceeded([]) }, "none"],
        ["an unreachable host may have it", { lb1: queryFailed("timed out"), lb2: querySucceeded([]) }, "unknown"],
        ["no managed host can have it", {}, "unknown"],
        ["a reachable host has it", { lb1: queryFailed("timed out"), lb2: querySucceeded(["10.89.0.10"]) }, "lb2"],
    ])
        it(`shows the VIP's holder as ${holder} if ${when}`, () => {
            const report = statusReport(observation(() => ({ balancerAddresses })));
            assert.match(lineOf(statusTable(report, noColours), "VIP"), new RegExp(` ${holder} `));
            assert.deepEqual(report.virtualAddress.owners, holder === "lb2" ? [holder] : []);
        });

    it("gives findings their check and their message", () => {
        const [finding] = statusReport(observation(withDeadHost)).findings;
        assert.equal(finding?.check, "hosts-reachable");
        assert.equal(finding?.severity, "problem");
        assert.match(
            finding?.message ?? "",
            /^cp2: cannot connect to SSH at .*; expected SSH as root at 10\.89\.0\.22:22; check its/,
        );
    });

    it("stays healthy with warnings alone", () => {
        const servers = querySucceeded([
            ...["cp1", "cp2", "cp3"].map((name) => sampleServer("k8s-api", name)),
            ...["cp1", "cp2", "cp3"].map((name) => sampleServer("ingress-http", name, { operational: "down" })),
        ]);
        const report = statusReport(observation(() => ({ balancers: { lb1: servers, lb2: servers } })));
        assert.equal(report.healthy, true);
        assert.equal(report.findings.length, 1);
    });

    it("lists the declared members if the live ones are unavailable", () => {
        const report = statusReport(
            observation(({ etcd }) => ({ etcd: { ...etcd, members: { cp1: queryFailed("exit status 1") } } })),
        );
        assert.deepEqual(
            report.etcd.map(({ host, role }) => [host, role]),
            [
                ["cp1", "unknown"],
                ["cp2", "unknown"],
                ["cp3", "unknown"],
            ],
        );
    });

    it("lists undeclared members and missing nodes", () => {
        const report = statusReport(
            observation(({ etcd, kubernetes }) => {
                assert.ok(kubernetes.answered);
                return {
                    etcd: { ...etcd, members: { cp1: querySucceeded([sampleMember("cp1"), sampleMember("cp9")]) } },
                    kubernetes: querySucceeded({ ...kubernetes.value, nodes: kubernetes.value.nodes.slice(1) }),
                };
            }),
        );
        assert.deepEqual(
            report.etcd.map(({ host, name }) => [host, name]),
            [
                ["cp1", "cp1"],
                [null, "cp9"],
            ],
        );
        assert.deepEqual(
            report.nodes.filter(({ present }) => !present).map(({ name }) => name),
            ["cp1"],
        );
    });
});

describe("the quorate that last applied the stack", () => {
    const reportWith = (fields) => {
        const report = statusReport(observation(undefined, { ...sampleInventory(), ...fields }));
        assert.deepEqual(report.findings, []);
        return [report.appliedBy, lineOf(statusTable(report, noColours), "stack ")];
    };

    it("is named in the data and in the text", () => {
        assert.deepEqual(reportWith({ appliedBy: QUORATE_VERSION }), [
            QUORATE_VERSION,
            `stack last applied by quorate ${QUORATE_VERSION}`,
        ]);
    });

    it("is 0.1.0 if the stack names none, and the upgrade steps are next", () => {
        assert.deepEqual(reportWith({}), [
            "0.1.0",
            `stack last applied by quorate 0.1.0; this is ${QUORATE_VERSION}: follow the upgrade steps in quorate's CHANGELOG.md`,
        ]);
    });

    it("may be newer than the CLI, which is then the one to update", () => {
        assert.deepEqual(reportWith({ appliedBy: "10.0.0" }), [
            "10.0.0",
            `stack last applied by quorate 10.0.0; this is ${QUORATE_VERSION}: update quorate on this machine`,
        ]);
    });

    it("is none for another installer's cluster, which has no stack", () => {
        assert.deepEqual(reportWith({ installer: "kubeadm" }), [null, ""]);
    });
});

describe("the status tables", () => {
    it("show every section of a healthy cluster, and the verdict last", () => {
        const text = statusTable(statusReport(observation()), noColours);
        for (const title of [
            "Hosts",
            "etcd",
            "API servers",
            "Load balancer servers",
            "Leaders",
            "Nodes",
            "Versions",
            "Certificates",
            "DaemonSets",
        ]) {
            assert.match(text, new RegExp(`^${title}`, "m"));
        }
        assert.doesNotMatch(text, /Findings|PROBLEM|\u001b/);
        assert.equal(text.split("\n").at(-1), "cluster sample is healthy (2026-11-21T12:00:00.000Z)");
    });

    it("align their columns", () => {
        const lines = statusTable(statusReport(observation()), noColours).split("\n");
        assert.equal(lines[1], "  host  role           address     ssh  services");
        assert.equal(lines[2], "  lb1   load-balancer  10.89.0.11  ok   haproxy, keepalived");
    });

    it("name what is wrong, in the row and as a sentence", () => {
        const text = statusTable(statusReport(observation(withDeadHost)), noColours);
        assert.match(lineOf(text, "cp2   control-plane"), /unreachable\s+-$/);
        assert.match(text, /^PROBLEM cp2: cannot connect to SSH/m);
        assert.match(
            text.split("\n").at(-1) ?? "",
            /^cluster sample is not healthy: 1 problem with 1 related finding \(/,
        );
    });

    it("show each server with a column for each load balancer", () => {
        const text = statusTable(
            statusReport(
                observation(({ balancers }) => ({
                    balancers: {
                        ...balancers,
                        lb2: querySucceeded([
                            sampleServer("k8s-api", "cp1", { operational: "down", lastCheck: "L4TOUT" }),
                            sampleServer("k8s-api", "cp2", {
                                administrative: "maint",
                                operational: "down",
                                sessions: 0,
                            }),
                        ]),
                    },
                })),
            ),
            noColours,
        );
        assert.match(lineOf(text, "k8s-api/cp1"), /up, 3 sessions\s+down \(L4TOUT\)$/);
        assert.match(lineOf(text, "k8s-api/cp2"), /up, 3 sessions\s+maint, 0 sessions$/);
        assert.match(lineOf(text, "k8s-api/cp3"), /up, 3 sessions\s+missing$/);
    });

    it("show versions that differ by host", () => {
        const text = statusTable(
            statusReport(
                observation(({ apiServers }) => ({
                    apiServers: { ...apiServers, versions: { ...apiServers.versions, cp3: querySucceeded("v1.35.4") } },
                })),
            ),
            noColours,
        );
        assert.match(lineOf(text, "kube-apiserver"), /v1\.36\.3\s+v1\.36\.3 on 2 hosts; v1\.35\.4 on cp3$/);
    });

    it("count a single host in the singular", () => {
        const [cp2, cp3] = [querySucceeded("v1.35.4"), querySucceeded("v1.35.4")];
        const facts = observation(({ apiServers }) => ({
            apiServers: { ...apiServers, versions: { ...apiServers.versions, cp2, cp3 } },
        }));
        assert.match(lineOf(statusTable(statusReport(facts), noColours), "kube-apiserver"), /v1\.36\.3 on 1 host;/);
    });

    it("show when the kubeconfig's certificate expires, and who renews it", () => {
        const text = statusTable(statusReport(observation(kubeconfig(40.5))), noColours);
        assert.match(lineOf(text, "(kubeconfig)"), /40\s+client certificate\s+pulumi up$/);
    });

    it("print who renews a certificate in standard terms, while JSON keeps the released values", () => {
        const foreign = querySucceeded([{ path: "/etc/kubernetes/pki/own.crt", notAfter: NOW, serial: "01" }]);
        const report = statusReport(
            observation(({ certificates }) => ({ certificates: { ...certificates, w1: foreign } })),
        );
        assert.equal(report.certificates.find(({ host }) => host === "w1")?.renewedBy, "unmanaged");
        assert.match(statusTable(report, noColours), /own\.crt +unmanaged$/m);
    });

    it("show Velero's last backup, and nothing without Velero", () => {
        const withBackups = (...schedules: BackupSchedule[]) =>
            statusTable(statusReport(observation(kubernetes(() => ({ backupSchedules: schedules })))), noColours);
        assert.match(lineOf(withBackups(sampleBackups()), "kube-system/velero"), /Completed\s+2026-11-21 01:00$/);
        const before = sampleBackups({ createdAt: NOW, last: undefined, completedAt: undefined });
        assert.match(lineOf(withBackups(before), "kube-system/velero"), /velero\s+-\s+-$/);
        assert.doesNotMatch(withBackups(), /velero/i);
    });

    it("use colours only on a terminal that supports them", () => {
        assert.equal(paintFor({ isTTY: true }, {}), colours);
        assert.equal(paintFor({ isTTY: true }, { NO_COLOR: "" }), colours);
        assert.equal(paintFor({ isTTY: true }, { NO_COLOR: "1" }), noColours);
        assert.equal(paintFor({ isTTY: true }, { TERM: "dumb" }), noColours);
        assert.equal(paintFor({}, {}), noColours);
        assert.match(statusTable(statusReport(observation()), colours), /\u001b\[32mhealthy/);
    });
});

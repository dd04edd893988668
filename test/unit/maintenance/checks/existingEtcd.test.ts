import assert from "node:assert/strict";
import { openEtcdControl } from "../../../../maintenance/adapters/etcd/etcdControl";
import { openEtcd } from "../../../../maintenance/adapters/etcd/etcdctl";
import { inventoryHost } from "../../../../maintenance/adapters/ssh/inventoryHost";
import { querySucceeded, queryFailed } from "../../../../maintenance/checks/facts/queryResult";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { statusFindings } from "../../../../maintenance/report/statusReport";
import { Duration } from "../../../../model/duration";
import { uninstalledProgram } from "../../../../steps/snapshot/uninstalledProgram";
import { fakeClock } from "../../../fakes/fakeClock";
import { FakeRemote } from "../../../fakes/fakeRemote";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { observationPorts } from "../../../fakes/observationPorts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { healthyFacts } from "../../../fakes/sampleFacts";
import { bashHost } from "../../steps/bashHost";

const inventory = sampleInventory();
const healthy = healthyFacts(inventory);
const late = queryFailed("no response within 6s");
const onAll = (answer) => ({ cp1: answer, cp2: answer, cp3: answer });
const factsWith = (etcd, others = {}) => ({ ...healthy, ...others, etcd: { ...healthy.etcd, ...etcd } });
const causes = (facts) =>
    statusFindings({ inventory, facts })
        .filter(({ causedBy }) => causedBy === null)
        .map(({ subject, found, next }) => `${subject}: ${found}; ${next}`)
        .join("\n");

describe("the status of etcd with a voter that never started", () => {
    const listWith = (peerUrl = "https://192.0.2.9:2380") =>
        querySucceeded([
            ...healthy.etcd.members.cp1.value,
            { id: "f00d", name: "", peerUrls: [peerUrl], clientUrls: [], learner: false, started: false },
        ]);

    it("names the member if the first query for the list times out", async () => {
        const ports = observationPorts(inventory, healthy);
        let queries = 0;
        ports.etcd.members = () =>
            ++queries <= 3 ? Promise.reject(new Error("timed out")) : Promise.resolve(listWith().value);
        assert.match(
            causes(await gatherFacts(inventory, ports, { timeout: Duration.seconds(60), clock: fakeClock() })),
            /f00d.*never started/,
        );
    });

    it("names the member if the first host has an outdated list", () => {
        const members = { ...onAll(listWith()), cp1: healthy.etcd.members.cp1 };
        assert.match(
            causes(factsWith({ members, health: { ...healthy.etcd.health, cp1: late } })),
            /f00d.*never started/,
        );
    });

    it("does not mistake it for the member of a host with the same address", () => {
        const members = onAll(listWith(inventory.etcd.members[0].peerUrl.replace("2380", "2382")));
        assert.match(causes(factsWith({ members })), /member f00d: .*never started/);
    });

    it("names the member when it costs the quorum", () => {
        const others = {
            units: { ...healthy.units, cp3: late },
            etcdData: { ...healthy.etcdData, cp3: querySucceeded(false) },
            apiServers: { ...healthy.apiServers, direct: onAll(late), endpoint: late },
        };
        const text = causes(
            factsWith({ members: onAll(listWith()), status: onAll(late), health: onAll(late) }, others),
        );
        assert.match(
            text,
            /quorum is lost \(cp3 unreachable, voter f00d at https:..192.0.2.9:2380 has never started\); bring back cp3/,
        );
    });

    it("does not advise disaster recovery while an API server is ready", () => {
        const text = causes(factsWith({ members: onAll(late), status: onAll(late), health: onAll(late) }));
        assert.match(text, /member list.*--timeout/);
        assert.doesNotMatch(text, /recover/);
    });
});

describe("etcd 3.5, whose status has no quota", () => {
    async function findings(dbSize, metrics) {
        const stdout = JSON.stringify([{ Status: { header: { member_id: 1 }, version: "3.5.16", dbSize } }]);
        const remote = new FakeRemote({ "endpoint status": { stdout }, "/metrics": metrics });
        return causes(
            factsWith({
                status: onAll(
                    querySucceeded(await openEtcdControl(openEtcd(remote), inventory, fakeClock()).status("cp1")),
                ),
            }),
        );
    }

    it("is compared with the quota in its metrics", async () => {
        assert.match(
            await findings(1.21e7, { stdout: "etcd_server_quota_backend_bytes 1e+07\n" }),
            /fills 121 % of the quota/,
        );
    });

    it("is compared with the default quota if its metrics cannot be read", async () => {
        assert.match(await findings(2 ** 31, { code: 1 }), /fills 100 % of the default quota/);
    });
});

describe("a snapshot of a host whose keys are outside its PKI directory", () => {
    const host = bashHost();

    it("has etcd's CA and the keys that the manifests name", () => {
        const cluster = kubeadmInventory({
            pkiDirectory: "/etc/kubernetes/ssl",
            etcdCaFile: "/etc/kubernetes/etcd/ca.pem",
        });
        for (const file of ["ssl/ca.crt", "etcd/ca.pem", "etcd/ca-key.pem", "tokens.key"])
            host().write(`/etc/kubernetes/${file}`, `${file}\n`);
        host().write(
            "/etc/kubernetes/manifests/kube-apiserver.yaml",
            `    - --service-account-signing-key-file=${host().at("/etc/kubernetes/tokens.key")}\n`,
        );
        const program = uninstalledProgram(["create"], cluster, inventoryHost(cluster, "cp1"));
        const show = 'gather && cat "$kubernetes"/pki/{ca.crt,etcd/ca.crt,etcd/ca.key,sa.key}';
        const { stdout, stderr } = host().run(
            `set -- create\n${program.slice(0, program.lastIndexOf("case $1 in"))}${show}`,
        );
        assert.equal(stdout, "ssl/ca.crt\netcd/ca.pem\netcd/ca-key.pem\ntokens.key\n", stderr);
    });
});

import assert from "node:assert/strict";
import type { CertsFacts } from "../../../../../maintenance/actions/certs/planCerts";
import { checkedRenewal } from "../../../../fakes/checkedPlans";
import { renewerOf } from "../../../../../maintenance/ports/certificates";
import type { EtcdView } from "../../../../../maintenance/ports/etcd";
import { Duration } from "../../../../../model/duration";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { inventoryWithExternalEtcd, inventoryWithPound } from "../../../../fakes/sampleCluster";
import { sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";
import { certifiedHosts } from "../../../../../maintenance/checks/facts/topology";

const NOW = new Date("2026-11-21T12:00:00Z");
const inDays = (days: number) => new Date(NOW.getTime() + days * 86_400_000);
const month = Duration.seconds(30 * 86_400);

function plan(
    ends: Readonly<Record<string, number | string>> = {},
    within?: Duration,
    hosts: readonly string[] = [],
    change: Partial<CertsFacts> = {},
) {
    const facts = { ...sampleDisruptionFacts(), ...change };
    const names = certifiedHosts(facts.inventory).map(({ name }) => name);
    const certificates: CertsFacts["certificates"] = Object.fromEntries(
        names.map((name) => {
            const end = ends[name] ?? 300;
            const path = "/etc/kubernetes/pki/apiserver.crt";
            return [name, typeof end === "string" ? end : [{ path, notAfter: inDays(end), serial: "01" }]];
        }),
    );
    return checkedRenewal({ ...facts, certificates }, { selection: { hosts, within }, now: NOW, runId: "run-1" });
}

const steps = (planned: ReturnType<typeof plan>) =>
    planned.kind === "plan" ? planned.plan.steps.flatMap(({ hosts }) => hosts) : planned.blockers;

describe("the plan of a certificate renewal", () => {
    it("has every control plane, etcd's leader last, then every worker, one at a time", () => {
        const leader = (sampleDisruptionFacts().etcd as EtcdView).leader!;
        const names = steps(plan());
        assert.deepEqual(names.slice(0, 3).sort(), ["cp1", "cp2", "cp3"]);
        assert.equal(names[2], leader);
        assert.deepEqual(names.slice(3), ["w1", "w2", "w3"]);
    });

    it("starts with the external etcd hosts, the leader last", () => {
        const facts = sampleDisruptionFacts({}, inventoryWithExternalEtcd());
        assert.deepEqual(steps(plan({}, undefined, [], facts)), ["e1", "e3", "e2", "cp1", "cp2", "w1", "w2", "w3"]);
    });

    it("finishes with load balancers that have certificates, the VIP's owner last", () => {
        const change = { inventory: inventoryWithPound(), addressOwners: ["lb1"] };
        assert.deepEqual(steps(plan({}, undefined, [], change)).slice(-3), ["w3", "lb2", "lb1"]);
    });

    it("has only hosts with a certificate that expires soon enough, and explains the others", () => {
        const planned = plan({ cp2: 29, w3: -1 }, month);
        assert.deepEqual(steps(planned), ["cp2", "w3"]);
        assert.ok(planned.kind === "plan" && planned.plan.skipped.length === 4);
    });

    it("is refused if SSH reaches another node, even for a cordoned worker whose certificate has expired", () => {
        const nodes = sampleDisruptionFacts().nodes.map((node) => ({
            ...node,
            bootId: node.name,
            ...(node.name === "w1" && { ready: false, cordoned: true }),
        }));
        const stepsWithBootId = (bootId: string) =>
            steps(plan({ w1: -1 }, month, [], { nodes, bootIds: { w1: bootId } }));
        assert.deepEqual(stepsWithBootId("a later boot"), ["w1"]);
        assert.match(stepsWithBootId("w2").join(), /SSH reached the node w2 instead/);
    });

    it("ignores CAs, which it cannot renew", () => {
        const facts = {
            ...sampleDisruptionFacts(),
            certificates: {} as Record<string, CertsFacts["certificates"][string]>,
        };
        for (const { name } of facts.inventory.hosts)
            facts.certificates[name] = [{ path: "/etc/kubernetes/pki/ca.crt", notAfter: inDays(1), serial: "01" }];
        const options = { selection: { hosts: [], within: month }, now: NOW, runId: "run-1" };
        assert.deepEqual(steps(checkedRenewal(facts, options)), []);
    });

    it("is refused if a selected host's certificates cannot be read", () => {
        assert.deepEqual(steps(plan({ w1: "no SSH" })), [
            "the certificates of w1 cannot be read (no SSH): bring it back",
        ]);
        assert.deepEqual(steps(plan({ w1: "no SSH" }, undefined, ["w2"])), ["w2"]);
    });

    it("includes a host whose node is not ready, since its certificate may be the cause, and then no other host", () => {
        const nodes = sampleDisruptionFacts().nodes.map((node) =>
            node.name === "w1" ? { ...node, ready: false } : node,
        );
        assert.deepEqual(steps(plan({}, undefined, ["w1"], { nodes })), ["w1"]);
        assert.match(steps(plan({}, undefined, ["w2"], { nodes })).join(), /w1: the node is not Ready/);
    });

    it("names hosts with expired certificates, which may be what blocks the others", () => {
        const apiServers = { ...sampleDisruptionFacts().apiServers, cp1: "etcd failed" };
        assert.match(
            steps(plan({ cp1: -1 }, undefined, [], { apiServers })).at(-1) ?? "",
            /^certificates of cp1 have expired, .* run `quorate certs renew --host cp1` first$/,
        );
        assert.deepEqual(steps(plan({ cp1: -1 }, undefined, ["cp1"], { apiServers })), ["cp1"]);
    });

    it("is refused for unready pods that a returning host would wait for", () => {
        const faults = [{ node: "w1", text: "DaemonSet gpu/exporter is not ready" }];
        assert.deepEqual(steps(plan({}, undefined, ["w1"], { faults })), [
            "DaemonSet gpu/exporter is not ready, and w1 would wait for that: fix it first",
        ]);
        assert.deepEqual(steps(plan({}, undefined, ["w2"], { faults })), ["w2"]);
    });
});

describe("the plan of a certificate renewal on another installer's hosts", () => {
    const certificate = (path: string, isUnmanaged = false) => ({
        path,
        notAfter: inDays(9),
        serial: "01",
        isUnmanaged,
    });
    const API = "/etc/kubernetes/ssl/apiserver.crt";

    function planWith(changed: CertsFacts["certificates"]) {
        const facts = sampleDisruptionFacts({}, { ...kubeadmInventory(), installer: "kubespray" });
        const all = Object.fromEntries(certifiedHosts(facts.inventory).map(({ name }) => [name, [certificate(API)]]));
        const options = { selection: { hosts: [], within: month }, now: NOW, runId: "run-1" };
        return checkedRenewal({ ...facts, certificates: { ...all, ...changed } }, options);
    }

    it("is refused, with the manual procedure, if any control plane lacks the CA's key", () => {
        assert.match(steps(planWith({ cp3: [certificate(API, true)] })).join(), /missing on cp3.*generate-csr/);
    });

    it("renews the other certificates if another tool manages etcd's, and reports that", () => {
        const planned = planWith({
            cp1: [certificate(API), certificate("/etc/ssl/etcd/ssl/member-cp1.pem", true)],
            w2: [certificate("/etc/kubernetes/kubelet.conf", true)],
        });
        assert.ok(planned.kind === "plan");
        assert.deepEqual(steps(planned).toSorted(), ["cp1", "cp2", "cp3", "w1", "w3"]);
        assert.deepEqual(planned.plan.skipped, [{ host: "w2", why: "another tool manages its certificates" }]);
        assert.match(planned.warnings.join(), /etcd's certificates on cp1 are not renewed; .*Kubespray's cluster\.yml/);
    });
});

describe("the tool that renews a certificate", () => {
    for (const [path, who] of [
        ["/etc/kubernetes/pki/apiserver-kubelet-client.crt", "quorate certs renew"],
        ["/var/lib/kubelet/pki/kubelet-client-current.pem", "kubelet"],
        ["/etc/kubernetes/pki/etcd/ca.crt", "not renewable"],
        ["/etc/haproxy/quorate/certificates/endpoint.pem", "quorate certs renew"],
        ["/etc/kubernetes/pki/etcd/backup-client.crt", "unmanaged"],
    ] as const) {
        it(`is determined by its file: ${path}`, () => assert.equal(renewerOf(path), who));
    }
});

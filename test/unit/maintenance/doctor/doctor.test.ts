import assert from "node:assert/strict";
import { diagnose } from "../../../../maintenance/doctor/diagnose";
import { previousBootWarnings } from "../../../../maintenance/doctor/hostWarnings";
import { doctorText } from "../../../../maintenance/doctor/doctorText";
import { examine } from "../../../../maintenance/doctor/examination";
import { noColours } from "../../../../maintenance/report/paint";
import { FakeRemote } from "../../../fakes/fakeRemote";
import { cluster, crashedPod, pod, probes, READY, service } from "./sampleExamination";

const FLANNEL = { "flannel.alpha.coreos.com/kube-subnet-manager": "true" };
const rules = async (examined, focus?) => (await diagnose(examined, [], probes, focus)).map(({ rule }) => rule);

describe("quorate doctor", () => {
    it("finds nothing in a healthy cluster, or in a pod that its host's reboot has stopped", async () => {
        assert.deepEqual(await rules(cluster({ pods: [crashedPod({ reason: "Unknown", exitCode: 255 })] })), []);
    });

    it("takes no container for crashed that was lost with its host's disk", async () => {
        const lost = crashedPod({ reason: "ContainerStatusUnknown", exitCode: 137 });
        assert.deepEqual(await rules(cluster({ pods: [lost] })), []);
    });

    it("names a Ready node that waits for a cloud controller manager", async () => {
        const taints = [{ key: "node.cloudprovider.kubernetes.io/uninitialized", effect: "NoSchedule" }];
        const nodes = [{ metadata: { name: "w1" }, spec: { taints }, status: { conditions: READY } }];
        assert.deepEqual(await rules({ ...cluster(), nodes }), ["node-uninitialized"]);
    });

    for (const [rule, lines] of Object.entries({
        drill: { drill: ["active"], unit: ["kubelet inactive"] },
        "disk-full": { disk: ["/var/lib/kubelet  12%  97%"], unit: ["kubelet failed"] },
        "hung-mount": { "hung-mount": ["/mnt/nfs"], kubelet: ["timed out"] },
        "kernel-error": { kernel: ["nf_conntrack: nf_conntrack: table full, dropping packet"] },
        "containerd-stopped": { unit: ["containerd inactive", "kubelet activating"] },
        "kubelet-failing": { unit: ["kubelet activating"], "journal kubelet": ["E1121 unknown flag"] },
        "services-unreachable": { dns: ["no address from 10.96.0.10"] },
    })) {
        it(`names ${rule} on a host, and not its symptoms`, async () => {
            const found = await diagnose(cluster({ lines, pods: [crashedPod({ exitCode: 1 })] }), [], probes);
            assert.deepEqual(
                found.map(({ subject, rule, affects }) => [subject, rule, affects]),
                [["node w1", rule, ["pod shop/web-0"]]],
            );
        });
    }

    it("names IPv6 forwarding that is off only on a node whose pods have IPv6", async () => {
        const found = (...podCIDRs) => {
            const nodes = [{ metadata: { name: "w1" }, spec: { podCIDRs }, status: { conditions: READY } }];
            return rules({ ...cluster({ lines: { sysctl: ["net.ipv6.conf.all.forwarding = 0"] } }), nodes });
        };
        assert.deepEqual(
            [await found("10.244.1.0/24"), await found("10.244.1.0/24", "fd00::/64")],
            [[], ["sysctl-off"]],
        );
    });

    it("does not advise on kube-proxy or a bridge where the operator's CNI plugin replaces them", async () => {
        const sysctl = ["net.bridge.bridge-nf-call-iptables = 0"];
        const examined = cluster({ lines: { dns: ["no address from 10.96.0.10"], sysctl } });
        Object.assign(examined.inventory, {
            network: { ...examined.inventory.network, mode: "none", kubeProxy: false },
        });
        const [{ rule, next }] = await diagnose(examined, [], probes);
        assert.equal(rule, "services-unreachable");
        assert.match(next, /your CNI plugin/);
        assert.doesNotMatch(next, /kube-proxy/);
    });

    for (const [rule, annotations, lines] of [
        ["flannel-annotations", {}, { bridge: ["10.244.1.1"] }],
        ["stale-bridge", FLANNEL, { bridge: ["10.244.9.1"] }],
    ] as const) {
        it(`names ${rule} on a Node that has registered again, and not the other nodes' routes`, async () => {
            const examined = cluster({ lines: { ...lines, route: ["10.244.2.0/24"] } });
            examined.hosts.w2.lines.route = annotations === FLANNEL ? ["10.244.1.0/24"] : [];
            examined.nodes = [annotations, FLANNEL].map((annotations, index) => ({
                metadata: { name: `w${index + 1}`, annotations },
                spec: { podCIDR: `10.244.${index + 1}.0/24` },
                status: { conditions: READY },
            }));
            assert.deepEqual(
                (await diagnose(examined, [], probes)).map(({ subject, rule, next }) => [subject, rule, next]),
                [["node w1", rule, "run `quorate reconcile`"]],
            );
        });
    }

    it("names an unfinished package installation last, and blames no pod's failure on it", async () => {
        const warning = { severity: "warning", causedBy: null, subject: "w1", found: "", expected: "", next: "" };
        const status = ["package-installation", "deleted-libraries"].map((check) => ({ ...warning, check }));
        const findingsFor = async (focus?) => {
            const examined = cluster({ pods: [crashedPod({ reason: "OOMKilled", exitCode: 137 })] });
            return (await diagnose(examined, status, probes, focus)).map(({ rule }) => rule);
        };
        assert.deepEqual(await findingsFor(), ["out-of-memory", "package-installation"]);
        assert.deepEqual(await findingsFor({ kind: "node", name: "w1" }), ["package-installation"]);
        assert.deepEqual(await findingsFor({ kind: "node", name: "w2" }), []);
    });

    describe("with what the hardened preset breaks", () => {
        const REJECTED =
            'pods "helper-pod-create-pvc-1" is forbidden: violates PodSecurity "baseline:latest": hostPath';
        const findingsFor = async (examined) =>
            (await diagnose(examined, [], probes)).map(({ rule, next }) => `${rule}: ${next}`);
        const pendingPod = (spec, conditions = []) => ({
            ...pod("shop", "db", {}, { phase: "Pending", conditions }, { creationTimestamp: "2026-11-21T11:58:00Z" }),
            spec,
        });
        const ofClaim = (namespace, name) => ({
            reason: "ProvisioningFailed",
            message: `failed to provision volume with StorageClass "local-path": ${REJECTED}`,
            involvedObject: { kind: "PersistentVolumeClaim", namespace, name, uid: "claim" },
        });
        const volumes = [
            { name: "a", persistentVolumeClaim: { claimName: "data" } },
            { name: "scratch", ephemeral: {} },
        ];

        it("names the key for a provisioner's rejected helper pod, while the scheduler waits for the volume", async () => {
            for (const claim of ["data", "db-scratch"]) {
                const examined = cluster({ pods: [pendingPod({ volumes })], events: [ofClaim("shop", claim)] });
                assert.match(
                    (await findingsFor(examined)).join(),
                    /^provisioner-refused: .*security\.privilegedNamespaces/,
                );
            }
        });

        it("does not blame another namespace's claim, or an earlier rejection", async () => {
            const events = [ofClaim("other", "data")];
            assert.deepEqual(await rules(cluster({ pods: [pendingPod({ volumes })], events })), ["no-scheduler"]);
            const full = pendingPod({ volumes }, [{ type: "PodScheduled", message: "3 Insufficient cpu" }]);
            assert.deepEqual(await rules(cluster({ pods: [full], events: [ofClaim("shop", "data")] })), [
                "no-capacity",
            ]);
        });

        it("names the key for a workload's rejected pods", async () => {
            const metadata = { namespace: "rook", name: "osd", uid: "osd" };
            const events = [{ reason: "FailedCreate", message: REJECTED, involvedObject: metadata }];
            const workloads = [{ kind: "daemonset", metadata, podLabels: {}, wanted: 1, created: 0 }];
            const [text] = await findingsFor({ ...cluster({ events }), workloads });
            assert.match(text, /^pods-refused: .*add rook to `security\.privilegedNamespaces`/);
        });

        it("names the key for Multus's expired token, and not for its other errors", async () => {
            const failing = (error) => {
                const message = `plugin type="multus" failed (add): Multus: [shop/db/1]: error waiting for pod: ${error}`;
                const events = [{ reason: "FailedCreatePodSandBox", message, involvedObject: { uid: "db" } }];
                return cluster({ pods: [pendingPod({ nodeName: "w1" })], events });
            };
            const [text] = await findingsFor(failing("Unauthorized"));
            assert.match(text, /^multus-token: .*security\.extendTokenExpiration: true/);
            assert.deepEqual(await rules(failing("timed out")), ["pod-sandbox"]);
        });
    });

    it("names a copy of a manifest", async () => {
        const copy = { check: "manifest-copies", severity: "warning", causedBy: null, subject: "cp1", expected: "" };
        const [{ cause, next }] = await diagnose(cluster({}), [{ ...copy, found: "etcd.bak", next: "move" }], probes);
        assert.deepEqual([cause, next], ["etcd.bak", "move"]);
    });

    it("names the host whose clock differs from the others", async () => {
        const [{ subject, evidence }] = await diagnose(cluster({ offset: -90 }), [], probes);
        assert.deepEqual([subject, evidence], ["node w1", ["it is 90.0 s behind the median of all hosts"]]);
    });

    it("reports replicas that fail in the same way once, with the previous log", async () => {
        const owned = { ownerReferences: [{ uid: "web" }] };
        const pods = ["web-0", "web-1"].map((name) => crashedPod({ reason: "OOMKilled", exitCode: 137 }, name, owned));
        const [{ rule, log, affects }, ...others] = await diagnose(cluster({ pods }), [], probes);
        assert.deepEqual([rule, log, affects, others], ["out-of-memory", ["the last line"], ["pod shop/web-1"], []]);
    });

    it("reports a node's problem that no rule explains, along with other findings and only for that node", async () => {
        const problem = { severity: "problem", causedBy: null, found: "", expected: "", next: "" };
        const status = [
            { ...problem, check: "nodes", subject: "w2" },
            { ...problem, check: "daemonsets", subject: "kube-system/flannel", host: "cp2" },
        ];
        const findingsFor = async (focus?) =>
            (await diagnose(cluster({ pods: [crashedPod({ exitCode: 1 })] }), status, probes, focus)).map(
                ({ rule }) => rule,
            );
        assert.deepEqual(await findingsFor(), ["crash", "nodes"]);
        assert.deepEqual(await findingsFor({ kind: "node", name: "w2" }), ["nodes"]);
        assert.deepEqual(await findingsFor({ kind: "node", name: "cp2" }), ["daemonsets"]);
        assert.deepEqual(await findingsFor({ kind: "node", name: "cp1" }), []);
    });

    it("limits its findings to a named object, and refuses an unknown or ambiguous name", async () => {
        const examined = cluster({
            pods: [crashedPod({ exitCode: 1 })],
            services: ["a", "b"].map((namespace) => service(namespace, "web", { app: "none" })),
        });
        assert.deepEqual(await rules(examined, { kind: "service", name: "web", namespace: "a" }), ["selector"]);
        await assert.rejects(rules(examined, { kind: "service", name: "web" }), /exists in a, b/);
        await assert.rejects(rules(examined, { kind: "pod", name: "web-9" }), /does not exist/);
    });

    it("reports a workload that is scaled to zero only on request", async () => {
        const workloads = [{ metadata: { namespace: "a" }, podLabels: { app: "web" }, wanted: 0, created: 0 }];
        const examined = { ...cluster({ services: [service("a", "web", { app: "web" })] }), workloads };
        assert.deepEqual(await rules(examined), []);
        assert.deepEqual(await rules(examined, { kind: "service", name: "web" }), ["selector"]);
    });

    it("ignores an empty floppy drive", async () => {
        assert.deepEqual(await rules(cluster({ lines: { kernel: ["I/O error, dev fd0, sector 0"] } })), []);
    });

    it("copies no text from an event into an advised command", async () => {
        const events = [{ reason: "FailedCreate", message: "quota", involvedObject: { uid: "u", name: "x; reboot" } }];
        const metadata = { namespace: "a", name: "web", uid: "u" };
        const workloads = [{ kind: "replicaset", metadata, podLabels: {}, wanted: 1, created: 0 }];
        const [{ next }] = await diagnose({ ...cluster({ events }), workloads }, [], probes);
        assert.equal(next, "run `kubectl -n a describe replicaset web`");
    });

    it("keeps a pod's log from controlling the terminal", async () => {
        const log = async () => ["\u001b]0;title\u0007\u001b[2J"];
        const found = await diagnose(cluster({ pods: [crashedPod({ exitCode: 1 })] }), [], { ...probes, log });
        assert.ok(!doctorText(found, noColours).includes("\u001b"));
    });
});

describe("quorate doctor, with a worker that has lost power", () => {
    const terminatingPod = (name, kind, volumes = []) => {
        const metadata = { deletionTimestamp: "2026-11-21T11:50:00Z", ownerReferences: [{ kind, uid: name }] };
        const own = pod("shop", name, {}, {}, metadata);
        return { ...own, spec: { ...own.spec, volumes } };
    };
    const DATABASE = terminatingPod("db-0", "StatefulSet");
    const WEB = terminatingPod("web-a", "ReplicaSet");

    function powerLoss(pods, outOfService = []) {
        const examined = cluster({ pods });
        examined.nodes[0].status = { conditions: [{ type: "Ready", status: "Unknown" }] };
        examined.hosts.w1 = "no route to host";
        for (const name of outOfService) delete examined.hosts[name];
        return { ...examined, inventory: { ...examined.inventory, outOfService } };
    }

    it("advises --timeout if the host may only be slow", async () => {
        const examined = powerLoss([]);
        examined.hosts.w1 = "cannot connect to SSH at 10.89.0.31:22: no response within 4200ms";
        const [host] = await diagnose(examined, [], probes);
        assert.match(host.next, /check its power.*raise --timeout/);
    });

    it("advises the out-of-service taint for a StatefulSet's pod, only if the host is off", async () => {
        const [host, stuck] = await diagnose(powerLoss([DATABASE, WEB]), [], probes);
        assert.deepEqual([host.rule, host.affects], ["host-unreachable", ["pod shop/web-a"]]);
        assert.deepEqual([stuck.subject, stuck.rule], ["pod shop/db-0", "node-shutdown"]);
        assert.match(doctorText([stuck], noColours), /turn w1 off, then run `quorate fence w1 --is-off`/);
    });

    it("advises the fence agent of a host that has one", async () => {
        const examined = powerLoss([DATABASE]);
        const hosts = examined.inventory.hosts.map((host) => ({ ...host, power: { agent: "/a", options: {} } }));
        const [, stuck] = await diagnose({ ...examined, inventory: { ...examined.inventory, hosts } }, [], probes);
        assert.match(stuck.next, /^run `quorate fence w1`, .* `quorate repair w1`/);
    });

    it("shows why it died once it is back", () => {
        const log = ["Kernel panic - not syncing: Fatal exception"];
        const lines = { "abrupt-boot": ["2026-11-21T12:00:00Z"], "previous-kernel": log };
        const warnings = previousBootWarnings({ hosts: { w1: { lines }, w2: { lines: {} }, w3: "no route" } });
        assert.match(doctorText(warnings, noColours), /^1\. host w1: .* with a kernel panic\n.*\n +Log: +Kernel panic/);
        assert.equal(warnings.length, 1);
    });

    it("advises it for any pod that holds a PersistentVolumeClaim", async () => {
        const pods = [terminatingPod("pg-1", "Cluster", [{ persistentVolumeClaim: { claimName: "pg-1" } }])];
        assert.deepEqual(await rules(powerLoss(pods)), ["host-unreachable", "node-shutdown"]);
    });

    it("advises it for each node of a StatefulSet", async () => {
        const examined = powerLoss([DATABASE, { ...DATABASE, spec: { nodeName: "w2" } }], ["w1", "w2"]);
        examined.nodes.push({ ...examined.nodes[0], metadata: { name: "w2" } });
        assert.deepEqual(await rules(examined), ["node-shutdown", "node-shutdown"]);
    });

    it("does not advise it while SSH or kubelet responds, or once the node has it", async () => {
        const lost = powerLoss([DATABASE]);
        assert.deepEqual(await rules({ ...lost, hosts: cluster().hosts }), ["node-condition"]);
        assert.deepEqual(await rules({ ...lost, nodes: cluster().nodes }), ["host-unreachable"]);
        lost.nodes[0].spec = { taints: [{ key: "node.kubernetes.io/out-of-service" }] };
        assert.deepEqual(await rules(lost), ["host-unreachable"]);
    });

    it("reports only the stateful pod if the worker is out of service", async () => {
        assert.deepEqual(await rules(powerLoss([WEB], ["w1"])), []);
        assert.deepEqual(await rules(powerLoss([WEB, DATABASE], ["w1"])), ["node-shutdown"]);
    });

    it("explains such a worker or its pod on request", async () => {
        for (const focus of [
            { kind: "node", name: "w1" },
            { kind: "pod", name: "web-a" },
        ])
            assert.deepEqual(await rules(powerLoss([WEB], ["w1"]), focus), ["out-of-service"]);
    });

    it("still examines the pods of such a worker while its node is ready", async () => {
        const examined = { ...powerLoss([crashedPod({ exitCode: 1 })], ["w1"]), nodes: cluster().nodes };
        assert.deepEqual(await rules(examined), ["crash"]);
    });

    it("does not connect to such a worker, and names it", async () => {
        const remote = new FakeRemote({ "": {} });
        await examine(powerLoss([], ["w1"]).inventory, remote, { call: async () => Buffer.from("{}") });
        const workers = remote.requests.map(({ host }) => host).filter((host) => host.startsWith("w"));
        assert.deepEqual(new Set(workers), new Set(["w2", "w3"]));
        assert.equal(doctorText([], noColours, ["w1"]), "Skipped, out of service: w1\n\nNo problem found.");
    });
});

describe("quorate doctor on another installer's cluster", () => {
    async function advice(examined, focus?) {
        const inventory = { ...examined.inventory, installer: "kubeadm", outOfService: ["w2"] };
        const [{ evidence, next }] = await diagnose({ ...examined, inventory }, [], probes, focus);
        assert.doesNotMatch([...evidence, next].join("\n"), /stack|pulumi|`security\.|`registries`/i);
        return next;
    }
    const message = 'pods "a" is forbidden: violates PodSecurity "baseline:latest": hostPath';
    const pendingPod = (status = {}) => pod("shop", "db", {}, { phase: "Pending", conditions: [], ...status });

    it("names the cluster file for a worker that is out of service", async () => {
        assert.match(await advice(cluster(), { kind: "node", name: "w2" }), /`outOfService` key in the cluster file$/);
    });

    it("names the container runtime for an image that cannot be pulled", async () => {
        const containerStatuses = [{ name: "app", state: { waiting: { reason: "ErrImagePull" } } }];
        assert.match(await advice(cluster({ pods: [pendingPod({ containerStatuses })] })), /container runtime/);
    });

    it("names the namespace's label for pods that Pod Security refuses", async () => {
        const metadata = { namespace: "rook", name: "osd", uid: "osd" };
        const refused = cluster({ events: [{ reason: "FailedCreate", message, involvedObject: metadata }] });
        const workloads = [{ kind: "daemonset", metadata, podLabels: {}, wanted: 1, created: 0 }];
        assert.match(await advice({ ...refused, workloads }), /label rook with `pod-security.*enforce=privileged`$/);
        const involvedObject = { kind: "PersistentVolumeClaim", namespace: "shop", name: "data" };
        const pods = [
            { ...pendingPod(), spec: { volumes: [{ name: "a", persistentVolumeClaim: { claimName: "data" } }] } },
        ];
        const unprovisioned = cluster({ pods, events: [{ reason: "ProvisioningFailed", message, involvedObject }] });
        assert.match(await advice(unprovisioned), /^label the provisioner's namespace .*enforce=privileged`$/);
    });

    it("names the API server's flag for Multus's expired token", async () => {
        const message = "Multus: [shop/db/1]: error waiting for pod: Unauthorized";
        const events = [{ reason: "FailedCreatePodSandBox", message, involvedObject: { uid: "db" } }];
        assert.match(
            await advice(cluster({ pods: [pendingPod()], events })),
            /--service-account-extend-token-expiration/,
        );
    });

    it("does not report that there is no problem above a gap", () => {
        const gap = { id: "nftables", hosts: ["lb1"], affects: [], problem: "nft is missing", edits: [], next: "fix" };
        assert.match(
            doctorText([], noColours, [], [gap]),
            /^Nothing is failing now\.\n\nWarning: requests can fail during maintenance\.\n\nGap nftables on lb1\n/,
        );
    });
});

describe("the annotation quorate.dev/doctor-ignore", () => {
    function diagnoseAnnotated(value) {
        const annotations = { "quorate.dev/doctor-ignore": value };
        const readOnly = service("shop", "db-ro", { role: "replica" });
        Object.assign(readOnly.metadata, { annotations });
        return cluster({ services: [readOnly], pods: [crashedPod({ exitCode: 1 }, "web-0", { annotations })] });
    }

    it("silences the rules that it lists, and no others", async () => {
        assert.deepEqual(await rules(diagnoseAnnotated("selector")), ["crash"]);
        assert.deepEqual(await rules(diagnoseAnnotated("selector, crash")), []);
        assert.deepEqual(await rules(diagnoseAnnotated("node-selector")), ["crash", "selector"]);
    });

    it("does not apply to an object that is named", async () => {
        assert.deepEqual(await rules(diagnoseAnnotated("selector"), { kind: "service", name: "db-ro" }), ["selector"]);
        assert.deepEqual(await rules(diagnoseAnnotated("crash"), { kind: "pod", name: "web-0" }), ["crash"]);
    });

    it("is advised for a Service without pods", async () => {
        const [, { next }] = await diagnose(diagnoseAnnotated(""), [], probes);
        assert.match(
            next,
            /`kubectl -n shop annotate service db-ro quorate.dev\/doctor-ignore=selector,selector-matches`/,
        );
    });
});

import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { parseComparison } from "../../../../maintenance/adapters/host/driftControl";
import { gatherDrift } from "../../../../maintenance/checks/facts/gatherDrift";
import { inService } from "../../../../model/inventory";
import { renderFinalize } from "../../../../steps/controlPlane/controlPlaneScripts";
import { COMPARE, reconcileScript } from "../../../../steps/drift/driftScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const files = [
    { path: "/etc/open.conf", mode: "0644", content: "a = 1\n" },
    { path: "/etc/secret.conf", mode: "0600", content: "password = one\n" },
] as const;

describe("a host's comparison with its baseline", () => {
    const host = bashHost();
    const apply = (change = {}) => host().step({ step: "prepare", hasBaseline: true, files, ...change });
    const runComparison = () => parseComparison("w1", host().run(COMPARE).stdout);
    const drift = () => runComparison().drift.map(({ name, summary, changes }) => [name, summary, ...changes]);

    it("is unknown, and not empty, before pulumi up has recorded one", () => {
        assert.match(runComparison().unknown.join(), /no baseline yet; run pulumi up/);
        apply();
        assert.deepEqual(runComparison(), { drift: [], unknown: [] });
    });

    it("shows edited lines, except those of a file that could hold a secret", () => {
        apply();
        host().write("/etc/open.conf", "a = 2\n");
        host().write("/etc/secret.conf", "password = two\n", 0o644);
        assert.deepEqual(drift(), [
            ["/etc/open.conf", "was edited", "-a = 2", "+a = 1"],
            ["/etc/secret.conf", "was edited"],
        ]);
    });

    it("does not show a version that an upgrade has changed as part of an edit", () => {
        apply({ files: [{ ...files[0], content: "registry.k8s.io/pause:3.10\n", isVersioned: true }] });
        host().write("/var/lib/quorate/release", "pause=3.11\n");
        host().write("/etc/open.conf", "registry.k8s.io/pause:3.11\ngpu\n");
        assert.deepEqual(drift(), [["/etc/open.conf", "was edited", "-gpu"]]);
    });

    it("shows a missing file and another mode until the step reverts them", () => {
        apply();
        rmSync(host().at("/etc/open.conf"));
        host().write("/etc/secret.conf", files[1].content, 0o666);
        assert.deepEqual(drift(), [
            ["/etc/open.conf", "is missing"],
            ["/etc/secret.conf", "has mode 666, expected 600"],
        ]);
        apply({ settings: { QUORATE_REVERT: "/var/lib/quorate/edits/now" } });
        assert.deepEqual(drift(), []);
    });

    it("shows a stopped unit until a repair starts it", () => {
        apply({ body: "declares unit kubelet.service" });
        const started = host().at("/started");
        host().fake(
            "systemctl",
            `case $* in "enable --now"*) touch ${started} ;; *) [ -e ${started} ] || { echo inactive; exit 3; } ;; esac`,
        );
        assert.deepEqual(drift(), [["kubelet.service", "is inactive"]]);
        assert.equal(host().run(reconcileScript([], ["kubelet.service"])).code, 0);
        assert.deepEqual(drift(), []);
    });

    it("forgets a file that the step no longer writes, but not after a failed step", () => {
        apply();
        rmSync(host().at("/etc/secret.conf"));
        assert.equal(apply({ files: [files[0]], body: "false" }).code, 1);
        assert.equal(drift().length, 1);
        apply({ files: [files[0]] });
        assert.deepEqual(drift(), []);
    });

    it("does not compare manifests with settings that pulumi up has not applied", () => {
        host().write("/etc/kubernetes/quorate/applied", "old\n");
        apply();
        apply({ step: "found", body: "declares manifests new" });
        host().fake("kubeadm");
        assert.match(runComparison().unknown.join(), /the last pulumi up has not applied them/);
        assert.deepEqual(host().calls(), []);
    });

    it("does not mistake kubectl's failure for a difference", () => {
        apply({ body: "declares objects /etc/open.conf" });
        host().fake("kubectl", "echo 'connection refused' >&2; exit 1");
        assert.deepEqual(runComparison(), { drift: [], unknown: ["w1: /etc/open.conf: connection refused"] });
    });
});

describe("the pod network of a Node that has registered again", () => {
    const host = bashHost();
    const ANNOTATIONS = { "flannel.alpha.coreos.com/kube-subnet-manager": "true" };
    const node = (annotations) => JSON.stringify({ metadata: { annotations }, spec: { podCIDR: "10.244.3.0/24" } });
    const runComparison = () => parseComparison("w1", host().run(COMPARE).stdout);

    beforeEach(() => {
        host().step({ step: "prepare", hasBaseline: true });
        host().write("/var/lib/quorate/owner", "cluster=sample\nhost=w1\n");
        host().write("/etc/cni/net.d/10-quorate.conflist", "");
        host().write("/run/flannel/subnet.env", "FLANNEL_SUBNET=10.244.3.1/24\n");
        host().fake("kubectl", `cat ${host().at("/node")}`);
        host().fake("pkill", `echo '${node(ANNOTATIONS)}' >${host().at("/node")}`);
        const bridge = host().at("/bridge");
        host().fake("ip", `case $* in *show*) cat ${bridge} ;; *delete*) rm ${bridge} ;; esac`);
        host().fake("systemctl");
    });

    for (const [summary, annotations, bridge, keepsBridge] of [
        [/lacks flannel's annotations/, {}, "10.244.3.1/24", true],
        [/cni0 has 10.244.9.1.*restarts its pods/, ANNOTATIONS, "10.244.9.1/24", false],
    ] as const) {
        it(`is shown and repaired: ${summary.source}`, () => {
            host().write("/node", node(annotations));
            host().write("/bridge", `7: cni0    inet ${bridge} scope global cni0\n`);
            const [drift] = runComparison().drift;
            assert.match(drift?.summary ?? "", summary);
            const { code, stderr } = host().run(reconcileScript([drift.step], []));
            assert.equal(code, 0, stderr);
            assert.deepEqual(runComparison(), { drift: [], unknown: [] });
            assert.equal(host().exists("/bridge"), keepsBridge);
        });
    }

    it("is unknown, and not repaired, if the API is unreachable", () => {
        host().fake("kubectl", "echo 'connection refused' >&2; exit 1");
        assert.deepEqual(runComparison(), { drift: [], unknown: ["w1: the pod network: connection refused"] });
        assert.equal(host().run(reconcileScript(["pod-network"], [])).code, 1);
        assert.doesNotMatch(host().calls().join(), /pkill/);
    });

    it("is not reported while the Node is missing", () => {
        host().fake("kubectl", `echo 'Error from server (NotFound): nodes "w1" not found' >&2; exit 1`);
        assert.deepEqual(runComparison(), { drift: [], unknown: [] });
    });
});

describe("the drift of a cluster", () => {
    it("has nothing about a worker that is out of service", async () => {
        const compare = async (host) => ({ drift: [], unknown: host === "w3" ? ["no SSH"] : [] });
        const list = async () => ["cp1", "cp2", "cp3", "w1", "w2", "w3"].map((name) => ({ name }));
        const found = await gatherDrift(inService(sampleInventory(), ["w3"]), { drift: { compare }, nodes: { list } });
        assert.deepEqual(found, { drift: [], unknown: [] });
    });

    it("has missing and undeclared nodes, and never lets a repair recreate a Node", async () => {
        const labels = (name) => ({ host: "cp1", kind: "object", name, summary: "", changes: [], step: "nodes" });
        const compare = async (host) => ({
            drift: host === "cp1" ? ["Node w1", "Node w3"].map(labels) : [],
            unknown: [],
        });
        const list = async () => ["cp1", "cp2", "cp3", "w1", "w2", "w9"].map((name) => ({ name }));
        const { drift } = await gatherDrift(sampleInventory(), { drift: { compare }, nodes: { list } });
        assert.deepEqual(
            drift.map(({ name, step }) => `${name} ${step}`),
            ["Node w1 null", "w3 null", "w9 null"],
        );
    });
});

describe("a control plane's baseline", () => {
    const host = bashHost();

    it("loses the steps that pulumi up no longer runs there", () => {
        const steps = ["addons", "nodes", "snapshots", "prepare"];
        for (const step of steps) host().step({ step, hasBaseline: true });
        host().write("/etc/kubernetes/quorate/formed", "");
        host().write("/etc/kubernetes/kubelet.conf", "");
        const remainingSteps = () => steps.filter((step) => host().exists(`/var/lib/quorate/baseline/${step}.list`));
        host().changes(renderFinalize(configWith(), true));
        assert.deepEqual(remainingSteps(), ["addons", "nodes", "prepare"]);
        host().changes(renderFinalize(configWith(), false));
        assert.deepEqual(remainingSteps(), ["prepare"]);
    });
});

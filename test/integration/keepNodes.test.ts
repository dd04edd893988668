import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, rmSync } from "node:fs";
import path from "node:path";
import type { V1Node } from "@kubernetes/client-node";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { REMEDIATION_EXCLUSION } from "../../maintenance/ports/nodes";
import {
    keepNodesScript,
    recreateNodesScript,
    restoreNodesScript,
    settleScript,
} from "../../steps/restore/restoreScripts";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";
import { sampleInventory } from "../fakes/sampleCluster";
import { bashHost } from "../unit/steps/bashHost";

const NODES_FILE = "/var/lib/quorate/nodes-before-0a";
const taint = (key: string, effect = "NoSchedule", value?: string) => ({ key, effect, ...(value && { value }) });
const subnet = (index: number) => `10.244.${index}.0/24`;
const inSubnet = (name: string, index: number) => ({ metadata: { name }, spec: { podCIDR: subnet(index) } });
const lines = (text: string) => text.trimEnd().split("\n").sort();
/** The API server adds it to every new node. */
const NOT_READY = taint("node.kubernetes.io/not-ready");

describe("nodes after a restore, on a real API server", function () {
    this.timeout(5 * 60_000);
    const host = bashHost();
    let programs: string;
    let server: KubeApiServer | undefined;

    before(async () => {
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        assert.ok(kubernetes);
        programs = await ensureArtifact(kubernetes, new Progress());
        const etcd = (await etcdTools()).get("etcd")!;
        server = await KubeApiServer.start({ etcd, apiServer: path.join(programs, "kube-apiserver") });
    });
    after(() => server?.stop());
    beforeEach(() => {
        host().write("/var/lib/quorate/owner", "");
        host().write("/etc/kubernetes/admin.conf", "");
        copyFileSync(server!.kubeconfig, host().at("/etc/kubernetes/admin.conf"));
        host().fake("kubectl", `exec ${programs}/kubectl --cache-dir ${path.dirname(server!.kubeconfig)}/cache "$@"`);
    });

    const kubectl = (words: string, input?: object) =>
        execFileSync(host().at("/fakes/kubectl"), ["--kubeconfig", server!.kubeconfig, ...words.split(" ")], {
            encoding: "utf8",
            input: JSON.stringify(input ?? ""),
        });
    /** Replaces all nodes, as a restore does. */
    function setNodes(...nodes: readonly V1Node[]): void {
        kubectl("delete --raw /api/v1/nodes");
        const items = nodes.map((node, index) => ({
            apiVersion: "v1",
            kind: "Node",
            ...node,
            spec: { podCIDR: subnet(index), ...node.spec },
        }));
        kubectl("create --validate=false -f -", { apiVersion: "v1", kind: "List", items });
    }
    const nodes = () =>
        (JSON.parse(kubectl("get nodes -o json")) as { items: V1Node[] }).items.map(({ metadata, spec }) => ({
            name: metadata?.name,
            labels: metadata?.labels,
            annotations: metadata?.annotations,
            ...spec,
            taints: spec?.taints?.map(({ key, effect, value }) => `${key}=${value ?? ""}:${effect}`).sort(),
        }));
    function run(script: string): string {
        const localScript = script.replace("--server https://127.0.0.1:6443 --tls-server-name kubernetes", "");
        const { code, stdout, stderr } = host().run(localScript.replace(/^seconds=.*$/m, "seconds=1"));
        assert.equal(code, 0, stderr);
        return stdout;
    }

    it("keep the labels, taints and cordons from just before the restore", () => {
        const managed = { "quorate.dev/taints": "gpu=:NoSchedule a=b:NoExecute" };
        setNodes(
            {
                metadata: { name: "w1", labels: { added: "", zone: "z2" }, annotations: managed },
                spec: { taints: [taint("gpu"), taint("a", "NoExecute", "b")], unschedulable: true },
            },
            { metadata: { name: "w2" } },
        );
        const before = nodes();
        run(keepNodesScript("0a"));
        const removed = [taint("a", "NoSchedule", "b"), taint("node.kubernetes.io/out-of-service", "NoExecute")];
        setNodes(
            {
                metadata: { name: "w1", labels: { "example.org/removed": "x", zone: "z1" } },
                spec: { taints: [taint("a", "NoExecute", "c"), ...removed] },
            },
            {
                metadata: { name: "w2", labels: { removed: "" }, annotations: managed },
                spec: { taints: [taint("node.kubernetes.io/unschedulable")], unschedulable: true },
            },
        );
        // A rerun after the swap.
        host().write("/var/lib/etcd/before-0a/snap/db", "");
        run(keepNodesScript("0a"));
        run(restoreNodesScript("0a", [], []));
        assert.deepEqual(nodes(), before);
    });

    it("lose the cordon of a quorate run, and keep the taints that controllers manage", () => {
        const annotations = { "quorate.dev/cordoned-by-run": "run1", "quorate.dev/taints": "\nlabel w1 forged=" };
        const taints = [taint("quorate.dev/reboot-pending"), taint("node.kubernetes.io/unreachable")];
        setNodes({ metadata: { name: "w1", annotations }, spec: { taints, unschedulable: true } });
        run(keepNodesScript("0a"));
        const pressure = taint("node.kubernetes.io/disk-pressure");
        setNodes({ metadata: { name: "w1" }, spec: { taints: [pressure, NOT_READY] } });
        const restored = nodes();
        run(restoreNodesScript("0a", [], []));
        assert.deepEqual(nodes(), restored);
    });

    for (const [title, now, then] of [
        ["stay drained, although the snapshot has another drain", "w1", "w2"],
        ["stay drained, although the snapshot has no drain", "w1", ""],
        ["are not drained again by an older snapshot", "", "w2"],
        ["are drained as in the snapshot if nothing was saved", undefined, "w2"],
    ])
        it(title, () => {
            const map = "configmap quorate-drained -n kube-system";
            const state = () => [nodes(), kubectl(`get ${map} --ignore-not-found -o jsonpath={.data}`)];
            function drain(drained) {
                const annotations = { "quorate.dev/cordoned-by-run": "run1" };
                const labels = now ? { "node.kubernetes.io/exclude-from-external-load-balancers": "quorate" } : {};
                setNodes(
                    ...["w1", "w2"].map((name) =>
                        name === drained
                            ? { metadata: { name, annotations, labels }, spec: { unschedulable: true } }
                            : { metadata: { name } },
                    ),
                );
                kubectl(`delete ${map} --ignore-not-found`);
                if (drained) kubectl(`create ${map} --from-literal hosts={"${drained}":{"by":"ann's"}}`);
            }
            drain(now ?? then);
            const before = state();
            if (now !== undefined) run(keepNodesScript("0a"));
            drain(then);
            host().fake("etcdctl");
            run(settleScript(sampleInventory(), "0a", 1));
            run(restoreNodesScript("0a", [], []));
            assert.deepEqual(state(), before);
        });

    for (const name of ["unattended", "aborted"])
        it(`keep the record quorate-${name}`, () => {
            const record = `configmap quorate-${name} -n kube-system`;
            setNodes({ metadata: { name: "w1" } });
            kubectl(`create ${record} --from-literal since=snapshot`);
            run(keepNodesScript("0a"));
            kubectl(`delete ${record}`);
            host().fake("etcdctl");
            run(settleScript(sampleInventory(), "0a", 1));
            assert.equal(kubectl(`get ${record} -o jsonpath={.data.since}`), "snapshot");
            kubectl(`delete ${record}`);
        });

    for (const isSaved of [true, false])
        it(`stay excluded from remediation only if drained or by an operator, ${isSaved ? "with" : "without"} saved nodes`, () => {
            const operators = { [REMEDIATION_EXCLUSION.label]: "true" };
            const labels = { ...operators, [REMEDIATION_EXCLUSION.marker]: "true" };
            const cordoned = (name: string) => ({
                metadata: { name, labels, annotations: { "quorate.dev/cordoned-by-run": "run1" } },
                spec: { unschedulable: true },
            });
            setNodes(
                cordoned("drained"),
                { metadata: { name: "operators", labels: operators } },
                cordoned("rebooting"),
            );
            kubectl("delete configmap quorate-drained -n kube-system --ignore-not-found");
            kubectl(`create configmap quorate-drained -n kube-system --from-literal hosts={"drained":{}}`);
            if (isSaved) run(keepNodesScript("0a"));
            host().fake("etcdctl");
            run(settleScript(sampleInventory(), "0a", 1));
            run(restoreNodesScript("0a", [], []));
            assert.deepEqual(
                nodes().map((node) => node.labels),
                [labels, operators, undefined],
            );
        });

    it("lose no cordon if the saved file is from the first release, which does not list cordons", () => {
        host().write(NODES_FILE, "label w1 added=\n");
        setNodes({ metadata: { name: "w1", labels: { a: "b" } }, spec: { taints: [taint("c")], unschedulable: true } });
        const [restored] = nodes();
        run(restoreNodesScript("0a", [], []));
        assert.deepEqual(nodes(), [{ ...restored, labels: { a: "b", added: "" } }]);
    });

    it("keep their pod subnets, also where the snapshot has the same name with another one", () => {
        const metadata = { name: "joined", labels: { "kubernetes.io/hostname": "joined", "example.org/a": "" } };
        const spec = { taints: [taint("gpu"), taint("a", "NoExecute", "b")], unschedulable: true };
        setNodes(inSubnet("same", 0), { metadata, spec }, inSubnet("moved", 2));
        const before = nodes();
        run(keepNodesScript("0a"));
        kubectl("delete node joined moved");
        kubectl("create --validate=false -f -", { apiVersion: "v1", kind: "Node", ...inSubnet("moved", 1) });
        for (const attempt of ["first", "rerun"]) {
            assert.deepEqual(lines(run(recreateNodesScript("0a"))), ["recreated joined", "recreated moved"], attempt);
            assert.deepEqual(nodes(), before);
        }
        assert.deepEqual(lines(run(restoreNodesScript("0a", ["joined"], ["moved"]))), [
            `network joined ${subnet(1)}`,
            `network moved ${subnet(2)}`,
        ]);
    });

    it("keep their pod subnets of both families", () => {
        setNodes({ metadata: { name: "a" }, spec: { podCIDRs: [subnet(0), "fd00:244::/64"] } });
        const before = nodes();
        run(keepNodesScript("0a"));
        kubectl("delete node a");
        run(recreateNodesScript("0a"));
        assert.deepEqual(nodes(), before);
    });

    it("keep their provider ID, or still wait for the cloud controller manager", () => {
        const taints = [taint("node.cloudprovider.kubernetes.io/uninitialized", "NoSchedule", "true")];
        const initialized = { metadata: { name: "a" }, spec: { providerID: 'cloud:///zone/"1"' } };
        setNodes(initialized, { metadata: { name: "b" }, spec: { taints } });
        const before = nodes();
        run(keepNodesScript("0a"));
        kubectl("delete node a b");
        run(recreateNodesScript("0a"));
        assert.deepEqual(nodes(), before);

        setNodes({ metadata: { name: "a" }, spec: { taints } });
        const registered = nodes();
        run(restoreNodesScript("0a", ["a"], []));
        assert.deepEqual(nodes(), registered);
    });

    it("all get their pod network checked when a subnet is taken, or was not saved", () => {
        const all = [`network moved ${subnet(2)}`, `network other ${subnet(0)}`];
        setNodes(inSubnet("moved", 0));
        run(keepNodesScript("0a"));
        setNodes(inSubnet("other", 0), inSubnet("moved", 2));
        assert.equal(run(recreateNodesScript("0a")), "recreated moved\n");
        assert.deepEqual(lines(run(restoreNodesScript("0a", [], []))), all);
        rmSync(host().at(NODES_FILE));
        assert.equal(run(recreateNodesScript("0a")), "");
        assert.deepEqual(lines(run(restoreNodesScript("0a", [], []))), all);
    });
});

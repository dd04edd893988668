import assert from "node:assert/strict";
import type { V1Node } from "@kubernetes/client-node";
import { healthy } from "../cluster/healthy";
import { addHosts } from "../cluster/inventory";
import { kubectlOk, startIdle } from "../cluster/pods";
import { enableSnapshots, restore } from "../cluster/restored";
import { ClusterLab, untilPrinted } from "../clusterLab";
import { applied, preparedCluster } from "../preparedCluster";

const FOUNDERS = ["lb1", "lb2", "cp1", "w1"];
const NODES = ["cp1", "w1", "w2"];
const DEADLINE_MS = 180_000;

/** One cluster for all tests, in this order. w2 joins after the snapshot. */
describe("the nodes of a restored cluster", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();
    const kubectl = (words: string) => kubectlOk(lab, ...words.split(" "));
    const kubeletOf = (host: string) => lab.on(host, "systemctl show --value --property=InvocationID kubelet");
    let snapshot: string;
    let saved: Awaited<ReturnType<typeof nodes>>;
    let kubelet: string;
    /** Container IDs by host, of pods that the snapshot lacks. */
    const newer = new Map<string, string>();

    async function nodes() {
        const { items } = JSON.parse(await kubectl("get nodes -o json")) as { items: V1Node[] };
        return items.map(({ metadata, spec }) => ({
            name: metadata?.name,
            labels: metadata?.labels,
            taints: (spec?.taints ?? [])
                .filter(({ key }) => !key.startsWith("node.kubernetes.io/"))
                .map(({ key, value = "", effect }) => `${key}=${value}:${effect}`)
                .sort(),
            cordoned: spec?.unschedulable === true,
            subnet: spec?.podCIDR,
        }));
    }

    /** Asserts that a new pod on every node reaches a Service by name. */
    async function podsWork(prefix: string): Promise<void> {
        const pods = NODES.map((node) => ({ name: `${prefix}-${node}`, node }));
        await startIdle(lab, pods);
        for (const { name } of pods) {
            const connect = ["/agnhost", "connect", "--timeout=3s", "kubernetes.default.svc.cluster.local:443"];
            const observe = () => lab.program("kubectl", "exec", name, "--", ...connect);
            await untilPrinted(`${name} to reach a Service by its name`, DEADLINE_MS, observe, /^/);
        }
    }

    before(async function () {
        await preparedCluster(this, lab, Object.fromEntries([...FOUNDERS, "w2"].map((name) => [name, ""])), FOUNDERS);
        await enableSnapshots(lab);
        await kubectl("label node w1 example.org/removed=yes example.org/changed=old");
        await kubectl("taint node w1 example.org/removed=yes:PreferNoSchedule");
        await kubectl("cordon w1");
        const { status, stdout, stderr } = await lab.quorate("snapshot", "create", "--host", "cp1");
        assert.equal(status, 0, stderr);
        snapshot = stdout.trim();

        await kubectl("label node w1 --overwrite example.org/removed- example.org/changed=new");
        await kubectl("taint node w1 example.org/removed-");
        await kubectl("uncordon w1");
        // The allocator does not reuse a subnet until it restarts, so w2 gets a different subnet than it would after
        // the restore.
        const placeholder = `echo '{"apiVersion":"v1","kind":"Node","metadata":{"name":"placeholder"}}'`;
        await lab.on("cp1", `${placeholder} | kubectl --kubeconfig /etc/kubernetes/admin.conf create -f -`);
        await kubectl("wait node/placeholder --for=jsonpath={.spec.podCIDR} --timeout=60s");
        await kubectl("delete node placeholder");
        addHosts(lab, ["w2"]);
        await applied(lab);
        await podsWork("newer");
        for (const node of ["w1", "w2"]) {
            const id = await kubectl(`get pod newer-${node} -o jsonpath={.status.containerStatuses[0].containerID}`);
            newer.set(node, id.replace("containerd://", ""));
            assert.equal(await isRunning(node), true);
        }
        await kubectl("label node w2 example.org/added=yes");
        await kubectl("taint node w2 example.org/added=yes:PreferNoSchedule");
        await kubectl("cordon cp1");
        [saved, kubelet] = [await nodes(), await kubeletOf("w1")];
        await restore(lab, snapshot);
    });
    after(async () => lab.stop());

    const tasks = (host: string) => lab.login("root", host, "ctr -n k8s.io tasks ls -q");
    const isRunning = async (host: string) => (await tasks(host)).stdout.includes(newer.get(host)!);

    it("have the labels, taints, cordons and pod subnets from just before the restore", async () => {
        assert.deepEqual(await nodes(), saved);
    });

    it("stop the pods that are newer than the snapshot, also without a restart of their kubelet", async () => {
        for (const [host, id] of newer)
            await untilPrinted(`${host} to stop ${id}`, DEADLINE_MS, () => tasks(host), new RegExp(`^(?![^]*${id})`));
        assert.equal(await kubeletOf("w1"), kubelet);
    });

    it("start new pods that resolve a Service", async () => {
        await kubectl("uncordon cp1");
        await podsWork("restored");
        await healthy(lab);
    });

    it("get a rebuilt pod network when the API was down before the restore", async () => {
        await lab.on("cp1", "systemctl stop kubelet && pkill -KILL -x kube-apiserver");
        await restore(lab, snapshot);
        // Without the API nothing was saved, so w1 is cordoned as in the snapshot.
        await kubectl("uncordon w1");
        await podsWork("rebuilt");
        const subnetOfW2 = (all: typeof saved) => all.find(({ name }) => name === "w2")?.subnet;
        assert.notEqual(subnetOfW2(await nodes()), subnetOfW2(saved));
        await healthy(lab);
    });
});

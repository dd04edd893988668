import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { prepareImage } from "../../../lab/prepare";
import { Progress } from "../../../lab/progress";
import { assertClean } from "../cluster/changed";
import { assertNetworkPolicyEnforced, succeeds } from "../cluster/hardened";
import { addHosts, removeHosts } from "../cluster/inventory";
import { bootIds } from "../cluster/traces";
import { ClusterLab, orSkip, untilPrinted } from "../clusterLab";
import { assertNothingLeft } from "../leftovers";
import { applied, preparedCluster, startHosts } from "../preparedCluster";

const VM = "w5";
/** Without KVM, everything in the virtual machine is about 20 times slower. */
const TIMEOUT_MS = 10 * 60_000;
const TIMEOUTS = ["--timeout", "60s", "--ready-timeout", "10m"];

/** DaemonSets, so that both pods return to the virtual machine after its reboot. */
const onVm = (name, container) => ({
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name },
    spec: {
        selector: { matchLabels: { app: name } },
        template: {
            metadata: { labels: { app: name } },
            spec: {
                nodeSelector: { "kubernetes.io/hostname": VM },
                containers: [{ name, image: imageReference("agnhost"), ...container }],
            },
        },
    },
});
const WORKLOAD = [
    onVm("server", { command: ["/agnhost", "serve-hostname", "--port=8080"] }),
    onVm("client", { command: ["/agnhost", "pause"] }),
    {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "server" },
        spec: { selector: { app: "server" }, ports: [{ port: 80, targetPort: 8080 }] },
    },
];

/**
 * The tests share one cluster and run in this order. It has the virtual machine, and one control plane that is also the
 * load balancer.
 */
describe("a virtual machine with stock Debian 12", function () {
    this.timeout(30 * 60_000);
    this.bail(true);
    const lab = new ClusterLab();
    const healthy = () =>
        untilPrinted("a healthy cluster", TIMEOUT_MS, () => lab.quorate("status", "--timeout", "60s"), /is healthy/);
    /** The reply crosses only the node's bridge, so it needs br_netfilter. */
    const reachesService = () => {
        const connect = ["/agnhost", "connect", "--timeout=20s", "server.default.svc.cluster.local:80"];
        const exec = () => lab.program("kubectl", "exec", "daemonset/client", "--", ...connect);
        return untilPrinted("the client to connect to the Service", TIMEOUT_MS, exec, /^$/);
    };

    before(async function () {
        await orSkip(this);
        // Needs a network, which the lab's namespace lacks.
        await prepareImage(new Progress(), "current", ["vm"]);
        await preparedCluster(this, lab, { cp1: "" });
        lab.configure((cluster) => ({
            ...cluster,
            schedulePodsOnControlPlanes: true,
            // It would use up the emulated CPU.
            metricsServer: false,
            endpoint: { ...cluster.endpoint, placement: "control-planes", port: 8443, allowSingleLoadBalancer: true },
        }));
        await Promise.all([applied(lab), startHosts(lab, { [VM]: "vm" })]);
    });
    after(async () => lab.stop());

    it("has its own kernel, cgroup v2, swap, and nothing that quorate sets up", async () => {
        const facts = await lab.on(
            VM,
            `cut -d. -f1 /etc/debian_version; uname -r | cut -d. -f1,2; stat -f -c %T /sys/fs/cgroup
            swapon --show=NAME --noheadings; lsmod | grep -E '^(br_netfilter|overlay) '; command -v runc nft curl; true`,
        );
        assert.deepEqual(facts.split("\n"), ["12", "6.1", "cgroup2fs", "/dev/vdb"]);
    });

    it("joins as a worker with one pulumi up", async () => {
        addHosts(lab, [VM]);
        await applied(lab);
        await healthy();
        assert.match(await succeeds(lab.kubectl("get", "node", VM, "-o", "wide")), / Ready .*\(bookworm\) +6\.1\./);
    });

    it("runs a pod that resolves and reaches a Service on the same node", async () => {
        const file = path.join(lab.state, "workload.json");
        writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: WORKLOAD }));
        await succeeds(lab.kubectl("apply", "--filename", file));
        await reachesService();
    });

    // Here, because the kernel that the containers share may lack nft_queue.
    it("enforces a deny-all NetworkPolicy, and one that allows a client", () =>
        assertNetworkPolicyEnforced(lab, VM, TIMEOUT_MS));

    it("is rebooted by quorate reboot, after which the Service is reachable again", async () => {
        const before = await bootIds(lab, [VM]);
        await succeeds(lab.quorate("reboot", VM, "--no-probe", ...TIMEOUTS));
        assert.notDeepEqual(await bootIds(lab, [VM]), before);
        await reachesService();
        await healthy();
    });

    it("is clean after its removal from the cluster", async () => {
        removeHosts(lab, [VM]);
        await applied(lab);
        await assertClean(lab, VM);
        assert.equal(await succeeds(lab.kubectl("get", "nodes", "-o", "name")), "node/cp1\n");
    });

    it("keeps its files through a power loss", async () => {
        await lab.on(VM, "echo kept >/root/note && sync");
        await succeeds(lab.lab("power", VM, "off"));
        assert.match((await lab.lab("status")).stdout, /w5 .* off .* no answer/);
        await succeeds(lab.lab("power", VM, "on"));
        assert.equal(await lab.on(VM, "cat /root/note"), "kept");
    });

    it("is gone after down", async () => {
        await succeeds(lab.lab("down"));
        await assertNothingLeft(lab);
    });
});

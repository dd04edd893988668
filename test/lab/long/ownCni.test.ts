import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { machineSysctls } from "../../../lab/cilium/hostLayer";
import { ensureCiliumSoftware } from "../../../lab/cilium/software";
import { prepareLab } from "../../../lab/prepare";
import { profiles } from "../../../lab/profiles";
import { Progress } from "../../../lab/progress";
import { dnsQuestion } from "../../../steps/cluster/verifyScript";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { assertRestored, enableSnapshots, markedSnapshot, restore } from "../cluster/restored";
import { bootIds, assertNoDrift } from "../cluster/traces";
import { assertEmptyPreview, assertNothingToUpgrade, releaseOf, stage, upgrade } from "../cluster/upgraded";
import { orSkip, suiteCluster, untilPrinted } from "../clusterLab";
import { countedInRun, countedText, ROUTE, underLoad } from "../probing";

const HOSTS = [...profiles.cilium.hosts];
/** Each boot compiles Cilium's BPF programs, on the cores that also serve the requests. */
const RATE = 10;

/** Queries the DNS Service's ClusterIP for the API's name, and prints the reply's ID, flags and response code. */
const QUERY_DNS = `exec 3<>/dev/udp/10.96.0.10/53
printf %b '${dnsQuestion("kubernetes.default.svc.cluster.local")}' | dd bs=1k iflag=fullblock status=none >&3
timeout 4 head -c 4 <&3 | od -An -tx1 | tr -d ' \\n'`;

describe("a cluster whose program also installs Cilium, without kube-proxy", function () {
    this.timeout(40 * 60_000);
    this.bail(true);
    const readSysctls = () => machineSysctls.map((file) => readFileSync(file, "utf8"));
    let sysctls: string[];

    before(async function () {
        await orSkip(this);
        sysctls = readSysctls();
        // The lab's network namespace cannot download anything.
        await prepareLab(new Progress(), "older");
        await ensureCiliumSoftware(new Progress());
    });
    const lab = suiteCluster("--profile", "cilium", "--release", "older");

    async function assertWorks(): Promise<void> {
        await healthy(lab);
        await untilPrinted("quorate doctor to find nothing", 180_000, () => lab.quorate("doctor"), /^No problem found/);
        const daemonSets = await kubectlOk(lab, "get", "daemonsets", "--namespace=kube-system", "--output=name");
        assert.match(daemonSets, /\/cilium$/m);
        // Events also reveal a DaemonSet that existed only briefly.
        const objects = await kubectlOk(lab, "get", "daemonsets,pods,events", "--all-namespaces", "--output=name");
        assert.doesNotMatch(objects, /\/(kube-proxy|kube-flannel)/);
        for (const host of HOSTS) {
            assert.doesNotMatch(await lab.on(host, "nft list ruleset"), /kube-proxy|KUBE-SERVICES/, host);
            assert.match(await lab.on(host, QUERY_DNS), /^5152...0$/, host);
        }
    }

    it("is created with Cilium in the cluster's stack, and is healthy", async () => {
        const { stdout } = await lab.pulumi("stack", "--show-urns");
        assert.match(stdout, /quorate:index:HaCluster::lab/);
        assert.match(stdout, /DaemonSet::kube-system\/cilium/);
        await assertWorks();
        await assertEmptyPreview(lab);
        await assertNoDrift(lab);
    });

    it("confines each agent to its host's cgroup, and leaves the machine's sysctls alone", async () => {
        const inodes = await Promise.all(HOSTS.map((host) => lab.on(host, "stat -c %i /run/cilium/cgroupv2")));
        // The machine's root cgroup has inode 1.
        assert.equal(new Set(["1", ...inodes]).size, HOSTS.length + 1, inodes.join());
        assert.deepEqual(readSysctls(), sysctls);
    });

    it("fails no request while every host reboots", async () => {
        const before = await bootIds(lab, HOSTS);
        const { status, stdout, stderr } = await lab.quorate("reboot", ...ROUTE, ...underLoad(RATE));
        assert.equal(status, 0, stderr + stdout);
        console.log(`      ${countedText(lab)}`);
        assert.equal(countedInRun(lab).failed, 0);
        const after = await bootIds(lab, HOSTS);
        for (const host of HOSTS) assert.notEqual(after.get(host), before.get(host), host);
        await assertWorks();
    });

    it("fails no request in an upgrade by one minor version, which keeps the nodes' settings", async () => {
        for (const host of HOSTS) assert.equal(await releaseOf(lab, host), "older");
        const controlPlanes = { sysctls: { "net.ipv4.tcp_keepalive_time": 601 }, kubeletExtraArgs: { v: 1 } };
        lab.configure((cluster) => ({ ...cluster, controlPlanes }));
        await stage(lab, "current");
        await upgrade(lab, "--no-snapshot", ...underLoad(RATE));
        assert.equal(countedInRun(lab).failed, 0);
        for (const host of HOSTS) assert.equal(await releaseOf(lab, host), "current");
        for (const host of HOSTS)
            assert.match(await lab.on(host, "pgrep -ax kubelet; sysctl -n net.ipv4.tcp_keepalive_time"), /--v=1\n601$/);
        await assertWorks();
        await assertNothingToUpgrade(lab);
    });

    it("is restored from a snapshot, and connects new pods afterwards", async () => {
        await enableSnapshots(lab);
        const snapshot = await markedSnapshot(lab);
        await restore(lab, snapshot.name);
        await assertRestored(lab, snapshot);
        await assertWorks();
        await assertEmptyPreview(lab);
    });
});

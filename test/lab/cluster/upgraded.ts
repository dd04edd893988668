import assert from "node:assert/strict";
import path from "node:path";
import { labReleases, type ReleaseName, releaseVersions } from "../../../lab/artifacts/labReleases";
import { ensureReleaseConfig } from "../../../lab/cluster/stackConfig";
import { prepareLab } from "../../../lab/prepare";
import { Progress } from "../../../lab/progress";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { countedText, underLoad, ROUTE } from "../probing";
import { kubectlOk } from "./pods";
import { journal } from "./runFolders";
import { bootIds, assertNoDrift, nodeTimeouts, assertNoLeftovers, assertStayedReady } from "./traces";

/** The process of every container and of every service that requests pass through. */
export const PROCESSES = `
if [ -S /run/containerd/containerd.sock ]; then ctr -n k8s.io tasks ls | awk '$3 == "RUNNING" { print $1, $2 }' | sort; fi
systemctl show --property=Id,MainPID kubelet containerd haproxy keepalived quorate-etcd`;

/**
 * Test cases for an upgrade that needs no additional build.
 * @param rate requests per second to the application
 */
export function upgradeCases(lab: ClusterLab, rate: number): void {
    const CONTAINERD = "/etc/containerd/config.toml";
    const corefile = () =>
        kubectlOk(lab, "-n", "kube-system", "get", "configmap/coredns", "-o", "jsonpath={.data.Corefile}");
    const edits = async () =>
        [await corefile(), await lab.on("w2", `cat ${CONTAINERD}`)].map((text) => text.includes("by-hand"));

    it("stages an etcd setting next to edits by hand, keeps them, and restarts nothing", async () => {
        const data = { Corefile: `${await corefile()}\nby-hand.test:53 {\n    forward . 10.89.0.1\n}\n` };
        await kubectlOk(lab, "-n", "kube-system", "patch", "configmap/coredns", "-p", JSON.stringify({ data }));
        await lab.on("w2", `echo '# by-hand' >>${CONTAINERD}`);
        const processes = await lab.on("w2", PROCESSES);
        lab.configure((cluster) => ({ ...cluster, etcd: { ...cluster.etcd, quotaBackendBytes: 4 * 2 ** 30 } }));
        const { stdout } = await applied(lab);
        for (const name of [CONTAINERD, "ConfigMap/coredns"])
            assert.ok(stdout.includes(`${name} was edited by hand and is kept`), stdout);
        assert.deepEqual(await edits(), [true, true]);
        assert.equal(await lab.on("w2", PROCESSES), processes);
    });

    it("activates it, patches two hosts, reboots them and one with a deleted library, and fails no request", async () => {
        const quota = (host) => lab.on(host, "pgrep -af '^etcd ' | grep -o 'quota-backend-bytes=[0-9]*'");
        assert.equal(await quota("cp1"), `quota-backend-bytes=${8 * 2 ** 30}`);
        await offerUpdates(lab, ["w1", "lb1"]);
        await lab.on("lb2", "cd /usr/lib/*-linux-gnu && cp -p libssl.so.3 libssl.new && mv libssl.new libssl.so.3");
        assert.match((await lab.quorate("status")).stdout, /WARNING lb2: a deleted library[^]*haproxy/);
        const [before, timeouts] = [await bootIds(lab), await nodeTimeouts(lab)];
        await upgrade(lab, "--packages", "security", ...underLoad(rate));
        await assertStayedReady(lab, timeouts, ["w1"]);
        const after = await bootIds(lab);
        assert.deepEqual(
            [...before.keys()].filter((host) => before.get(host) !== after.get(host)),
            ["lb1", "lb2", "w1"],
        );
        assert.doesNotMatch((await lab.quorate("status")).stdout, /deleted\s+library/);
        for (const host of ["cp1", "cp2", "cp3"]) assert.equal(await quota(host), `quota-backend-bytes=${4 * 2 ** 30}`);
        await assertPatched(lab, ["w1", "lb1"]);
        await assertNoLeftovers(lab);
        assert.deepEqual(await edits(), [true, true]);
    });

    it("saves and reverts the edits in quorate reconcile, and fails no request", async () => {
        const { status, stdout, stderr } = await lab.quorate("reconcile", ...underLoad(rate));
        assert.equal(status, 0, stderr + stdout);
        const copies = [...(stdout + stderr).matchAll(/warning: (\w+): a reverted edit is saved as (\S+)/g)];
        assert.deepEqual(
            copies.map(([, host]) => host),
            ["w2", "cp1"],
            stdout + stderr,
        );
        for (const [, host, copy] of copies) assert.match(await lab.on(host, `cat ${copy}`), /by-hand/);
        assert.deepEqual(await edits(), [false, false]);
        await assertNoDrift(lab);
    });
}

/** Creates the lab's cluster with a release that can be upgraded. */
export async function olderCluster(
    lab: ClusterLab,
    profile = "default",
    release: ReleaseName = "older",
): Promise<void> {
    await prepareLab(new Progress(), release);
    await lab.start();
    const { status, stdout, stderr } = await lab.lab("up", "--release", release, "--profile", profile);
    assert.equal(status, 0, stderr + stdout);
    await lab.readEnvironment();
}

/** Edits `versions` and `artifacts`, and runs `pulumi up`. */
export async function stage(lab: ClusterLab, release: ReleaseName): Promise<string> {
    const config = await ensureReleaseConfig(release);
    lab.configure((cluster) => ({ ...cluster, ...config }));
    return (await applied(lab)).stdout;
}

/** Runs `quorate upgrade`, which must succeed. */
export async function upgrade(lab: ClusterLab, ...options: readonly string[]): Promise<void> {
    const { status, stdout, stderr } = await lab.quorate("upgrade", ...ROUTE, ...options);
    assert.equal(status, 0, stderr + stdout);
    if (!options.includes("--no-probe")) console.log(`      ${countedText(lab)}`);
}

export async function offerUpdates(lab: ClusterLab, hosts: readonly string[]): Promise<void> {
    const offer = async (host: string) => {
        assert.equal((await lab.copy(path.join(__dirname, "updates.sh"), host, "/root/updates.sh")).status, 0);
        await lab.on(host, "bash /root/updates.sh");
    };
    await Promise.all(hosts.map(offer));
}

/**
 * Asserts that the last run has installed the updates, except the one that the operator holds, and has drained and
 * booted each host once.
 */
export async function assertPatched(lab: ClusterLab, hosts: readonly string[]): Promise<void> {
    const started = journal(lab).filter((entry) => entry.kind === "phase" && entry.state === "started");
    for (const host of hosts) {
        const versions = await lab.on(host, "dpkg-query -W patched $(apt-mark showhold)");
        assert.match(versions, /^patched\t2$/m);
        assert.match(versions, /^kept\t1$/m);
        if (host.startsWith("lb") || /^keepalived\t/m.test(versions))
            assert.match(versions, /^haproxy\t.*\+test1\nkeepalived\t.*\+test1$/m);
        const count = (phase) => started.filter((entry) => entry.host === host && entry.phase === phase).length;
        assert.equal(count("restart"), 1, host);
        assert.ok(count("evict-rest") <= 1, host);
    }
}

/** The release of a node's binaries, files and processes. @throws if they differ */
export async function releaseOf(lab: ClusterLab, host: string): Promise<ReleaseName> {
    const found = await lab.on(
        host,
        `grep -E '^(kubernetes|etcd|containerd)=' /var/lib/quorate/release; kubeadm version -o short; etcdctl version | head -n 1
        for unit in kubelet containerd; do $unit --version; /proc/$(systemctl show -p MainPID --value $unit)/exe --version; done
        grep -h pause: /etc/containerd/config.toml
        grep -hs -e 'image:' -e kubernetesVersion -e imageTag /etc/kubernetes/manifests/* /etc/kubernetes/quorate/cluster.yaml
        for pid in $(pgrep -f '^(kube-apiserver|kube-controller-manager|kube-scheduler|etcd) '); do /proc/$pid/exe --version | head -n 1; done`,
    );
    const release = (Object.keys(labReleases) as ReleaseName[]).find((name) => {
        const { kubernetes, etcd, containerd, pause } = releaseVersions(name);
        return found
            .split("\n")
            .every((line) => [kubernetes, etcd, containerd, pause].some((version) => line.includes(version)));
    });
    assert.ok(release, `${host} has parts of several releases:\n${found}`);
    return release;
}

export async function assertEmptyPreview(lab: ClusterLab): Promise<void> {
    const { status, stdout, stderr } = await lab.pulumi("preview", "--expect-no-changes");
    assert.equal(status, 0, stderr + stdout);
}

/** Asserts that hosts, kubeadm's configuration and the add-ons have the declared release. */
export async function assertNothingToUpgrade(lab: ClusterLab): Promise<void> {
    const { stdout, stderr } = await lab.quorate("upgrade", "--dry-run");
    assert.equal(stdout, "Nothing to upgrade.\n", stderr);
    await assertNoDrift(lab);
}

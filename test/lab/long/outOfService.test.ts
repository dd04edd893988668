import assert from "node:assert/strict";
import { ensureReleaseConfig } from "../../../lab/cluster/stackConfig";
import type { CertificateList } from "../../../maintenance/report/certificateList";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { assertEmptyPreview, assertNothingToUpgrade, olderCluster, releaseOf, upgrade } from "../cluster/upgraded";
import { ClusterLab, orSkip, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { countedText, RATE, underLoad } from "../probing";

const OTHERS = ["cp1", "cp2", "cp3", "w1", "w2"];

describe("a cluster with a worker that is powered off", function () {
    this.timeout(30 * 60_000);
    this.bail(true);
    const lab = new ClusterLab();
    const worker = (field: string) => lab.kubectl("get", "node", "w3", "-o", `jsonpath={${field}}`);
    const declare = (outOfService: true | undefined) =>
        lab.configure((cluster) => ({
            ...cluster,
            hosts: cluster.hosts.map((host) => (host.name === "w3" ? { ...host, outOfService } : host)),
        }));
    const succeeded = async (...args: string[]) => {
        const result = await lab.quorate(...args);
        assert.equal(result.status, 0, result.stderr + result.stdout);
        return result;
    };
    let uid: string;

    before(async function () {
        await orSkip(this);
        await olderCluster(lab);
        uid = (await worker(".metadata.uid")).stdout;
    });
    after(async () => lab.stop());

    it("fails to stage a release on it", async () => {
        assert.equal((await lab.lab("power", "w3", "off")).status, 0);
        const release = await ensureReleaseConfig("current");
        lab.configure((cluster) => ({ ...cluster, ...release }));
        const { status, stdout } = await lab.pulumi("up", "--yes", "--skip-preview");
        assert.notEqual(status, 0);
        assert.match(stdout, /w3-\S+ .*failed/);
        const ready = () => worker('.status.conditions[?(@.type=="Ready")].status');
        await untilPrinted("w3 to be NotReady", 120_000, ready, /^Unknown$/);
    });

    it("stages the release once the worker is out of service, and is healthy", async () => {
        declare(true);
        assert.match((await applied(lab)).stdout, /w3 is out of service and is skipped/);
        assert.match((await worker(".spec.taints")).stdout, /quorate.dev\/out-of-service/);
        await assertEmptyPreview(lab);
        await healthy(lab);
        assert.match((await succeeded("status")).stdout, /WARNING w3: the worker is out of service/);
        assert.match((await succeeded("diff")).stderr, /w3 is out of service/);
    });

    it("upgrades the other hosts and their kube-proxy by a minor version, and fails no request", async () => {
        // Kubernetes evicts the worker's pods after five minutes. Until then they use up their PDBs.
        const followAdvice = async () => {
            const plan = await lab.quorate("upgrade", "--no-snapshot", "--dry-run");
            for (const args of new Set(plan.stderr.match(/(?<=`kubectl [^`]*)delete pod [^`]+/g)))
                await kubectlOk(lab, ...args.split(" "));
            return plan;
        };
        await untilPrinted("the plan to be accepted", 180_000, followAdvice, /Would upgrade/);
        await upgrade(lab, "--no-snapshot", ...underLoad(RATE.light));
        for (const host of OTHERS) {
            assert.equal(await releaseOf(lab, host), "current");
            const proxy = await lab.on(host, "/proc/$(pgrep -x kube-proxy)/exe --version");
            assert.equal(proxy, await lab.on(host, "kubelet --version"));
        }
    });

    it("renews their certificates, and fails no request", async () => {
        const renewable = async () =>
            (JSON.parse((await succeeded("certs", "list", "--json")).stdout) as CertificateList).certificates
                .filter(({ renewedBy }) => renewedBy !== "not renewable" && renewedBy !== "pulumi up")
                .map(({ host, path, notAfter }) => `${host} ${path} ${notAfter}`);
        const before = await renewable();
        assert.deepEqual(new Set(before.map((line) => line.split(" ")[0])), new Set(OTHERS));
        await succeeded("certs", "renew", ...underLoad(RATE.light));
        console.log(`      ${countedText(lab)}`);
        assert.deepEqual(
            (await renewable()).filter((line) => before.includes(line)),
            [],
        );
    });

    it("returns the worker to service as the same node", async () => {
        assert.equal((await lab.lab("power", "w3", "on")).status, 0);
        declare(undefined);
        assert.match((await applied(lab)).stdout, /w3 returns to service/);
        assert.equal((await worker(".metadata.uid")).stdout, uid);
        assert.equal((await worker(".spec.taints")).stdout, "");
        assert.equal(await releaseOf(lab, "w3"), "older");
    });

    it("lets the worker catch up, and fails no request", async () => {
        await upgrade(lab, "--no-snapshot", ...underLoad(RATE.light));
        assert.equal(await releaseOf(lab, "w3"), "current");
        await healthy(lab);
        await assertNothingToUpgrade(lab);
        await assertEmptyPreview(lab);
    });
});

import assert from "node:assert/strict";
import { fewWorkerCases, SMALLEST } from "../cluster/fewWorkers";
import { ClusterLab } from "../clusterLab";
import { untilDown } from "../cluster/balancers";
import { assertClean, memberNames } from "../cluster/changed";
import { healthy } from "../cluster/healthy";
import { addHosts, removeHosts, replaceHost } from "../cluster/inventory";
import { applied, preparedCluster } from "../preparedCluster";
import { API, whileProbing } from "../probing";

/** Spare hosts, which are started now and join later. */
const OTHERS = ["w2", "cp2", "cp3", "cp4", "cp5", "lb3"];

/** With five control planes, the rate of {@link API} alone saturates two slow cores, and health checks time out. */
const WITH_FIVE = ["--api-rate", "10"];

/** The tests share one cluster and run in this order. Every change is one `pulumi up`. */
describe("a cluster whose hosts change", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();

    before(async function () {
        await preparedCluster(this, lab, withoutTraits([...SMALLEST, ...OTHERS]), SMALLEST);
    });
    after(async () => lab.stop());

    describe("with few workers", () => fewWorkerCases(lab));
    describe("under load", () => membershipCases(lab));
});

function membershipCases(lab: ClusterLab): void {
    /**
     * Runs `pulumi up` during API reads and writes. Asserts that none fails, and that the cluster is healthy
     * afterwards.
     */
    async function changes(name: string, controlPlanes: readonly string[], load = API): Promise<void> {
        // On two cores, the SSH commands of `quorate status` starve five etcd members.
        const isCrowded = controlPlanes.length > 3;
        await whileProbing(
            lab,
            name,
            async () => {
                const { seconds } = await applied(lab);
                console.log(`      pulumi up took ${seconds.toFixed(1)} s`);
                if (!isCrowded) await assertMembersHealthy(controlPlanes);
            },
            load,
        );
        if (isCrowded) await assertMembersHealthy(controlPlanes);
    }

    async function assertMembersHealthy(controlPlanes: readonly string[]): Promise<void> {
        await healthy(lab);
        assert.deepEqual(await memberNames(lab, controlPlanes[0]), [...controlPlanes].sort());
        const role = "node-role.kubernetes.io/control-plane";
        const { stdout } = await lab.kubectl("get", "nodes", "-l", role, "-o", "jsonpath={.items[*].metadata.name}");
        assert.deepEqual(stdout.split(" ").sort(), [...controlPlanes].sort());
    }

    it("starts with one control plane and two workers", async () => {
        // Only has an effect if --grep has skipped the previous group.
        removeHosts(lab, ["w2"]);
        addHosts(lab, ["w2"]);
        await applied(lab);
        await assertMembersHealthy(["cp1"]);
    });

    it("grows from one control plane to three", async () => {
        addHosts(lab, ["cp2", "cp3"]);
        await changes("one-to-three", ["cp1", "cp2", "cp3"]);
    });

    it("grows from three to five", async () => {
        addHosts(lab, ["cp4", "cp5"]);
        await changes("three-to-five", ["cp1", "cp2", "cp3", "cp4", "cp5"], WITH_FIVE);
    });

    it("shrinks from five to three, and removes the first control plane", async () => {
        removeHosts(lab, ["cp1", "cp3"]);
        await changes("five-to-three", ["cp2", "cp4", "cp5"], WITH_FIVE);
        for (const host of ["cp1", "cp3"]) await assertClean(lab, host);
    });

    it("replaces two control planes in one up", async () => {
        await startWithImages("cp1", "cp3");
        replaceHost(lab, "cp2", "cp1");
        replaceHost(lab, "cp4", "cp3");
        await changes("two-replaced", ["cp1", "cp3", "cp5"], WITH_FIVE);
        for (const host of ["cp2", "cp4"]) await assertClean(lab, host);
    });

    it("replaces a dead control plane", async () => {
        await startWithImages("cp2");
        assert.equal((await lab.lab("power", "cp5", "off")).status, 0);
        await untilDown(lab, "cp5");
        replaceHost(lab, "cp5", "cp2");
        await changes("dead-replaced", ["cp1", "cp2", "cp3"]);
    });

    it("rejoins a control plane that was reinstalled under its old name", async () => {
        await reinstall("cp3");
        await untilDown(lab, "cp3");
        await changes("control-plane-installed-anew", ["cp1", "cp2", "cp3"]);
    });

    it("rejoins a worker that was reinstalled under its old name", async () => {
        await reinstall("w2");
        await changes("worker-installed-anew", ["cp1", "cp2", "cp3"]);
    });

    it("replaces a load balancer", async () => {
        replaceHost(lab, "lb2", "lb3");
        await changes("balancer-replaced", ["cp1", "cp2", "cp3"]);
        await assertClean(lab, "lb2");
    });

    it("rejoins a load balancer that was reinstalled under its old name", async () => {
        await reinstall("lb3");
        await changes("balancer-installed-anew", ["cp1", "cp2", "cp3"]);
    });

    /**
     * Starts new hosts and waits for their images. Lab hosts share one disk, so a later image import would stall etcd.
     */
    async function startWithImages(...hosts: readonly string[]): Promise<void> {
        const { status, stderr } = await lab.lab("reset", ...hosts);
        assert.equal(status, 0, stderr);
    }

    /** Reinstalls a host under the same name and address, and pins its new key in the configuration. */
    async function reinstall(host: string): Promise<void> {
        const { status, stderr } = await lab.lab("reset", host, "--new-keys");
        assert.equal(status, 0, stderr);
        replaceHost(lab, host, host);
    }
}

function withoutTraits(names: readonly string[]): Readonly<Record<string, string>> {
    return Object.fromEntries(names.map((name) => [name, ""]));
}

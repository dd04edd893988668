import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { until } from "../../../lab/wait";
import { labNetwork } from "../../../lab/topology";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { whileProbing } from "../probing";
import { healthy } from "./healthy";

const NAME = "k8s.lab.example";
const NODES = ["cp1", "cp2", "cp3", "w1", "w2", "w3"];
/**
 * The grace period, plus one check by the controller manager and a margin for a busy machine. Less than Kubernetes'
 * default of 50 s.
 */
const NOTICED_MS = 40_000;

/** Leaves the endpoint with a name that the lab cannot resolve, so no other group can follow. */
export function failureDetectionCases(lab: ClusterLab): void {
    const detection = (failureDetection: ClusterConfigInput["failureDetection"]) =>
        lab.configure(({ failureDetection: _, ...cluster }) => ({
            ...cluster,
            ...(failureDetection && { failureDetection }),
        }));

    async function ofNodes(jsonpath: string, ...kind: readonly string[]): Promise<string[]> {
        const { status, stdout, stderr } = await lab.kubectl("get", ...kind, "-o", `jsonpath=${jsonpath}`);
        assert.equal(status, 0, stderr);
        return stdout.trim().split("\n").sort();
    }
    const leases = () =>
        ofNodes('{range .items[*]}{.spec.leaseDurationSeconds}{"\\n"}{end}', "leases", "-n", "kube-node-lease");
    const readiness = () =>
        ofNodes(
            '{range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status} {.status.conditions[?(@.type=="Ready")].lastTransitionTime}{"\\n"}{end}',
            "nodes",
        );

    it("configures all kubelets and control planes, without a failed request or a NotReady node", async () => {
        const before = await readiness();
        detection({ preset: "fast" });
        await whileProbing(lab, "fast", async () => {
            await applied(lab);
            await healthy(lab);
        });
        assert.deepEqual(await readiness(), before);
        assert.deepEqual(
            await leases(),
            NODES.map(() => "12"),
        );
        const { stdout } = await lab.kubectl("get", "--raw", "/api/v1/nodes/w1/proxy/configz");
        const { kubeletconfig } = JSON.parse(stdout) as { kubeletconfig: Record<string, unknown> };
        assert.equal(kubeletconfig["nodeStatusUpdateFrequency"], "4s");
        assert.equal(kubeletconfig["nodeStatusReportFrequency"], "5m0s");
        assert.equal(kubeletconfig["shutdownGracePeriod"], "1m50s", "kubeadm's part is gone");
        const preview = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(preview.status, 0, preview.stdout);
    });

    it("keeps every node Ready when the load balancer with the VIP loses power", async () => {
        const before = await readiness();
        const addresses = await lab.on("lb1", "ip -o -4 address");
        const owner = addresses.includes(`${labNetwork.virtualAddress}/`) ? "lb1" : "lb2";
        assert.equal((await lab.lab("power", owner, "off")).status, 0);
        const deadline = Date.now() + 60_000;
        // kubectl itself may be connected to the dead load balancer.
        while (Date.now() < deadline) assert.deepEqual(await readiness().catch(() => before), before);
        assert.deepEqual(await readiness(), before);
        assert.equal((await lab.lab("power", owner, "on")).status, 0);
        await healthy(lab);
    });

    it("detects a worker without power sooner than Kubernetes does by default", async () => {
        const started = Date.now();
        assert.equal((await lab.lab("power", "w3", "off")).status, 0);
        await until({
            what: "w3 to count as failed",
            deadlineMs: NOTICED_MS,
            intervalMs: 500,
            observe: readiness,
            satisfied: (nodes) => nodes.some((node) => node.startsWith("w3 Unknown")),
            describe: (nodes) => nodes.join(", "),
        });
        console.log(`      noticed after ${((Date.now() - started) / 1000).toFixed(1)} s`);
        assert.equal((await lab.lab("power", "w3", "on")).status, 0);
        await healthy(lab);
    });

    it("reverts when the setting is removed, and reverts its kubelets with `default`", async () => {
        detection(undefined);
        await applied(lab);
        assert.deepEqual(
            await leases(),
            NODES.map(() => "12"),
        );
        detection({ preset: "default" });
        await applied(lab);
        assert.deepEqual(
            await leases(),
            NODES.map(() => "40"),
        );
        await healthy(lab);
    });

    it("gets an endpoint name that certificates include and users connect to, but hosts do not", async () => {
        lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, name: NAME } }));
        await whileProbing(lab, "named", async () => void (await applied(lab)));
        assert.match(readFileSync(lab.kubeconfig, "utf8"), new RegExp(`server: https://${NAME}:6443`));
        for (const address of [labNetwork.virtualAddress, "10.89.0.21", "10.89.0.22", "10.89.0.23"]) {
            const server = ["--server", `https://${address}:6443`, "--tls-server-name", NAME];
            const { status, stderr } = await lab.kubectl(...server, "get", "--raw", "/readyz");
            assert.equal(status, 0, stderr);
        }
        for (const host of ["cp1", "w1"]) {
            assert.equal(await lab.on(host, `grep -l ${NAME} /etc/kubernetes/*.conf || true`), "");
        }
        // The lab's DNS cannot resolve the name.
        const { stdout } = await lab.quorate("status");
        assert.match(
            stdout,
            new RegExp(`endpoint ${NAME}:6443: .*point the name to ${labNetwork.virtualAddress} in DNS`),
        );
    });
}

import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { applicationHost } from "../../../lab/cluster/workloadsConfig";
import { findHost, labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { APPLICATION, whileProbing } from "../probing";
import { healthy } from "./healthy";
import { kubectlOk } from "./pods";

const BALANCERS = ["lb1", "lb2"];
const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const WORKERS = ["w1", "w2", "w3"];
/** The length of the outage, which exceeds the node monitor's grace period. */
const AWAY_MS = 60_000;
/** The time limit for recovery. Three hosts boot concurrently, on the cores that also run the clients. */
const BACK_MS = 120_000;
/** Twice the time that a controller manager needs to become leader and then mark an unreachable node NotReady. */
const NOTICED_MS = 150_000;
/** kubectl options that bypass the load balancers. */
const DIRECT = ["--server", `https://${findHost("cp1").address}:6443`];

/**
 * Test cases for an outage of the whole control plane. They move the ingress to the workers, so that users do not
 * depend on the control planes, and leave it there.
 */
export function stormCases(lab: ClusterLab): void {
    const power = async (hosts: readonly string[], state: "on" | "off"): Promise<void> => {
        const { status, stderr } = await lab.lab("power", hosts.join(","), state);
        assert.equal(status, 0, stderr);
    };

    /** What `kubectl` prints for each object. */
    const each = async (format: string, ...args: readonly string[]): Promise<string[]> => {
        const { status, stdout, stderr } = await lab.kubectl(
            ...[...args, "-o"],
            `jsonpath={range .items[*]}${format}{"\\n"}{end}`,
        );
        assert.equal(status, 0, stderr);
        return stdout.trim().split("\n").sort();
    };
    const isOnWorker = (line: string): boolean => WORKERS.includes(line.split(" ")[0] ?? "");

    /** Every pod on the workers. The replacement of an evicted pod would have another `uid`. */
    const podsOnWorkers = async (): Promise<string[]> => {
        const pods = await each("{.spec.nodeName} {.metadata.name} {.metadata.uid}", ...DIRECT, "get", "pods", "-A");
        return pods.filter(isOnWorker);
    };

    const READY = '{.status.conditions[?(@.type=="Ready")]';
    const nodes = (...more: readonly string[]) =>
        each(`{.metadata.name} ${READY}.status}${more.join("")}`, ...DIRECT, "get", "nodes");
    /** Includes the transition time, which reveals a worker that was briefly NotReady. */
    const readyWorkers = async () => (await nodes(` ${READY}.lastTransitionTime}`)).filter(isOnWorker);

    /** Seconds from `since` until every worker has sent a heartbeat. */
    async function workersReport(since: number): Promise<string> {
        const leases = ["get", "leases", "-n", "kube-node-lease"];
        await until({
            what: "all workers to report",
            deadlineMs: BACK_MS,
            intervalMs: 500,
            observe: () =>
                each("{.metadata.name} {.spec.renewTime}", ...leases).catch((error: unknown) => [String(error)]),
            satisfied: (lines) => {
                const renewed = lines.filter(isOnWorker).map((line) => Date.parse(line.split(" ")[1] ?? ""));
                return renewed.length === WORKERS.length && renewed.every((time) => time > since);
            },
            describe: (lines) => lines.join(", "),
        });
        return secondsSince(since);
    }

    const secondsSince = (since: number): string => `${((Date.now() - since) / 1000).toFixed(1)} s`;

    const applicationResponds = () => {
        const request = ["--fail", "--silent", "--max-time", "2", "--header", `Host: ${applicationHost}`];
        const sendRequest = () => lab.inNamespace(["curl", ...request, `http://${labNetwork.virtualAddress}/hostname`]);
        return untilPrinted("the application to answer", BACK_MS, sendRequest, /^web-/);
    };

    before(async () => {
        await healthy(lab);
        // Two steps, so that one host keeps running the ingress controller during each.
        for (const ingressHosts of [[...CONTROL_PLANES, ...WORKERS], WORKERS]) {
            lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, ingressHosts } }));
            await applied(lab);
            await kubectlOk(lab, "-n", "kube-system", "rollout", "status", "daemonset/skipper", "--timeout=180s");
            await healthy(lab);
        }
    });

    it("keeps serving users, and loses no worker or pod, when they return after a minute", async () => {
        const before = [await podsOnWorkers(), await readyWorkers()];
        await whileProbing(
            lab,
            "storm",
            async () => {
                await power(CONTROL_PLANES, "off");
                await setTimeout(AWAY_MS);
                const since = Date.now();
                await power(CONTROL_PLANES, "on");
                await untilPrinted("the API", BACK_MS, () => lab.kubectl("get", "--raw", "/readyz"), /^ok/);
                console.log(`      the API was back ${secondsSince(since)} after the power`);
                console.log(`      all workers had reported ${await workersReport(since)} after it`);
                await healthy(lab);
            },
            [...APPLICATION, "--no-api"],
        );
        assert.deepEqual([await podsOnWorkers(), await readyWorkers()], before);
    });

    it("reserves API capacity for node heartbeats, however many other requests arrive", async () => {
        for (const host of CONTROL_PLANES) {
            const server = ["--server", `https://${findHost(host).address}:6443`];
            const metrics = await kubectlOk(lab, ...server, "get", "--raw", "/metrics");
            const counted = (what: string) =>
                [
                    ...metrics.matchAll(
                        new RegExp(`^apiserver_flowcontrol_${what}_requests_total\\{(.*)\\} (\\S+)$`, "gm"),
                    ),
                ]
                    .filter(([, labels]) => labels?.includes('priority_level="node-high"'))
                    .reduce((sum, [, , count]) => sum + Number(count), 0);
            console.log(`      ${host}: ${counted("rejected")} reports refused, ${counted("dispatched")} taken`);
            assert.ok(counted("dispatched") > 0, host);
        }
    });

    it("evicts nothing when the load balancers stay down until all workers count as failed", async () => {
        const before = await podsOnWorkers();
        await power([...CONTROL_PLANES, ...BALANCERS], "off");
        await power(CONTROL_PLANES, "on");
        await until({
            what: "the control planes to be ready, and the workers to count as failed",
            deadlineMs: BACK_MS + NOTICED_MS,
            intervalMs: 2000,
            observe: () => nodes().catch((error: unknown) => [String(error)]),
            satisfied: (seen) =>
                CONTROL_PLANES.every((name) => seen.includes(`${name} True`)) &&
                WORKERS.every((name) => seen.includes(`${name} Unknown`)),
            describe: (seen) => seen.join(", "),
        });
        assert.deepEqual(await podsOnWorkers(), before);
        const since = Date.now();
        await power(BALANCERS, "on");
        await applicationResponds();
        console.log(`      the application answered ${secondsSince(since)} after the balancers had power`);
        await healthy(lab);
        assert.deepEqual(await podsOnWorkers(), before);
    });
}

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { symlinkSync } from "node:fs";
import { openKubeletControl } from "../../../maintenance/adapters/host/kubeletControl";
import { sampleInventory } from "../../fakes/sampleCluster";
import { bashRemote } from "../../unit/maintenance/adapters/bashRemote";
import { bashHost } from "../../unit/steps/bashHost";
import { list, startRebootApi } from "./rebootApi";
import { evictable } from "../../../maintenance/drain/evictablePods";
import { readyEndpoints } from "../../../maintenance/drain/objects/endpoints";

const NOW = Date.parse("2026-11-21T12:00:00Z");

describe("pausing kubelet", () => {
    const host = bashHost();
    let [server, kubelet] = [];
    afterEach(() => kubelet.kill() && server.close());

    async function pause({
        grace,
        leaseAge = 1,
        watchdog = 0,
        unit = "inactive",
        name = "kubelet",
        failureThreshold = 3,
    }) {
        symlinkSync("/bin/sh", host().at(name));
        kubelet = spawn(host().at(name), ["-c", "read line"]);
        const properties = `*MainPID) echo ${kubelet.pid};; *ActiveState) echo ${unit};; *WatchdogUSec) echo ${watchdog && `${watchdog}s`};;`;
        host().fake("systemctl", `case $2 in ${properties} esac`);
        host().fake("systemd-analyze", `printf 'Original: %s\\n      us: ${watchdog * 1e6}\\n   Human: %s\\n' $2 $2`);
        host().fake("date", `echo ${NOW}000000`);
        host().fake("systemd-run");
        server = await startRebootApi(({ path }) => {
            if (path.endsWith("/leases")) return list({ spec: { renewTime: new Date(NOW - leaseAge * 1000) } });
            const command = grace ? [`--node-monitor-grace-period=${grace}`] : [];
            if (path.includes("kube-system")) return list({ spec: { containers: [{ command }] } });
            const spec = { containers: [{ livenessProbe: { failureThreshold } }] };
            return list({ metadata: { namespace: "shop", name: "db" }, spec, status: { phase: "Running" } });
        });
        const kubelets = openKubeletControl(bashRemote(host), sampleInventory(), server.api);
        const result = await kubelets.pause("w1", { shortest: 8000, longest: 12_000 });
        return {
            result,
            unit: host()
                .calls()
                .find((call) => call.startsWith("systemd-run")),
        };
    }

    for (const [title, cluster, milliseconds] of [
        ["as long as requested by default", { leaseAge: 10 }, 12_000],
        ["until a quarter of the node's grace period is left", { grace: "20s", leaseAge: 6 }, 9000],
        ["a third of its watchdog's period", { watchdog: 30 }, 10_000],
    ]) {
        it(`lasts ${title}, in a unit that resumes it`, async () => {
            const { result, unit } = await pause(cluster);
            assert.deepEqual(result, { kind: "paused", milliseconds });
            assert.ok(
                unit.endsWith(`ExecStopPost=/bin/sh -c 'kill -CONT ${kubelet.pid}' sleep ${milliseconds}e-3`),
                unit,
            );
        });
    }

    for (const [cluster, expected] of [
        [{ grace: "20s", leaseAge: 9 }, /^retry: .*Lease/],
        [{ unit: "active" }, /^retry: .*still paused/],
        [{ grace: "10s" }, /^unsafe: .*grace period is only 10s/],
        [{ watchdog: 15 }, /^unsafe: .*WatchdogSec=15s/],
        [{ name: "wrapper" }, /^unsafe: .*main process/],
        [{ failureThreshold: 1 }, /^unsafe: .*shop\/db has failureThreshold: 1/],
    ]) {
        it(`does not start with ${JSON.stringify(cluster)}`, async () => {
            const { result, unit } = await pause(cluster);
            assert.match(`${result.kind}: ${result.reason}`, expected);
            assert.equal(unit, undefined);
        });
    }
});

describe("the pods that need a delayed SIGTERM", () => {
    let server;
    afterEach(() => server.close());

    it("include a pod whose preStop hook is not a sleep action, or is only on a sidecar", async () => {
        const hooked = { lifecycle: { preStop: { sleep: { seconds: 5 } } } };
        const exec = { lifecycle: { preStop: { exec: { command: ["sh", "-c", "sleep 10"] } } } };
        const pods = [[hooked], [{}, hooked], [exec], [{}]].map((containers) => ({
            spec: { nodeName: "w1", containers },
        }));
        pods.push({ spec: { nodeName: "w1", containers: [{}], initContainers: [{ restartPolicy: "Always" }] } });
        server = await startRebootApi(() => list(...pods));
        const found = await evictable(server.reads, ["w1"]);
        assert.deepEqual(
            found.map(({ sleepSeconds = 0, isTimedByKubelet = false }) => `${sleepSeconds} ${isTimedByKubelet}`),
            ["5 true", "0 true", "0 true", "0 false", "0 true"],
        );
    });

    it("are the ready endpoints in all slices of a Service, until they terminate", async () => {
        const slice = (service, pods) => ({
            metadata: { labels: { "kubernetes.io/service-name": service } },
            endpoints: pods && Object.entries(pods).map(([uid, conditions]) => ({ targetRef: { uid }, conditions })),
        });
        server = await startRebootApi(() =>
            list(
                slice("web", { a: { ready: true }, b: { ready: false } }),
                slice("web", { c: {}, d: { ready: true, terminating: true } }),
                slice("empty", null),
            ),
        );
        assert.deepEqual(await readyEndpoints(server.reads, "shop"), [new Set(["a", "c"]), new Set()]);
    });
});

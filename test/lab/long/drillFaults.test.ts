import assert from "node:assert/strict";
import { until } from "../../../lab/wait";
import { runDrill } from "../cluster/drilled";
import { succeeds } from "../cluster/hardened";
import { healthy } from "../cluster/healthy";
import { equalHostnamesCase, leaderDrillsCase } from "../cluster/hostnames";
import { kubectlOk } from "../cluster/pods";
import { HOSTS, assertNoDrift } from "../cluster/traces";
import { suiteCluster } from "../clusterLab";
import { crash } from "../killed";
import { applied } from "../preparedCluster";

const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const ACTIVE = "systemctl is-active --quiet quorate-drill";

describe("quorate drill", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster("--etcd-disk");
    const onAll = (hosts, command) => Promise.all(hosts.map((host) => lab.on(host, command)));

    /** Kills quorate as soon as a host has the fault's unit, and waits for the host to revert the fault. */
    async function abandon(name, ...flags): Promise<string> {
        const [{ lifetimeSeconds }] = JSON.parse(
            await succeeds(lab.quorate("drill", name, "--dry-run", "-o", "json")),
        ).drills;
        await onAll(HOSTS, "rm -rf /run/quorate-drill");
        const appears = `until [ -e /run/quorate-drill ]; do sleep 0.1; done; for i in 1 2 3 4 5; do ${ACTIVE} && exit; sleep 0.1; done; false`;
        const watchers = HOSTS.map((host) => lab.on(host, `timeout 120 sh -c '${appears}'`).then(() => host));
        const quorate = lab.startQuorate("drill", name, "--yes", ...flags);
        const host = await Promise.any(watchers).finally(() => crash(quorate));
        const started = Date.now();
        await onAll(
            HOSTS.filter((other) => other !== host),
            "mkdir /run/quorate-drill",
        );
        const reverted = `! ${ACTIVE} && { [ -e /run/quorate-drill/injected ] || [ ! -e /run/quorate-drill ]; }`;
        await until({
            what: `the fault on ${host} to expire`,
            deadlineMs: (lifetimeSeconds + 30) * 1000,
            intervalMs: 1000,
            observe: () => lab.login("root", host, reverted),
            satisfied: ({ status }) => status === 0,
            describe: ({ stderr }) => stderr,
        });
        await healthy(lab);
        const seconds = Math.round((Date.now() - started) / 1000);
        console.log(
            `      ${name} on ${host}: healthy after ${seconds} s; the fault's lifetime is ${lifetimeSeconds} s`,
        );
        return host;
    }

    for (const name of [
        "etcd-follower-killed",
        "api-server-hung",
        "scheduler-leader-killed",
        "kubelet-stopped",
        "etcd-member-partitioned",
        "load-balancer-isolated",
        "worker-reset",
        "disk-full",
        "cpu-pressure",
    ])
        it(`leaves a cluster that heals itself when it is killed during ${name}`, () => abandon(name));

    leaderDrillsCase(lab);
    equalHostnamesCase(lab);

    it("does the same during memory-pressure, whose expired unit does not block the next fault", async () => {
        const first = await abandon("memory-pressure", "--seed", "1");
        assert.equal(await abandon("memory-pressure", "--seed", "1"), first);
    });

    it("loses no write with a hung etcd leader and a reset load balancer at once", async () => {
        const [{ verdict, hosts, figures }] = await runDrill(lab, 0, "etcd-leader-hung+load-balancer-reset");
        assert.deepEqual([verdict, hosts.length, figures.lostWrites], ["passed", 2, 0]);
        await healthy(lab);
    });

    it("fails with one replica, and names it", async () => {
        const scale = (replicas) => kubectlOk(lab, "scale", "deployment/web", `--replicas=${replicas}`);
        await scale(1);
        try {
            await kubectlOk(lab, "wait", "deployment/web", "--for=jsonpath={.status.replicas}=1");
            const [{ reasons }] = await runDrill(lab, 5, "worker-isolated");
            assert.match(reasons.join(), /application was unavailable .* default\/web has one replica, on w\d/);
        } finally {
            await scale(5);
        }
    });

    it("fails with a slow health check, and names it", async () => {
        const check = (times) => lab.configure((c) => ({ ...c, endpoint: { ...c.endpoint, ...times } }));
        // A suspended server fails the TLS handshake, for which HAProxy waits the shorter of connectTimeout and interval.
        check({ connectTimeout: "4s", apiCheck: { interval: "4s", timeout: "900ms" } });
        try {
            await applied(lab);
            const [{ reasons }] = await runDrill(lab, 5, "api-server-hung");
            assert.match(reasons.join(), /health check is too slow.*endpoint\.apiCheck/);
        } finally {
            check({ connectTimeout: "1s", apiCheck: {} });
            await applied(lab);
        }
    });

    it("fails with leader election off, and names it", async () => {
        await onAll(
            CONTROL_PLANES,
            "sed -i s/leader-elect=true/leader-elect=false/ /etc/kubernetes/manifests/kube-scheduler.yaml",
        );
        try {
            await until({
                what: "the scheduler's Lease to expire",
                deadlineMs: 120_000,
                intervalMs: 2000,
                observe: () =>
                    kubectlOk(
                        lab,
                        "-n",
                        "kube-system",
                        "get",
                        "lease/kube-scheduler",
                        "-o",
                        "jsonpath={.spec.renewTime}",
                    ),
                satisfied: (renewed) => Date.now() - Date.parse(renewed) > 31_000,
                describe: String,
            });
            const [{ reasons }] = await runDrill(lab, 5, "scheduler-leader-killed");
            assert.match(reasons.join(), /leader election is off/);
        } finally {
            await succeeds(lab.quorate("reconcile", "--no-probe"));
        }
        await assertNoDrift(lab);
    });
});

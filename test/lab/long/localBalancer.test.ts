import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { healthy } from "../cluster/healthy";
import { applied } from "../preparedCluster";
import { whileProbing } from "../probing";
import { profileCluster } from "../profileCluster";

const BALANCERS = ["lb1", "lb2"];
const NODES = ["cp1", "cp2", "cp3", "w1", "w2", "w3"];
const WITHOUT_BALANCERS_MS = 5 * 60_000;
const BOOT_MS = 5 * 60_000;
const LOCAL = "https://127.0.0.1:7443";

describe("a cluster with a load balancer on every node", function () {
    this.timeout(90 * 60_000);
    const lab = profileCluster("local-balancer");

    /** Each node's state and transition time, read directly from an API server. */
    async function readiness(): Promise<string> {
        const ready = '{.status.conditions[?(@.type=="Ready")]';
        const each = `{range .items[*]}{.metadata.name} ${ready}.status} ${ready}.lastTransitionTime}{"\\n"}{end}`;
        const direct = ["--server", `https://${findHost("cp1").address}:6443`];
        const { status, stdout, stderr } = await lab.kubectl(...direct, "get", "nodes", "-o", `jsonpath=${each}`);
        assert.equal(status, 0, stderr);
        return stdout;
    }

    /**
     * Enables or disables the node-local load balancers, with the application under load. Every node must stay Ready.
     */
    async function switched(localBalancer: boolean): Promise<void> {
        const before = await readiness();
        lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, localBalancer } }));
        await whileProbing(lab, `local-balancer-${localBalancer}`, async () => void (await applied(lab)));
        assert.equal(await readiness(), before);
        const preview = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(preview.status, 0, preview.stdout + preview.stderr);
        await healthy(lab);
    }

    const kubeletServer = (node: string) => lab.on(node, "sed -n 's/^ *server: //p' /etc/kubernetes/kubelet.conf");

    async function dialledEverywhere(): Promise<void> {
        for (const node of NODES) {
            assert.equal(await kubeletServer(node), LOCAL, node);
            const clients = await lab.on(node, "ss -Htnp state established '( dport = :7443 )'");
            for (const program of ["kubelet", "kube-proxy", "flanneld"])
                assert.ok(clients.includes(`"${program}"`), `${node}: no ${program} in ${clients}`);
        }
    }

    describe("in operation", () => {
        it("has kubelet, kube-proxy and flannel connect to it on every node", dialledEverywhere);

        it("keeps all nodes Ready while every other load balancer is off", async () => {
            const before = await readiness();
            assert.equal([...before.matchAll(/ True /g)].length, NODES.length, before);
            for (const balancer of BALANCERS) assert.equal((await lab.lab("power", balancer, "off")).status, 0);
            const deadline = Date.now() + WITHOUT_BALANCERS_MS;
            while (Date.now() < deadline) {
                assert.equal(await readiness(), before);
                await setTimeout(2000);
            }
        });

        it("boots a node during that outage", async () => {
            // flannel writes this file once it has started and read its Node.
            const network = "/run/flannel/subnet.env";
            await lab.on("w3", `rm ${network} && sync`);
            for (const state of ["off", "on"]) assert.equal((await lab.lab("power", "w3", state)).status, 0);
            await until({
                what: "the pod network of w3 without any other load balancer",
                deadlineMs: BOOT_MS,
                intervalMs: 1000,
                observe: () => lab.on("w3", `cat ${network}`).catch(String),
                satisfied: (seen) => seen.includes("FLANNEL_SUBNET="),
                describe: (seen) => seen,
            });
            for (const balancer of BALANCERS) assert.equal((await lab.lab("power", balancer, "on")).status, 0);
            await healthy(lab);
        });

        it("removes them all under load, and no client still connects to them", async () => {
            await switched(false);
            for (const node of NODES) {
                assert.notEqual(await kubeletServer(node), LOCAL, node);
                const left =
                    "ls /etc/systemd/system/quorate-local-balancer.service 2>/dev/null; pgrep -f '[l]ocal-balancer.cfg'; true";
                assert.equal(await lab.on(node, left), "", node);
            }
        });

        it("adds them again under load", async () => {
            await switched(true);
            await dialledEverywhere();
        });
    });
});

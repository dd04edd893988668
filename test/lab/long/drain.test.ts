import assert from "node:assert/strict";
import type { StatusReport } from "../../../maintenance/report/statusShape";
import { kubectlOk } from "../cluster/pods";
import { assertNoLeftovers } from "../cluster/traces";
import { type ClusterLab, describeProfile, suiteCluster, untilPrinted } from "../clusterLab";
import { closeGaps } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { applied } from "../preparedCluster";
import { APPLICATION, RATE, whileProbing } from "../probing";

type Client = Pick<ClusterLab, "quorate" | "state" | "startQuorate">;

const LOAD = [...APPLICATION.slice(0, -1), String(RATE.light)];

describeProfile("kubeadm", 20 * 60_000, () => {
    const lab = suiteCluster("--profile", "kubeadm");
    let operator: Operator;
    before(async () => {
        operator = new Operator(lab);
        await operator.discover();
        await closeGaps(operator);
        await operator.awaitHealthy();
    });
    after(() => operator?.remove());

    repairCases(lab, () => operator);
});

describeProfile("default", 20 * 60_000, () => {
    const lab = suiteCluster();

    it("up: pulumi up returns neither a drained control plane nor a drained worker", async () => {
        lab.configure((cluster) => {
            const streamTimeout = cluster.endpoint.streamTimeout === "2h" ? "3h" : "2h";
            return { ...cluster, endpoint: { ...cluster.endpoint, streamTimeout } };
        });
        await succeeds(lab, "drain", "cp2", "--no-probe");
        const refused = await lab.program(...lab.upWords);
        const servers = (await status(lab)).balancerServers.filter(({ name }) => name === "cp2");
        await succeeds(lab, "undrain", "cp2", "--no-probe");
        assert.notEqual(refused.status, 0);
        assert.match(refused.stdout + refused.stderr, /quorate undrain cp2/);
        assert.deepEqual(new Set(servers.map(({ administrative }) => administrative)), new Set(["drain", "maint"]));

        await succeeds(lab, "drain", "w1", "--no-probe");
        await applied(lab);
        assert.match(await kubectlOk(lab, "get", "node", "w1"), /SchedulingDisabled/);
        await succeeds(lab, "undrain", "w1", "--no-probe");
        await assertNoLeftovers(lab);
    });

    repairCases(lab, () => lab);
});

/** Each needs a healthy cluster, and leaves one. */
function repairCases(lab: ClusterLab, client: () => Client): void {
    it("worker: is repaired without a failed request", async () => {
        const { hosts } = await status(client());
        await repair(lab, client(), hosts.find(({ role }) => role === "worker")!.name);
    });

    it("leader: is repaired without a failed request, and a second control plane is refused", async () => {
        const { etcd } = await status(client());
        const member = (wanted: string) => etcd.find(({ role }) => role === wanted)!.host!;
        await repair(lab, client(), member("leader"), async () => {
            const refused = await client().quorate("drain", member("follower"), "--no-probe");
            assert.equal(refused.status, 4, refused.stderr);
            assert.match(refused.stderr, /no second control plane/);
        });
    });

    it("VIP: its owner is repaired without a failed request", async () => {
        await repair(lab, client(), (await status(client())).virtualAddress.owners[0]!);
    });
}

/** One prober measures the drain, the power cycle and the return. */
async function repair(lab: ClusterLab, client: Client, host: string, whileOff?: () => Promise<void>): Promise<void> {
    const machine = host.split(".")[0]!;
    const power = async (state: string) => assert.equal((await lab.lab("power", machine, state)).status, 0);
    const work = async () => {
        await succeeds(client, "drain", host, "--reason", "new disk", "--no-probe");
        try {
            const timers = await lab.on(machine, "systemctl list-timers --no-legend");
            assert.doesNotMatch(timers, /quorate-(kubelet|keepalived)-(return|early)/);
            await power("off");
            const { drained } = await status(client);
            assert.deepEqual(
                drained?.map((each) => [each.host, each.reason]),
                [[host, "new disk"]],
            );
            await whileOff?.();
        } finally {
            await power("on");
            await succeeds(client, "undrain", host, "--no-probe");
        }
    };
    await whileProbing(client, `repair-${machine}-${Date.now()}`, work, LOAD);
    assert.deepEqual((await status(client)).drained, []);
    assert.doesNotMatch(await kubectlOk(lab, "get", "nodes"), /SchedulingDisabled/);
}

async function succeeds(client: Client, ...args: string[]): Promise<void> {
    const result = await client.quorate(...args);
    assert.equal(result.status, 0, result.stderr + result.stdout);
}

/** Waits for a healthy cluster, and returns its status. */
async function status(client: Client): Promise<StatusReport> {
    const { stdout } = await untilPrinted("a healthy cluster", 90_000, () => client.quorate("status", "--json"), /./);
    return JSON.parse(stdout) as StatusReport;
}

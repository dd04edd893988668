import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { downloadVariant } from "../../../lab/kubeadm/variants";
import { bmcPrograms, ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { findHost, labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import type { StatusReport } from "../../../maintenance/report/statusShape";
import { Hardware, SharedDiskWriter } from "../cluster/deadHosts";
import { kubectlOk } from "../cluster/pods";
import { restoreWithoutFencedHost } from "../cluster/fencedRestore";
import { bootIds, HOSTS, assertNoLeftovers } from "../cluster/traces";
import { type ClusterLab, describeProfile, orSkip, suiteCluster, untilPrinted } from "../clusterLab";
import { closeGaps, onEach } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { LOAD } from "../existing/runs";
import { countedInRun, countedText, ROUTE } from "../probing";

type Client = Pick<ClusterLab, "quorate" | "runs">;

const DOWN_FOR_SECONDS = 10;
const TIMER = ["repair", "--unattended", "--down-for", `${DOWN_FOR_SECONDS}s`];
const TAINT = /node\.kubernetes\.io\/out-of-service/;

describeProfile("default", 15 * 60_000, () => {
    const lab = suiteCluster();
    const hardware = suiteHardware(lab);
    const outputs = path.join(lab.state, "outputs.json");
    let original: string;

    /** Sets `hosts[].power` in the stack's saved outputs. @param bmcOf the host whose BMC another host is given */
    function setPower(bmcOf: Record<string, string> = {}): void {
        const saved = JSON.parse(original);
        for (const host of saved.inventory.hosts) host.power = hardware.power(bmcOf[host.name] ?? host.name);
        writeFileSync(outputs, JSON.stringify(saved));
    }
    before(async () => {
        // A running lab may have had its repair of the day.
        await kubectlOk(lab, "-n", "kube-system", "delete", "configmap", "quorate-power", "--ignore-not-found");
        original = readFileSync(outputs, "utf8");
        setPower();
    });
    after(() => original && writeFileSync(outputs, original));

    const commandsDuring = (work: () => Promise<unknown>) => hardware.commandsDuring(HOSTS, work);
    const verified = new Set<string>();
    async function verify(host: string): Promise<void> {
        if (verified.has(host)) return;
        const commands = await commandsDuring(() => exits(lab, 0, "reboot", host, "--verify-power", "--no-probe"));
        assert.deepEqual(commands, [`${host} on`]);
        verified.add(host);
    }

    async function refuses(code: number, why: RegExp): Promise<void> {
        assert.match(await exits(lab, code, ...TIMER), why);
    }

    /** No BMC gets a command, and no node is tainted. */
    async function takesNoAction(work: () => Promise<unknown>): Promise<void> {
        assert.deepEqual(await commandsDuring(work), []);
        assert.doesNotMatch(await kubectlOk(lab, "get", "nodes", "-o", "json"), TAINT);
    }

    /** One invocation of the timer repairs the host. Returns when its last process had stopped. */
    async function repairedByTimer(host: string): Promise<number> {
        let [offAt, isOver] = [Infinity, false];
        const watch = until({
            what: `${host} to lose power`,
            deadlineMs: 10 * 60_000,
            intervalMs: 250,
            observe: () => isOver || hardware.processes(host).length === 0,
            satisfied: Boolean,
            describe: () => "it has processes",
        }).then(() => (offAt = Date.now()));
        const commands = await commandsDuring(() => exits(lab, 0, ...TIMER)).finally(() => (isOver = true));
        await watch;
        assert.deepEqual(commands, [`${host} off`, `${host} on`]);
        await assertNoLeftovers(lab);
        return offAt;
    }

    it("swapped: power settings fail the verification, and no other host loses power", async () => {
        const others = HOSTS.filter((host) => host !== "w1");
        const before = await bootIds(lab, others);
        setPower({ w1: "w2", w2: "w1" });
        const fails = async () =>
            assert.match(await exits(lab, 4, "reboot", "w1", "--verify-power", "--no-probe"), /w2/);
        assert.deepEqual(await commandsDuring(fails).finally(setPower), ["w1 on"]);
        assert.deepEqual(await bootIds(lab, others), before);
        await assertNoLeftovers(lab);
    });

    // The cases share one wait for the node to be declared down, and w1 stays down until the last one.
    describe("with a worker that is not Ready", () => {
        const writer = new SharedDiskWriter(lab, ["w1", "w2", "w3"]);
        let isRepaired = false;
        before(async () => {
            await verify("w1");
            await writer.start("w1");
            await lab.on("w1", "systemctl stop kubelet");
            await awaitDown(lab, "w1");
        });
        after(async () => {
            if (!isRepaired) await powerCycle(lab, "w1");
            await writer.remove();
        });

        it("cut off: a management host without a route to it, or to any host, takes no action", async () => {
            const seenByOthers = () => refuses(4, /w1 is not Ready, but it responds to cp1/);
            await takesNoAction(() => hardware.withoutRoute([findHost("w1").address], seenByOthers));
            const all = [labNetwork.virtualAddress, ...HOSTS.map((host) => findHost(host).address)];
            await takesNoAction(() => hardware.withoutRoute(all, () => refuses(1, /no API server/)));
        });

        it("two dead: a second dead host prevents any action", async () => {
            await hardware.hang("w1");
            await hardware.partition("w3");
            await takesNoAction(() => refuses(4, /other hosts are down .*\(w3\)/)).finally(() =>
                hardware.reconnect("w3"),
            );
            await kubectlOk(lab, "wait", "--for=condition=Ready", "node/w3", "--timeout=60s");
        });

        it("dead BMC: the node gets no taint", async () => {
            await hardware.hang("w1");
            await takesNoAction(() => hardware.withDeadBmc("w1", () => refuses(4, /fence_ipmilan status/)));
        });

        it("hung: its StatefulSet's pod runs elsewhere within 60 s of the power-off, and the host returns", async () => {
            await hardware.hang("w1");
            const offAt = await repairedByTimer("w1");
            isRepaired = true;
            const { node, time } = await writer.awaitLine("the replacement", (line) => line.node !== "w1");
            console.log(`      the pod ran on ${node} ${((time - offAt) / 1000).toFixed(1)} s after the power-off`);
            assert.ok(time > offAt && time - offAt <= 60_000);
        });
    });

    it("slow boot: a host that appears dead during a run is left alone", async () => {
        await verify("w2");
        const hold = path.join(lab.state, "hosts/w2/etcd/hold-boot");
        await lab.on(
            "w2",
            `${putFile("/etc/systemd/system/hold-boot.service", HOLD_BOOT)}\nsystemctl enable hold-boot`,
        );
        writeFileSync(hold, "held\n");
        const reboot = exits(lab, 0, "reboot", "w2", "--no-probe");
        try {
            await Promise.race([awaitDown(lab, "w2"), reboot]);
            await takesNoAction(() => refuses(75, /under maintenance/));
        } finally {
            writeFileSync(hold, "");
            await reboot;
        }
    });

    it("partitioned: the lines of a pod that keeps writing never interleave with those of its replacement", async () => {
        await verify("w2");
        const writer = new SharedDiskWriter(lab, ["w1", "w2", "w3"]);
        try {
            await writer.start("w2");
            await hardware.partition("w2");
            await awaitDown(lab, "w2");
            const downAt = Date.now();
            await repairedByTimer("w2");
            const replacement = await writer.awaitLine("the replacement", ({ node }) => node !== "w2");
            const lines = writer.lines();
            assert.ok(lines.findLast(({ node }) => node === "w2")!.time > downAt, "the pod had stopped writing");
            const writers = lines.map(({ node }) => node).filter((node, index, all) => node !== all[index - 1]);
            assert.deepEqual(writers, ["w2", replacement.node]);
        } finally {
            await writer.remove();
        }
    });

    patchCases(lab, hardware, () => lab);

    it("restore: a fenced control plane is left out, serves no old data when it boots, and rejoins by undrain", () =>
        restoreWithoutFencedHost(lab, hardware, () => {
            original = readFileSync(outputs, "utf8");
            setPower();
        }));
});

describeProfile("kubeadm", 15 * 60_000, () => {
    before(async function () {
        await orSkip(this);
        await downloadVariant("kubeadm", new Progress());
    });
    const lab = suiteCluster("--profile", "kubeadm");
    const hardware = suiteHardware(lab);
    let operator: Operator;
    before(async () => {
        operator = new Operator(lab);
        await operator.discover();
        await closeGaps(operator);
        const file = parseDocument(operator.clusterFile);
        for (const [index, { name }] of file.toJS().hosts.entries())
            file.setIn(["hosts", index, "power"], hardware.power(machineOf(name)));
        operator.clusterFile = String(file);
    });
    after(() => operator?.remove());

    patchCases(lab, hardware, () => operator);
});

/** Keeps the host without a network for as long as a file is not empty. */
const HOLD_BOOT = `[Unit]
DefaultDependencies=no
Before=sysinit.target systemd-networkd.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'while [ -s /var/lib/etcd/hold-boot ]; do sleep 0.5; done'
[Install]
WantedBy=sysinit.target
`;

/** Each needs a healthy cluster, and leaves one. */
function patchCases(lab: ClusterLab, hardware: Hardware, client: () => Client): void {
    it("control plane: with the etcd leader dead, the workers are patched without a failed request", async () => {
        const { etcd } = await status(client());
        const member = (wanted: string) => etcd.find(({ role }) => role === wanted)!.host!;
        await patchWithout(member("leader"), member("follower"), /no second control plane/);
    });

    it("load balancer: with the VIP's owner dead, the workers are patched without a failed request", async () => {
        const { hosts, virtualAddress } = await status(client());
        const [owner] = virtualAddress.owners;
        const other = hosts.find(({ name, role }) => role === "load-balancer" && name !== owner)!.name;
        await patchWithout(owner, other, /is the last load balancer in service/);
    });

    async function patchWithout(dead: string, peer: string, refusal: RegExp): Promise<void> {
        const machines = (await status(client())).hosts.map(({ name }) => machineOf(name));
        const workers = machines.filter((name) => findHost(name).role === "worker");
        const updates = readFileSync(path.join(__dirname, "../cluster/updates.sh"), "utf8");
        await onEach(lab, workers, `rm -rf /srv/updates; apt-mark unhold kept\n${updates}`);
        const boots = await bootIds(lab, workers);
        const patch = ["upgrade", "--packages", "all", "--role", "worker", ...ROUTE, ...LOAD];
        const commands = await hardware.commandsDuring(machines, async () => {
            await hardware.hang(machineOf(dead));
            await untilPrinted("the API to recover", 60_000, () => lab.kubectl("get", "--raw", "/readyz"), /ok/);
            const advice = /`quorate (fence \S+) --(?:cluster|outputs) /.exec(
                await exits(client(), 4, ...patch, "--dry-run"),
            );
            assert.equal(advice?.[1], `fence ${dead}`);
            assert.match(await exits(client(), 4, "fence", dead, "--yes"), /not verified.*--accept-unverified-power/);
            await exits(client(), 0, "fence", dead, "--yes", "--accept-unverified-power");
            try {
                await status(client());
                await exits(client(), 0, ...patch);
                console.log(`      ${countedText(client())}`);
                assert.equal(countedInRun(client()).failed, 0);
                assert.match(await exits(client(), 4, "reboot", peer, "--no-probe"), refusal);
            } finally {
                await exits(client(), 0, "undrain", dead, "--no-probe");
            }
        });
        assert.deepEqual(commands, [`${machineOf(dead)} off`, `${machineOf(dead)} on`]);
        for (const [worker, bootId] of await bootIds(lab, workers)) {
            assert.notEqual(bootId, boots.get(worker), worker);
            assert.equal(await lab.on(worker, "dpkg-query --show patched"), "patched\t2");
        }
        assert.deepEqual((await status(client())).drained, []);
    }
}

function suiteHardware(lab: ClusterLab): Hardware {
    const hardware = new Hardware(lab);
    before(async () => {
        // The lab's network has no route to a repository.
        await ensurePrograms(bmcPrograms, new Progress());
        await hardware.start();
    });
    after(() => hardware.stop());
    return hardware;
}

const machineOf = (node: string): string => node.split(".")[0];

/** Returns the command's output. */
async function exits(client: Client, wanted: number, ...args: string[]): Promise<string> {
    const { status, stdout, stderr } = await client.quorate(...args);
    assert.equal(status, wanted, `quorate ${args.join(" ")}: ${status}\n${stderr}${stdout}`);
    return stderr + stdout;
}

/** Waits for a healthy cluster. */
async function status(client: Client): Promise<StatusReport> {
    const { stdout } = await untilPrinted("a healthy cluster", 120_000, () => client.quorate("status", "--json"), /./);
    return JSON.parse(stdout) as StatusReport;
}

/** Waits until a node has not been Ready for long enough that the timer may repair it. */
async function awaitDown(lab: ClusterLab, node: string): Promise<void> {
    const condition = '.status.conditions[?(@.type=="Ready")]';
    const format = `jsonpath={${condition}.status} {${condition}.lastTransitionTime}`;
    await until({
        what: `${node} to be down for ${DOWN_FOR_SECONDS} s`,
        deadlineMs: 240_000,
        intervalMs: 2000,
        observe: async () => (await kubectlOk(lab, "get", "node", node, "-o", format)).split(" "),
        satisfied: ([ready, since]) => ready !== "True" && Date.now() - Date.parse(since) > DOWN_FOR_SECONDS * 1000,
        describe: (found) => found.join(" since "),
    });
}

async function powerCycle(lab: ClusterLab, host: string): Promise<void> {
    for (const state of ["off", "on"]) assert.equal((await lab.lab("power", host, state)).status, 0);
    await exits(lab, 0, "undrain", host, "--no-probe");
    await status(lab);
}

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseDocument } from "yaml";
import { isHealthy } from "../../../lab/cluster/health";
import { bmcPrograms, ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { barePod, dataFile, IN_NAMESPACE, removeApplications, statefulSet } from "../defaults/applications";
import type { Operator } from "../existing/operator";
import { Hardware } from "./deadHosts";
import { applyObjects, kubectlOk } from "./pods";
import { installPolicy, removePolicy, STORE_LOG } from "./policyWebhook";

/** What the cases run on. */
export interface PoweredCluster {
    readonly lab: ClusterLab;
    /** The lab's machines: load balancers, control planes, workers. */
    readonly machines: readonly string[];
    /** Only for a cluster that another installer has created. */
    readonly operator?: () => Operator;
    /** Runs a shutdown and its start, and checks what the cluster's workloads have lost. */
    readonly around?: (cycle: () => Promise<void>) => Promise<void>;
    /** Matches the faults of workloads that no start can cure. Only a shutdown's record excuses them. */
    readonly faults?: RegExp;
    /** Waits until the workloads have reacted to the fence of a worker. */
    readonly afterFence?: () => Promise<unknown>;
    /** Whether to run the case `slow:`, which takes ten minutes and checks none of the cluster's workloads. */
    readonly hasSlowBoot?: boolean;
}

/** `quorate shutdown` and `quorate start`, with a simulated BMC for each host. Every case ends with a healthy cluster. */
export function shutdownCases(cluster: PoweredCluster): void {
    const { lab, machines, operator, around = (cycle) => cycle(), faults, afterFence, hasSlowBoot = true } = cluster;
    const hardware = new Hardware(lab);
    const outputs = path.join(lab.state, "outputs.json");
    const worker = machines.at(-1)!;
    /** By machine, the name of its host and node. */
    const names = new Map<string, string>();
    let original: string | undefined;

    function setPower(): void {
        const client = operator?.();
        const file = parseDocument(client?.clusterFile ?? (original ??= readFileSync(outputs, "utf8")));
        const at = client ? ["hosts"] : ["inventory", "hosts"];
        for (const [index, { name, address }] of file.getIn(at).toJSON().entries()) {
            const machine = machines.find((each) => findHost(each).address === address)!;
            names.set(machine, name);
            file.setIn([...at, index, "power"], hardware.power(machine));
        }
        if (client) client.clusterFile = String(file);
        else writeFileSync(outputs, JSON.stringify(file.toJS()));
    }
    before(async () => {
        await ensurePrograms(bmcPrograms, new Progress());
        await hardware.start();
    });
    beforeEach(setPower);
    after(async () => {
        // A suite's own lab is gone by now.
        if (lab.isExisting && original !== undefined) writeFileSync(outputs, original);
        await hardware.stop();
    });

    const quorate = (...args: string[]) => (operator?.() ?? lab).quorate(...args);
    const running = () => machines.filter((machine) => hardware.processes(machine).length > 0);
    const cordoned = () =>
        kubectlOk(lab, "get", "nodes", "-o", "jsonpath={.items[?(@.spec.unschedulable)].metadata.name}");
    const healthy = () =>
        until({
            ...{ what: "a healthy cluster", deadlineMs: 300_000, intervalMs: 500, satisfied: isHealthy },
            ...{ observe: () => quorate("status"), describe: ({ stdout, stderr }) => stdout + stderr },
        });

    async function exits(wanted: number, ...args: string[]): Promise<string> {
        const started = Date.now();
        const { status, stdout, stderr } = await quorate(...args);
        const text = `$ quorate ${args.join(" ")}\n${stderr}${stdout}`;
        writeFileSync(path.join(lab.state, "shutdown.log"), text, { flag: "a" });
        assert.equal(status, wanted, text);
        console.log(`      quorate ${args.join(" ")}: ${Math.round((Date.now() - started) / 1000)} s`);
        return text;
    }

    async function power(state: string, hosts: readonly string[]): Promise<void> {
        const { status, stderr } = await lab.lab("power", hosts.join(), state);
        assert.equal(status, 0, stderr);
    }

    async function shutDown(...options: string[]): Promise<void> {
        assert.deepEqual(await hardware.commandsDuring(machines, () => exits(0, "shutdown", ...options)), []);
        assert.deepEqual(running(), []);
    }

    /** Without a shutdown's record, a start reports the workloads that were already broken, and must find nothing else. */
    async function startAfterOutage(...options: string[]): Promise<void> {
        if (faults === undefined) return void (await exits(0, "start", ...options));
        const text = await exits(4, "start", ...options, "--ready-timeout", "3m");
        const [, found] = /is up, but (.*?)(?:; and \d+ more)?; check the cluster/.exec(text) ?? assert.fail(text);
        for (const each of found.split("; ")) assert.match(each, faults, text);
    }

    /** The workers first, and the load balancers last. Each group has booted before the next one gets power. */
    async function turnOnInReverse(hosts: readonly string[]): Promise<void> {
        for (const role of ["w", "cp", "lb"]) {
            const group = hosts.filter((host) => host.startsWith(role));
            if (group.length > 0) await power("on", group);
        }
    }

    it("webhook: start alone undoes a shutdown, past a webhook that fails closed, and keeps an operator's cordon", async () => {
        await lab.on("w1", `rm -f ${STORE_LOG}`);
        await kubectlOk(lab, "cordon", names.get("cp1")!);
        await installPolicy(lab, names.get("w1")!);
        await around(async () => {
            await shutDown("--yes");
            let text = "";
            const commands = await hardware.commandsDuring(machines, async () => (text = await exits(0, "start")));
            assert.deepEqual(
                commands,
                machines.map((machine) => `${machine} on`),
            );
            assert.match(text, /webhook policy.quorate.test is down and fails closed/);
        });
        assert.equal(await lab.on("w1", `cat ${STORE_LOG}`), "started\nstopped\nstarted");
        assert.equal(await cordoned(), names.get("cp1"));
        assert.doesNotMatch(
            await kubectlOk(lab, "get", "validatingwebhookconfigurations,nodes,pods", "-A", "-o", "json"),
            /quorate.dev\/(start|excluded|cordoned|toleration)/,
        );
        await removePolicy(lab);
        await kubectlOk(lab, "uncordon", names.get("cp1")!);
        await healthy();
    });

    it("by hand: hosts are turned on in reverse order after a UPS's shutdown, one worker stays off, and an emptyDir survives", async () => {
        const objects = statefulSet("ledger", "/data").slice(0, 2);
        objects[1].spec.template.spec.nodeName = names.get("w1");
        await applyObjects(lab, objects);
        await kubectlOk(lab, ...IN_NAMESPACE, "rollout", "status", "statefulset/ledger", "--timeout=120s");
        await lab.on("w1", `echo rows >${await dataFile(lab, "ledger")}`);
        assert.match(await exits(4, "shutdown", "--yes"), /ledger on \S+ would lose its data.*- charts\/ledger\/data/s);
        await around(async () => {
            await shutDown("--deadline", "10m");
            await turnOnInReverse(machines.slice(0, -1));
            assert.match(await exits(75, "reboot", "--dry-run"), /run `quorate start/);
            await hardware.withDeadBmc(worker, async () => {
                const text = await exits(4, "start", "--boot-timeout", "20s", "--ready-timeout", "45s");
                assert.ok(text.includes(`is up, but ${names.get(worker)} has not come up within 20s`), text);
            });
            assert.equal(await cordoned(), names.get(worker));
            await exits(0, "start");
        });
        assert.equal(await lab.on("w1", `cat ${await dataFile(lab, "ledger")}`), "rows");
        await removeApplications({ lab });
        assert.equal(await cordoned(), "");
        await healthy();
    });

    if (hasSlowBoot)
        it("slow: a pod without a controller outlasts a worker that needs seven minutes to boot, although nobody runs start at first", async () => {
            const [namespace] = statefulSet("unused");
            const pod = barePod("by-hand");
            await applyObjects(lab, [namespace, { ...pod, spec: { ...pod.spec, nodeName: names.get(worker) } }]);
            const read = (field) =>
                kubectlOk(lab, ...IN_NAMESPACE, "get", "pod/by-hand", `--output=jsonpath={${field}}`);
            const before = await read(".metadata.uid} {.spec.tolerations");
            await shutDown("--deadline", "10m");
            await turnOnInReverse(machines.slice(0, -1));
            const tainted = () =>
                lab.kubectl("get", "node", names.get(worker), "--output=jsonpath={.spec.taints[*].effect}");
            await untilPrinted("the countdown to begin", 300_000, tainted, /NoExecute/);
            // The boot is the input: it outlasts the five minutes after which Kubernetes deletes the pod.
            await setTimeout(6 * 60_000);
            await exits(0, "start");
            await kubectlOk(lab, ...IN_NAMESPACE, "wait", "--for=condition=Ready", "pod/by-hand", "--timeout=60s");
            assert.equal(await read(".metadata.uid} {.spec.tolerations"), before);
            await removeApplications({ lab });
            await healthy();
        });

    it("fenced: a fenced host stays off, also in a start after an outage", async () => {
        const name = names.get(worker)!;
        await power("off", [worker]);
        const condition = ["get", "node", name, "-o", 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'];
        await untilPrinted(`${name} to be down`, 120_000, () => lab.kubectl(...condition), /Unknown/);
        await exits(0, "fence", name, "--is-off", "--yes");
        await afterFence?.();
        const others = machines.slice(0, -1);
        await shutDown("--yes");
        await exits(0, "start");
        assert.deepEqual(running(), others);
        await power("off", others);
        await startAfterOutage("--yes");
        assert.deepEqual(running(), others);
        await power("on", [worker]);
        await exits(0, "undrain", name, "--no-probe");
        await healthy();
    });

    it("outage: all hosts lose power and return in the worst order, and the cluster heals without any command", async () => {
        await power("off", machines);
        await turnOnInReverse(machines);
        const started = Date.now();
        await healthy();
        console.log(`      healthy ${Math.round((Date.now() - started) / 1000)} s after the last host`);
        assert.deepEqual(await hardware.commandsDuring(machines, () => startAfterOutage()), []);
    });
}

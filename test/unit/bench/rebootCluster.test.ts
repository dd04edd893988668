import assert from "node:assert/strict";
import type { LabCluster } from "../../../bench/reboot/labCluster";
import { type SeenPod, startCensus } from "../../../bench/reboot/podCensus";
import { putBack } from "../../../bench/reboot/putBack";
import { type Quorate, quorateReboot } from "../../../bench/reboot/quorateProgram";
import { runProgram } from "../../../bench/reboot/runProgram";
import { missingOfDeployment, missingOfNode } from "../../../bench/reboot/whole";
import { fakeClock } from "../../fakes/fakeClock";
import { sampleInventory } from "../../fakes/sampleCluster";
import { FakeHosts } from "./rebootHosts";

describe("the reboot benchmark's pod counter", () => {
    const clock = () => new FakeHosts({ bootSeconds: 0, readySeconds: 0 }).clock;
    const pods = (...uids: string[]): SeenPod[] =>
        uids.map((uid) => ({ uid, node: uid.startsWith("x") ? "w2" : "w1", isReady: uid !== "c" }));

    it("counts pods created after its start, including deleted ones, and records the initial nodes", async () => {
        const seen = [pods("a", "b", "x"), pods("a", "c"), pods("a", "d")];
        const list = () => Promise.resolve(seen.length > 1 ? seen.shift()! : seen[0]!);
        const watch = clock();
        const census = await startCensus(list, ["w1", "w2", "w3"], watch);
        await watch.pause(2000);
        assert.deepEqual(await census.stop(), { created: 2, byNode: [2, 1, 0], fewestReady: 1 });
    });

    it("continues when the API is unreachable for a while", async () => {
        let calls = 0;
        const list = () => {
            calls += 1;
            return calls === 2
                ? Promise.reject(new Error("no answer"))
                : Promise.resolve(pods(calls === 1 ? "a" : "b"));
        };
        const watch = clock();
        const census = await startCensus(list, ["w1"], watch);
        await watch.pause(2000);
        assert.deepEqual(await census.stop(), { created: 1, byNode: [1], fewestReady: 1 });
    });
});

describe("quorate in the reboot bench", () => {
    const fakeQuorate = (statuses: Readonly<Record<string, number>>) => {
        const calls: string[][] = [];
        const run: Quorate = (command, args, options) => {
            calls.push([command, ...args]);
            if (command === "reboot") options?.onStdoutLine?.("an event");
            return Promise.resolve({ status: statuses[command] ?? 0, stdout: "", stderr: "the end of it" });
        };
        const copied: string[] = [];
        const log = { record: () => undefined, copy: (line: string) => void copied.push(line) };
        const { signal: stop } = new AbortController();
        return { calls, copied, reboot: () => quorateReboot({ run, log, stop, detail: () => undefined }) };
    };

    it("reboots without its own prober, and forwards its events", async () => {
        const { calls, copied, reboot } = fakeQuorate({ reboot: 0 });
        await reboot();
        assert.equal(calls.length, 1);
        assert.ok(calls[0]!.includes("--no-probe") && calls[0]!.includes("--json"));
        assert.deepEqual(copied, ["an event"]);
    });

    it("is aborted when it leaves a host unfinished", async () => {
        const { calls, reboot } = fakeQuorate({ reboot: 1, abort: 0 });
        await assert.rejects(reboot(), /status 1; expected 0:\nthe end of it\nit was aborted/);
        assert.deepEqual(calls[1], ["abort", "--no-probe"]);
    });

    it("reports that it cannot be aborted", async () => {
        await assert.rejects(fakeQuorate({ reboot: 1, abort: 1 }).reboot(), /quorate abort: the end of it/);
    });

    for (const status of [4, 75, 130]) {
        it(`is not aborted after exit status ${status}, which leaves nothing behind`, async () => {
            const { calls, reboot } = fakeQuorate({ reboot: status });
            await assert.rejects(reboot(), new RegExp(`status ${status}`));
            assert.equal(calls.length, 1);
        });
    }
});

describe("a program that the bench runs", () => {
    const node = (script: string, options: Parameters<typeof runProgram>[2] = {}) =>
        runProgram(process.execPath, ["--eval", script], options);

    it("returns its exit status, stdout and stderr, and also streams them by line", async () => {
        const lines: string[] = [];
        const result = await node("console.log('one'); console.error('two'); process.exitCode = 3", {
            onStdoutLine: (line) => lines.push(line),
        });
        assert.deepEqual(result, { status: 3, stdout: "one\n", stderr: "two\n" });
        assert.deepEqual(lines, ["one"]);
    });

    it("gets a signal when the bench is interrupted, and may roll back first", async () => {
        const stop = new AbortController();
        const script =
            "process.on('SIGINT', () => { console.log('put back'); process.exit(130); }); setInterval(() => {}, 1000); console.log('ready')";
        const result = await node(script, { stop: stop.signal, onStdoutLine: () => stop.abort() });
        assert.deepEqual(result, { status: 130, stdout: "ready\nput back\n", stderr: "" });
    });

    it("is not started after an interruption", async () => {
        await assert.rejects(node("", { stop: AbortSignal.abort() }), /interrupted/);
    });

    it("is named if it cannot be started", async () => {
        await assert.rejects(runProgram("/no/such/program", []), /cannot start \/no\/such\/program/);
    });
});

describe("a healthy cluster", () => {
    const resources = { cpu: 0, memory: 0 };
    const node = {
        name: "w1",
        ready: true,
        notReadyReason: "",
        cordoned: false,
        cordonedByRun: undefined,
        notReadyTaints: [],
        avoided: false,
        reserved: false,
    };
    const view = { ...node, bootId: "", allocatable: resources, requested: resources, freePodSlots: 0 };

    it("has nodes that are Ready and uncordoned", () => {
        assert.deepEqual(missingOfNode(view), []);
        assert.deepEqual(missingOfNode({ ...view, ready: false, notReadyReason: "no kubelet", cordoned: true }), [
            "w1 is not Ready: no kubelet",
            "w1 is cordoned",
        ]);
    });

    it("has an application with all its pods, as of its newest generation", () => {
        const metadata = { name: "web", generation: 2 };
        const spec = { replicas: 5, selector: {}, template: {} };
        const status = { observedGeneration: 2, availableReplicas: 5 };
        assert.deepEqual(missingOfDeployment({ metadata, spec, status }), []);
        for (const changed of [{ availableReplicas: 4 }, { observedGeneration: 1 }]) {
            assert.equal(missingOfDeployment({ metadata, spec, status: { ...status, ...changed } }).length, 1);
        }
    });
});

describe("restoring the cluster after a round", () => {
    it("retries until load balancers and API accept it, and every node is Ready and uncordoned", async () => {
        const hosts = new FakeHosts({ bootSeconds: 0, readySeconds: 0, kubectlFailures: 1 });
        let balancerFailures = 1;
        let lists = 0;
        const ports = {
            balancers: {
                setIngress: (host: string, state: "ready") =>
                    balancerFailures-- > 0
                        ? Promise.reject(new Error("no answer"))
                        : hosts.balancers.setIngress(host, state),
            },
            nodes: {
                async list() {
                    lists += 1;
                    return [{ ...(await hosts.nodes.node("w1")), ready: lists > 2 }];
                },
            },
        };
        const cluster = { inventory: sampleInventory(), ports, kubectl: hosts.kubectl } as unknown as LabCluster;
        await putBack(cluster, fakeClock());
        const uncordon = "kubectl uncordon w1 w2 w3 cp1 cp2 cp3";
        const servers = ["cp1", "cp2", "cp3"].map((name) => `ingress ${name} ready`);
        assert.deepEqual(hosts.done, [...servers, uncordon, uncordon]);
        assert.equal(lists, 3);
    });
});

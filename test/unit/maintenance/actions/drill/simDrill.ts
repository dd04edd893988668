import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { drillJob } from "../../../../../maintenance/actions/drill/drill";
import { evaluateTrial } from "../../../../../maintenance/actions/drill/verdict";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { run } from "../../../../../maintenance/engine/run";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";

/** Runs `quorate drill` on a simulated cluster. Injected faults have no effect, and are recorded in `calls`. */
export function simDrill(inventory = { ...sampleInventory(), allowDrills: true }) {
    const world = idleWorld(inventory);
    const ports = simPorts(world, random(1), () => undefined);
    const calls: string[] = [];
    const injected = new Map();
    const stop = new StopRequest();
    const never = () => Promise.reject(new Error("not observed"));
    const sources = {
        balancers: never,
        addressOwner: never,
        etcdLeader: never,
        nodeStates: never,
        etcdTerm: async () => 2,
    };
    const faults = {
        obstacle: async () => undefined,
        isActive: async (_host) => false,
        async inject(host, fault, lifetime) {
            calls.push(`${fault.kind} ${host}`);
            injected.set(host, { fault, seconds: lifetime?.wholeSeconds, at: world.now });
        },
        async clear(host) {
            calls.push(`clear ${host}`);
            return injected.get(host)?.fault.kind === "reset" ? "rebooted" : "injected";
        },
        overload() {
            calls.push("overload");
            return async () => (calls.push("stop overload"), { sent: 9, served: 7, lastError: "429" });
        },
        without: () => sources,
    };
    const cluster = { inventory, ports: () => ports, faults: () => faults, laneSources: () => sources };
    const environment = {};
    const { io, printed } = fakeIo({ environment });
    let job;
    const drill = async (names, { seed = 1, repeat = 1, requireAlert = undefined, ...session } = {}) => {
        job = drillJob(cluster, { names, seed, repeat, requireAlert, recoverTimeout: Duration.seconds(60) }, io);
        const state = (environment["XDG_STATE_HOME"] = mkdtempSync(path.join(os.tmpdir(), "quorate-drill-")));
        return run(job, { io, stop, yes: true, ...session }).finally(() => rmSync(state, { recursive: true }));
    };
    /** The results of the last run, if every request has succeeded. */
    const results = () =>
        job.trials.map((trial) => {
            const start = trial.injectedAt;
            return evaluateTrial(trial, [
                { kind: "api-read", planned: start, start, end: start, ok: true, judged: true },
            ]);
        });
    return { drill, results, calls, injected, faults, sources, ports, world, stop, printed };
}

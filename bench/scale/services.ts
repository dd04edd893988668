import type { V1EndpointSlice } from "@kubernetes/client-node";
import { ServiceWatch } from "../../maintenance/probe/services/serviceWatch";

// The CPU time of the watch of all Services at two sizes, and its memory over a long run.
// A round replaces every pod once, as a reboot of all hosts does. Each event is parsed from its JSON.

const RUN = { judge: { causeOf: () => undefined }, earlier: [], measured: [], record: () => undefined };
const PODS = [0, 1, 2];

function watchOf(services: number): { round(generation: number): void } {
    const watch = new ServiceWatch({ hosts: [] }, RUN);
    const names = Array.from({ length: services }, (_, index) => `app${index}`);
    const sliceOf = (name: string, generation: number, moved: number): V1EndpointSlice => {
        const endpoints = PODS.map((pod) => {
            const uid = `${name}-${pod}-${pod < moved ? generation : generation - 1}`;
            const targetRef = { kind: "Pod", name: uid, uid };
            return { addresses: ["10.0.0.1"], nodeName: `w${pod}`, conditions: { ready: true }, targetRef };
        });
        const metadata = { namespace: "shop", name, labels: { "kubernetes.io/service-name": name } };
        return JSON.parse(JSON.stringify({ metadata, endpoints })) as V1EndpointSlice;
    };
    watch.listed(names.map((name) => sliceOf(name, 1, 0)));
    return {
        round(generation) {
            for (const pod of PODS) for (const name of names) watch.changed(sliceOf(name, generation, pod + 1), false);
        },
    };
}

function cpuMilliseconds(services: number): number {
    const times = Array.from({ length: 15 }, () => {
        const before = process.threadCpuUsage();
        watchOf(services).round(1);
        const { user, system } = process.threadCpuUsage(before);
        return (user + system) / 1000;
    });
    return times.sort((left, right) => left - right)[7] ?? NaN;
}

function heapMiB(): string {
    gc?.();
    return (process.memoryUsage().heapUsed / 2 ** 20).toFixed(1);
}

cpuMilliseconds(300);
const [small, large] = [cpuMilliseconds(300), cpuMilliseconds(3000)];
console.log(
    `CPU: ${small.toFixed(1)} ms for 300 Services, ${large.toFixed(1)} ms for 3,000: ${(large / small).toFixed(1)} x`,
);
const long = watchOf(3000);
for (let generation = 1; generation <= 100; generation++) {
    long.round(generation);
    if ([10, 100].includes(generation)) console.log(`heap after ${generation} rounds: ${heapMiB()} MiB`);
}

import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { drainStep } from "./drainStep";
import { type Choice, evictPods } from "./evictPods";
import { moveTraffic } from "./moveTraffic";

const hasStorage: Choice = ({ storage }) => storage;

/** Evicts pods that have volumes, or are marked to go first, while the node's other pods still run (TRAPS 37). */
export const evictStorage: Phase<HostScope> = {
    name: "evict-storage",
    purpose: "pods",
    title: ({ host }) => `evict pods with storage from ${host.name}`,
    run: drainStep(async (scope) => {
        await moveTraffic(scope, "evicted-storage", hasStorage);
        await evictPods(scope, "evicted-storage", hasStorage);
    }),
};

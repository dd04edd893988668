import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { drainStep } from "./drainStep";
import { evictPods } from "./evictPods";

/** Evicts pods with volumes, and those that ask for it, while the rest of the node still runs (TRAPS 37). */
export const evictStorage: Phase<HostScope> = {
    name: "evict-storage",
    purpose: "pods",
    title: ({ host }) => `evict pods with storage from ${host.name}`,
    run: drainStep(async (scope) => {
        await evictPods(scope, "evicted-storage", ({ storage }) => storage);
    }),
};

import { shortList } from "../../base/shortList";
import { ownerKey } from "../objects/podOwners";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, type Check, staysUp } from "../../base/check";

/** Without a baseline, every pod that a host will wait for must be ready beforehand (TRAPS 32, 64). */
export const waitsCanEnd: Check<DisruptionFacts> = {
    name: "waits-can-end",
    title: "the pods that a host waits for are ready",

    findings: (view) =>
        (view.baseline === undefined ? view.faults : [])
            .filter(({ node }) => !staysUp(view, node))
            .map(({ node, text }) => blocker(`${text}, and ${node} would wait for that`, "fix it first")),
};

/** Lists the existing faults that the run tolerates, because they are part of its baseline. */
export const knownFaults: Check<DisruptionFacts> = {
    name: "known-faults",
    title: "nothing is broken before the run",

    findings(view) {
        if (view.baseline === undefined || view.goingDown.length === 0) return [];
        const faults = Map.groupBy(
            view.faults.filter(({ node }) => !staysUp(view, node)),
            ({ key }) => key,
        );
        return [
            ...view.baseline.cordoned.map((node) =>
                blocker(`${node} is cordoned`, "it stays cordoned, and counts for no capacity"),
            ),
            ...[...Map.groupBy(view.baseline.downServers ?? [], ({ backend }) => backend)].map(([backend, down]) =>
                blocker(
                    `backend ${backend} is down on ${shortList(down.map(({ host }) => host))}`,
                    "the run requires only the servers that are up now",
                ),
            ),
            ...[...faults.values()].map((same) => {
                const [first, ...others] = new Set(same.map(({ text }) => text));
                const more = others.length === 0 ? "" : ` (${others.length} more alike)`;
                const isLast = same.some(({ ready, isDegraded }) => isDegraded && ready === 1);
                const risk = isLast ? "; it is down if its last ready pod is evicted" : "";
                return blocker(`${first}${more}`, `the run requires only what is ready now${risk}`);
            }),
        ];
    },
};

/** The baseline does not excuse replicated data: only a PDB can say that it tolerates the loss of a second copy. */
export const degradedData: Check<Pick<DisruptionFacts, "faults" | "pods" | "budgets">> = {
    name: "degraded-data",
    title: "no workload with volumes loses a second replica without a PDB",

    findings: (view) =>
        view.faults
            .filter(({ node, isDegraded }) => isDegraded && !staysUp(view, node))
            .flatMap(({ node, key, text }) =>
                view.pods
                    .filter((pod) => pod.node === node && pod.serves && pod.claims.length > 0 && ownerKey(pod) === key)
                    // The replicas of a Deployment share their volumes.
                    .filter(
                        ({ owner, uid }) =>
                            !owner.startsWith("Deployment/") && !view.budgets.some(({ pods }) => pods.includes(uid)),
                    )
                    .map(({ name }) =>
                        blocker(
                            `${text}, and no PodDisruptionBudget says whether it tolerates the loss of ${name} on ${node}`,
                            "repair it, or give it a PDB",
                        ),
                    ),
            ),
};

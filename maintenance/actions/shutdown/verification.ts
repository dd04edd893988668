import pLimit from "p-limit";
import { inventoryNodes } from "../../../model/inventory";
import type { Phase } from "../../base/phase";
import { settableBalancers } from "../../ports/balancers";
import type { CheckResult } from "../../ports/hosts";
import type { PodFault } from "../../ports/pods";
import { baselineOf, type RunBaseline } from "../../ports/runBaseline";
import { summary } from "../../phases/awaitNonePending";
import { currentHealthProblems } from "../../rolling/settle";
import { lackingAfter, missingAfter, PARALLEL } from "./shared";
import type { StartScope, StartSettings } from "./startContext";

function verification(
    name: string,
    title: string,
    failures: (scope: StartScope, running: ReturnType<StartSettings["running"]>) => Promise<readonly string[]>,
): Phase<StartScope> {
    return {
        name,
        purpose: "proof",
        title: () => title,
        run: async (scope) =>
            void scope.settings.state.problems.push(...(await failures(scope, scope.settings.running()))),
    };
}

async function failedChecks(
    scope: StartScope,
    what: string,
    hosts: readonly { readonly name: string }[],
    check: (host: string) => Promise<CheckResult>,
): Promise<string[]> {
    const limit = pLimit(PARALLEL);
    const inconclusive = new Set<string>();
    const failed = await lackingAfter(
        scope,
        scope.settings.readyTimeout,
        hosts.map(({ name }) => name),
        async (host) => {
            const { passed, seen, whyInconclusive } = await limit(() => check(host));
            if (passed && whyInconclusive !== undefined) inconclusive.add(whyInconclusive);
            return passed ? "" : seen;
        },
    );
    if (inconclusive.size > 0)
        scope.progress.warn(`the check of the ${what} is inconclusive: ${summary([...inconclusive])}`);
    return [...failed].map(([host, why]) => `the ${what} of ${host} fails: ${why}`);
}

/** Follows the uncordon, because a DNS pod may be Pending until then. */
export const verifyNetwork = verification(
    "network-proof",
    "verify the pod network and DNS from every node",
    (scope, { inventory, api }) =>
        failedChecks(scope, "pod network", inventoryNodes(inventory), (host) =>
            api.hosts.podNetworkCheck(host, undefined, true),
        ),
);

/** Only behind load balancers that quorate knows. */
export const verifyIngress = verification(
    "ingress-proof",
    "verify ingress through every host that serves it",
    (scope, { inventory, api }) => {
        const hosts = inventory.hosts.filter(({ ingress }) => ingress && settableBalancers(inventory).length > 0);
        return failedChecks(scope, "ingress", hosts, (host) =>
            api.hosts.ingressCheck(host, scope.settings.record?.baseline?.downServers),
        );
    },
);

/** What was broken before the shutdown is not required. */
export const verifyHealth = verification(
    "health",
    "wait until the cluster and its workloads are healthy",
    (scope, { inventory, api }) => {
        const baseline = scope.settings.record?.baseline ?? baselineOf([]);
        const nodes = inventoryNodes(inventory).map(({ name }) => name);
        return missingAfter(scope, scope.settings.readyTimeout, async () => {
            const faults = (await api.workloadFaults(nodes)).filter((fault) => isNew(fault, baseline));
            // A shutdown leaves such pods only where an API server could not be stopped.
            for (const node of new Set(faults.flatMap(({ node, ready }) => (ready === undefined ? node : []))))
                await api.nodes.removeEnded(node);
            return [
                ...(await currentHealthProblems(inventory, api, baseline)),
                ...new Set(faults.map(({ text }) => text)),
            ];
        });
    },
);

function isNew({ node, key, ready }: PodFault, baseline: RunBaseline): boolean {
    return ready === undefined ? !baseline.unready[node]?.includes(key) : ready < (baseline.ready[key] ?? Infinity);
}

import { shortList } from "../../base/shortList";
import { blocker, type Finding, withSeverity } from "../../base/check";
import { type NodeHealthCheck, REMEDIATION_EXCLUSION, type Remediators } from "../../ports/nodes";
import { allPhases, sequenceFor } from "../../engine/action";
import { cordon } from "../../phases/node/cordon";
import type { PlannedRun, PreflightCheck } from "./check";

const { label } = REMEDIATION_EXCLUSION;

/**
 * No controller fences a node in the middle of its reboot, or another node at the same time. The cordon excludes a node from
 * remediation; this check reports that, and where it cannot work. A remediation in progress is as serious as kured.
 */
export const nodeRemediation: PreflightCheck = {
    name: "node remediation",
    async evaluate(run) {
        const { healthChecks, machines } = await run.ports.nodes.remediators();
        const cordoned = cordonedNodes(run);
        const checks = healthChecks === "forbidden" ? [] : healthChecks;
        return [
            ...(healthChecks === "forbidden" ? [FORBIDDEN] : []),
            ...checks.flatMap((check) => [...remediations(check, run), ...exclusions(check, cordoned)]),
            ...withSeverity("warning", machineFindings(machines.filter(({ node }) => cordoned.has(node)))),
        ];
    },
};

const FORBIDDEN = blocker(
    "could not check whether medik8s is remediating a node",
    "allow these credentials to list nodehealthchecks.remediation.medik8s.io",
);

/** The nodes that the run cordons. On all others, it at most restarts kubelet. */
function cordonedNodes({ action, plan }: PlannedRun): ReadonlySet<string> {
    const steps = plan.steps.filter((step) =>
        allPhases(sequenceFor(action.sequences, step)).some(({ name }) => name === cordon.name),
    );
    return new Set(steps.flatMap(({ hosts }) => hosts));
}

/** The run does not count on a node that is out of service. */
function remediations({ name, remediating }: NodeHealthCheck, { inventory }: PlannedRun): Finding[] {
    const nodes = remediating.filter((node) => !inventory.outOfService?.includes(node));
    if (nodes.length === 0) return [];
    const found = `NodeHealthCheck ${name} is remediating ${shortList(nodes)}, and may power-cycle it during the run`;
    return [blocker(found, `wait until it has finished; see \`kubectl describe nodehealthcheck ${name}\``)];
}

function exclusions({ name, nodes }: NodeHealthCheck, cordoned: ReadonlySet<string>): Finding[] {
    const byLabel = Map.groupBy(
        nodes.filter((node) => cordoned.has(node.name) && node.exclusion !== "true"),
        ({ exclusion }) => exclusion !== undefined,
    );
    return [...byLabel].map(([hasLabel, same]) => {
        const names = same.map((node) => node.name);
        if (hasLabel)
            return blocker(
                `NodeHealthCheck ${name} may fence ${shortList(names)} during the run, because the label ${label} is set, but not to true`,
                `remove it with \`kubectl label node ${names.join(" ")} ${label}-\``,
            );
        const found = `NodeHealthCheck ${name} watches ${shortList(names)}; the run excludes each node from remediation while it is cordoned`;
        const next = "if Node Health Check is older than 0.8, also add an entry to its spec.pauseRequests for the run";
        return { ...blocker(found, next), severity: "warning" };
    });
}

function machineFindings(machines: Remediators["machines"]): Finding[] {
    return [...Map.groupBy(machines, ({ namespace }) => namespace)].map(([namespace, same]) => {
        const annotate = `kubectl -n ${namespace} annotate machine ${same.map(({ name }) => name).join(" ")}`;
        return blocker(
            `Cluster API manages ${shortList(same.map(({ node }) => node))}, and a MachineHealthCheck may replace a node that stays NotReady`,
            `in the management cluster, run \`${annotate} cluster.x-k8s.io/skip-remediation=\`, and remove that annotation after the run`,
        );
    });
}

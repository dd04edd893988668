import type { ClusterInventory } from "../../../model/inventory";
import type { Clock } from "../../base/clock";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import type { Drift, DriftControl } from "../../ports/recoveryPorts";
import type { Step } from "../../engine/plan";
import type { HostScope } from "../../phases/hostScope";

/** What the repair of a host needs, with or without the API. */
type Scope = HostScope<{
    readonly inventory: ClusterInventory;
    readonly ports: { readonly clock: Clock; readonly drift: DriftControl };
    readonly settings: { readonly drift: readonly Drift[] };
}>;

/** Starts a repair, and continues an interrupted one. */
export const COMMAND = "quorate reconcile";

/** The drift that the plan repairs on this host. */
export function plannedDrift({ host, settings }: Pick<Scope, "host" | "settings">): Drift[] {
    return settings.drift.filter((each) => each.host === host.name);
}

/**
 * Whether repairing this drift may restart an API server. `found` is the bootstrap step, and the static pod manifests
 * are rendered from its other files.
 */
export function restartsApiServer({ step, kind, name }: Drift): boolean {
    return step === "found" && (kind !== "manifest" || name.endsWith("/kube-apiserver.yaml"));
}

/** A step for each host. Each names its drift, so that the engine asks for confirmation again when that has changed. */
export function repairSteps(hosts: readonly string[], drift: readonly Drift[]): Step[] {
    const names = (host: string) => drift.filter((each) => each.host === host).map(({ name }) => name);
    return hosts.map((host) => ({ sequence: "host", hosts: [host], drift: names(host) }));
}

/**
 * Refuses if the host has drift that the plan did not show. A repair reruns a whole step, so it would also revert edits
 * that were made after the plan, or could not be compared.
 */
export const checkPlan: Phase<Scope> = {
    name: "check-plan",
    purpose: "check",
    title: ({ host }) => `check that the repair of ${host.name} reverts only the edits that the plan shows`,
    async run(scope) {
        const planned = plannedDrift(scope);
        const unplanned = (await scope.ports.drift.compare(scope.host.name)).drift
            .filter(({ kind }) => ["file", "manifest", "object"].includes(kind))
            .filter(({ step }) => planned.some((each) => each.step === step))
            .filter(({ name }) => !planned.some((each) => each.name === name))
            .map(({ name, summary }) => `${name} ${summary}, which the plan does not show`);
        const next = `nothing was changed on it; run \`${COMMAND}\` again`;
        if (unplanned.length > 0) throw new RefusedError(`repair of ${scope.host.name}`, unplanned, next);
    },
};

/** Reverts the planned drift of a host, and names the copies of its edits. */
export const repair: Phase<Scope> = {
    name: "repair",
    purpose: "change",
    title: ({ host }) => `run the steps of \`pulumi up\` that have drifted on ${host.name}`,
    async run(scope) {
        const { host, ports, progress } = scope;
        const copies = await ports.drift.repair(host.name, plannedDrift(scope), (line) => progress.report(line));
        for (const copy of copies) progress.warn(`a reverted edit is saved as ${copy}`);
    },
};

/**
 * Verifies the repair.
 * @returns what could not be compared
 * @throws Error if any of the host's planned drift is still there
 */
export async function requireRepaired(scope: Scope): Promise<readonly string[]> {
    const { drift, unknown } = await scope.ports.drift.compare(scope.host.name);
    const planned = plannedDrift(scope).map(({ name }) => name);
    const left = drift.filter(({ name }) => planned.includes(name)).map(({ name, summary }) => `${name} ${summary}`);
    if (left.length > 0) throw new Error(`${left.join("; ")}, also after the repair; find out what changes it`);
    return unknown;
}

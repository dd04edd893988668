import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, staysUp, type Check, type PlannedDisruption } from "../../base/check";

/** Ingress hosts are taken down one at a time. */
export const oneIngress: Check<Pick<DisruptionFacts, "inventory">> = {
    name: "one-ingress",
    title: "hosts with ingress go one at a time",

    findings(view) {
        const names = ingressGoingDown(view);
        if (names.length < 2) return [];
        return [
            blocker(`${names.join(" and ")} would be down at the same time`, "take ingress hosts down one at a time"),
        ];
    },
};

/**
 * A rebooted host gets traffic only after its ingress controller has loaded its routes (TRAPS 63). This warns if no
 * route can verify that; it is not a problem, because some clusters have no routes.
 */
export const ingressCheck: Check<DisruptionFacts> = {
    name: "ingress-proof",
    title: "there is a route that proves ingress through a host",

    findings: (view) =>
        ingressGoingDown(view).length > 0 && view.whyIngressInconclusive !== undefined
            ? [blocker("the ingress verification will check no route", view.whyIngressInconclusive)]
            : [],
};

function ingressGoingDown(view: Pick<DisruptionFacts, "inventory"> & PlannedDisruption): string[] {
    return view.inventory.hosts.filter(({ name, ingress }) => ingress && !staysUp(view, name)).map(({ name }) => name);
}

import { MISSING_PACKAGES } from "../host/hostPackages";
import { loadScript, RELEASE_LIBRARY } from "../hostScript";
import { maintenanceScript, OWN_SERVERS, RETRY } from "../maintenanceScript";

const load = (name: string) => loadScript(__dirname, name);

/** The steps that record a baseline, in the order of `pulumi up`. */
const STEPS = [
    "prepare",
    "container-runtime",
    "approver",
    "local-balancer",
    "kubelet",
    "found",
    "load-balancer",
    "nodes",
    "addons",
    "snapshots",
];

/** Prints a host's drift; see compare.sh. */
export const COMPARE = maintenanceScript(
    "compare-baseline",
    {},
    RELEASE_LIBRARY,
    MISSING_PACKAGES,
    load("manifests.sh"),
    load("compare.sh"),
);

/** Repairs the drift of these steps and units. Idempotent. */
export function reconcileScript(steps: readonly string[], units: readonly string[]): string {
    const settings = { steps: STEPS.filter((step) => steps.includes(step)), units };
    const parts = [RELEASE_LIBRARY, RETRY, OWN_SERVERS, load("manifests.sh"), load("reconcile.sh")];
    return maintenanceScript("reconcile", settings, ...parts);
}

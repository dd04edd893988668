import { MISSING_PACKAGES } from "../host/hostPackages";
import { loadScript, RELEASE_LIBRARY } from "../hostScript";
import { maintenanceScript, OWN_SERVERS, RETRY } from "../maintenanceScript";
import { FLANNEL_ANNOTATION, REBUILD_POD_NETWORK } from "../network/podNetworkFiles";

const load = (name: string) => loadScript(__dirname, name);

/** The steps that record a baseline, in the order of `pulumi up`, and the repair of the pod network, which needs the add-ons. */
const STEPS = [
    "prepare",
    "container-runtime",
    "approver",
    "local-balancer",
    "kubelet",
    "found",
    "load-balancer",
    "etcd-watchdog",
    "nodes",
    "addons",
    "snapshots",
    "pod-network",
];

const POD_SUBNET = `flannel_annotation=${FLANNEL_ANNOTATION}\n${load("podSubnet.sh")}`;

/** Prints a host's drift; see compare.sh. */
export const COMPARE = maintenanceScript(
    "compare-baseline",
    {},
    RELEASE_LIBRARY,
    MISSING_PACKAGES,
    load("manifests.sh"),
    POD_SUBNET,
    load("compare.sh"),
);

/** Repairs the drift of these steps and units. Idempotent. */
export function reconcileScript(steps: readonly string[], units: readonly string[]): string {
    const settings = { steps: STEPS.filter((step) => steps.includes(step)), units };
    const rebuild = `rebuild_pod_network() (\nset +e\n${REBUILD_POD_NETWORK})`;
    const parts = [RELEASE_LIBRARY, RETRY, OWN_SERVERS, POD_SUBNET, rebuild, load("manifests.sh")];
    return maintenanceScript("reconcile", settings, ...parts, load("reconcile.sh"));
}

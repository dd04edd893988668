import { layoutOf } from "../../model/hostLayout";
import { isNode } from "../../model/hosts";
import {
    balancerUnits,
    type ClusterInventory,
    type InventoryHost,
    type InventoryLoadBalancer,
} from "../../model/inventory";
import { profileOf } from "../hostProfile";
import { loadScript } from "../hostScript";
import { LOCAL_BALANCER_UNIT } from "../localBalancer/localBalancerUnit";
import { maintenanceScript } from "../maintenanceScript";

/** Which updates of the operating system are installed. */
export const PACKAGE_SCOPES = ["security", "all"] as const;
export type PackageScope = (typeof PACKAGE_SCOPES)[number];

/** Prints the process that holds a lock of apt or dpkg; nothing if none does. */
export const SHOW_LOCK_HOLDER = maintenanceScript("package-lock", {}, loadScript(__dirname, "lockHolder.sh"));

/** The exit code of {@link packageScript} if it needs a repository that it cannot use. Standard error has one reason a line. */
export const SOURCE_REFUSED = 69;

/**
 * `list` refreshes the package lists and prints one name a line. After `download`, `install` needs no network. All three print lines of
 * `warning TEXT`. `hold` restores quorate's holds after an interrupted `install`.
 */
export function packageScript(
    verb: "list" | "download" | "install" | "hold",
    scope: PackageScope,
    inventory: ClusterInventory,
    host: InventoryHost,
): string {
    // Each of these units has the name of its package.
    const balancer = inventory.loadBalancers.find((each) => each.host === host.name);
    const balancing = balancerUnits(balancer);
    const hasLocalBalancer = isNode(host) && inventory.endpoint.localBalancerPort !== undefined;
    const { hasClusterPackages } = profileOf(host);
    const settings = {
        verb,
        scope,
        work: "/run/quorate-upgrade.work",
        held: hasClusterPackages ? [] : [...new Set([...balancing, ...(hasLocalBalancer ? ["haproxy"] : [])])],
        ...(hasClusterPackages ? protectedOn(host, balancer) : { protected_programs: [], protected_units: [] }),
        units: [...balancing, ...(hasLocalBalancer ? [LOCAL_BALANCER_UNIT] : [])],
    };
    return maintenanceScript("packages", settings, loadScript(__dirname, "packages.sh"));
}

/** Their versions belong to the cluster's installer. */
const CLUSTER_PROGRAMS = [
    ...["kubelet", "kubeadm", "kubectl", "crictl", "etcd"],
    ...["containerd", "crio", "conmon", "dockerd", "cri-dockerd", "runc", "crun"],
];

/**
 * What a package update must not touch on this host. That includes a load balancer that stays in rotation, which it
 * does unless the inventory names the units of keepalived and of any HAProxy.
 */
function protectedOn(host: InventoryHost, balancer: InventoryLoadBalancer | undefined) {
    const balancing = balancerUnits(balancer);
    const canLeave = balancer?.kind === "keepalived" ? balancer.keepalivedUnit !== undefined : balancing.length > 1;
    const { runtimeUnit, etcdUnit } = layoutOf(host);
    const isWithdrawn = (unit: string) => canLeave && balancing.includes(unit);
    const inRotation = [...new Set(["haproxy", "keepalived", ...balancing])].filter((unit) => !isWithdrawn(unit));
    return {
        protected_programs: CLUSTER_PROGRAMS,
        protected_units: ["kubelet", runtimeUnit, ...(etcdUnit === undefined ? [] : [etcdUnit]), ...inRotation],
    };
}

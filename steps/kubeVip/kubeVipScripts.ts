import { KUBELET_RETURN, STOP_KUBELET } from "../apiServer/apiServerScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

const load = (name: string): string => loadScript(__dirname, name);

/** The variables and flags of each setting that quorate reads. The first one that is set wins. */
export const KUBE_VIP_SETTINGS = {
    address: ["address", "--address", "vip_address", "--vip"],
    arp: ["vip_arp", "--arp"],
    bgp: ["bgp_enable", "--bgp"],
    routingTable: ["vip_routingtable", "--table"],
    ipvs: ["lb_enable", "--enableLoadBalancer"],
    controlPlane: ["cp_enable", "--controlplane"],
    services: ["svc_enable", "--services"],
    election: ["--leaderElectionType"],
    configFile: ["config_file", "--config-file"],
    nodeName: ["vip_nodename", "--nodeName"],
    namespace: ["cp_namespace", "--namespace", "-n"],
    lease: ["vip_leasename", "--leaseName"],
    servicesLease: ["svc_leasename", "--servicesLeaseName"],
    leaseSeconds: ["vip_leaseduration", "--leaseDuration"],
    announceMilliseconds: ["vip_arpRate"],
} as const;

const NAMES = Object.values(KUBE_VIP_SETTINGS).flat();

/** Describes each running kube-vip, without its secrets. */
export const SHOW_KUBE_VIP: string = maintenanceScript(
    "show-kube-vip",
    {
        flags: NAMES.filter((name) => name.startsWith("-")).join("|"),
        variables: NAMES.filter((name) => !name.startsWith("-")).join("|"),
    },
    load("show.sh"),
);

/** For kubelet and kube-vip to stop. */
const STOP_SECONDS = 15;
/** Without quorate, two hosts have the VIP for at most this long. */
const ADDRESS_SECONDS = 10;

/**
 * Stops kubelet and one kube-vip for an election. The host undoes this by itself.
 * @param address the VIP that stays reachable meanwhile, if any
 */
export function stopKubeVipScript(pid: number, electionSeconds: number, address = ""): string {
    const times = { address_seconds: ADDRESS_SECONDS, seconds: electionSeconds + STOP_SECONDS };
    const settings = { pid, address, kubelet_return: KUBELET_RETURN, ...times };
    return maintenanceScript("stop-kube-vip", settings, load("stop.sh"));
}

/**
 * Stops kube-vip together with the API server. As a DaemonSet, it would stay in the election through the other API servers, and
 * could win the VIP for a host without one.
 * @param stop the script that stops the API server
 */
export function withoutKubeVipScript(stop: string): string {
    // The second `end_kube_vip` stops a container that kubelet was just starting during the first.
    const steps = `(\n${STOP_KUBELET}) && end_kube_vip && (\n${stop}) && end_kube_vip`;
    const settings = { control_plane: KUBE_VIP_SETTINGS.controlPlane.join("|") };
    return maintenanceScript("stop-api-server", settings, load("end.sh"), steps);
}

/** Extends the lifetime of the VIP on a host whose kube-vip is stopped. */
export function extendAddressScript(address: string): string {
    const settings = { address, kubelet_return: KUBELET_RETURN, address_seconds: ADDRESS_SECONDS };
    const extend = 'temporary_address change valid_lft "$address_seconds" preferred_lft 0';
    return maintenanceScript("extend-vip", settings, load("stopped.sh"), extend);
}

/** Undoes {@link stopKubeVipScript}; does nothing where that has not run. @param address to remove at once, if any */
export function restartKubeVipScript(address = ""): string {
    const settings = { address, kubelet_return: KUBELET_RETURN };
    return maintenanceScript("restart-kube-vip", settings, load("restart.sh"));
}

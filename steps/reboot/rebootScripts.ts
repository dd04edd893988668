import type { Duration } from "../../model/duration";
import { isNode } from "../../model/hosts";
import type { InventoryHost } from "../../model/inventory";
import { loadScript } from "../hostScript";
import { HOST_LOCK, maintenanceScript, OWN_SERVERS } from "../maintenanceScript";
import { FINISH_INSTALLATION, PACKAGE_STATE } from "../packages/packageState";

/** Prints whether the host needs a reboot: yes, no or unknown. */
export const REBOOT_REQUIRED = maintenanceScript(
    "reboot-required",
    {},
    PACKAGE_STATE,
    loadScript(__dirname, "isRequired.sh"),
);

/**
 * Orders a reboot, once. While a block inhibitor would stop it, prints `inhibited` and the inhibitors instead. Fails on a host that may
 * not boot.
 * @param stopsApiServer for the only control plane, whose API server serves until now
 */
export function rebootScript(
    { layout }: Pick<InventoryHost, "layout">,
    stopsApiServer = false,
    verb: "reboot" | "poweroff" = "reboot",
): string {
    const settings = {
        finish_installation: FINISH_INSTALLATION,
        etcd_unit: layout?.etcdUnit ?? "",
        stops_api_server: stopsApiServer,
        verb,
    };
    return maintenanceScript(
        "reboot",
        settings,
        HOST_LOCK,
        PACKAGE_STATE,
        OWN_SERVERS,
        loadScript(__dirname, "reboot.sh"),
    );
}

/** Where the files of a pod's volume are on its host. */
export interface VolumePlace {
    readonly directory?: string;
    /** In place of a directory, the ID of a running container, for its own file system. */
    readonly container?: string;
    /** kubelet's directories for the containers that write to it. Files from before all of them do not count. */
    readonly writers?: readonly string[];
}

/** Prints what is in each of these volumes. @param temporary matches the temporary directories of a container */
export function volumeUsageScript(places: readonly VolumePlace[], temporary: string): string {
    const settings = {
        directories: places.map(({ directory = "" }) => directory),
        containers: places.map(({ container = "" }) => container),
        writers: places.map(({ writers = [] }) => writers.join(" ")),
        temporary,
    };
    return maintenanceScript("volume-usage", settings, loadScript(__dirname, "volumeUsage.sh"));
}

/**
 * Prints the boot ID. A node's is compared with the one that its kubelet reports. Any other host must have its address, or the script
 * fails.
 */
export function bootIdScript(host: InventoryHost): string {
    const show = "cat /proc/sys/kernel/random/boot_id";
    if (isNode(host)) return show;
    return maintenanceScript(
        "boot-id",
        { address: host.address },
        'owned=$(ip -o address show to "$address") || exit',
        '[ -n "$owned" ] || { echo "SSH reached $HOSTNAME, which does not have the address $address; correct the SSH destination" >&2; exit 1; }',
        show,
    );
}

/** The function `load_unit`, which reads how systemd would start a service. */
const UNIT_COMMAND = loadScript(__dirname, "unitCommand.sh");
const CONFIGURATIONS = [
    UNIT_COMMAND,
    loadScript(__dirname, "certificates.sh"),
    loadScript(__dirname, "configurations.sh"),
];

/**
 * Prints the services that would not survive a restart, one a line, and lines of `certificate ...`.
 * @param units are checked even while they are stopped
 * @param timeout for each configuration test
 */
export function restartObstaclesScript(units: readonly string[], timeout: Duration): string {
    return maintenanceScript("restart-obstacles", { units, test_seconds: timeout.wholeSeconds }, ...CONFIGURATIONS);
}

/**
 * Prints why a host cannot be rebooted safely, one reason a line, and lines of `warning TEXT` and `certificate ...`.
 * @param units must start at boot
 */
export function rebootObstaclesScript(host: InventoryHost, units: readonly string[], timeout: Duration): string {
    // The required binaries. Without `pgrep` and `ps`, the API server would not be found, and so not be stopped before
    // the reboot.
    const programs = [...(host.role === "control-plane" ? ["pgrep", "ps", "curl"] : []), "flock", "systemd-run"];
    return maintenanceScript(
        "reboot-obstacles",
        { programs, units, is_node: isNode(host), test_seconds: timeout.wholeSeconds },
        loadScript(__dirname, "obstacles.sh"),
        loadScript(__dirname, "bootSettings.sh"),
        ...CONFIGURATIONS,
    );
}

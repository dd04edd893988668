import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** The functions `ended_abruptly` and `previous_kernel_log`; they need {@link PREVIOUS_BOOT_SETTINGS}. */
export const PREVIOUS_BOOT = loadScript(__dirname, "previousBoot.sh");

/** Where systemd-pstore, the kernel and kdump keep the log of a crash. */
export const PREVIOUS_BOOT_SETTINGS = {
    crash_directories: ["/var/lib/systemd/pstore", "/sys/fs/pstore", "/var/crash"],
} as const;

/** Prints the end of the previous boot's kernel log; nothing if the host has not kept it. */
export const SHOW_PREVIOUS_KERNEL_LOG = maintenanceScript(
    "previous-kernel-log",
    PREVIOUS_BOOT_SETTINGS,
    PREVIOUS_BOOT,
    "previous_kernel_log | cut -c 1-300",
);

/** Prints the ports on which another host responds, within 5 s. */
export function respondsScript(address: string, ports: readonly number[]): string {
    return maintenanceScript("probe-host", { address, ports: ports.map(String) }, loadScript(__dirname, "responds.sh"));
}

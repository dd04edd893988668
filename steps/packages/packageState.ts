import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** The functions `stale_services`, `unconfigured_packages` and `boot_faults`. */
export const PACKAGE_STATE = loadScript(__dirname, "packageState.sh");

/** The functions `with_package_lock` and `ensure_sshd`. */
export const PACKAGE_MANAGER = loadScript(__dirname, "packageManager.sh");

/** Advice for an unfinished installation or a boot fault. */
export const FINISH_INSTALLATION =
    "on the host, wait for a running update, or free space in /boot and run: dpkg --configure -a; " +
    "create a missing initramfs with update-initramfs or dracut";

/**
 * Prints lines of `stale SERVICE`, `unconfigured PACKAGE STATE` and `boot FAULT`, and those of `automatic_reboots`. Takes no lock and
 * needs no network.
 */
export const SHOW_PACKAGE_STATE = maintenanceScript("package-state", {}, loadScript(__dirname, "showState.sh"));

/** Prints what may reboot the host without quorate. Takes no lock and needs no network. */
export const SHOW_AUTOMATIC_REBOOTS = maintenanceScript(
    "automatic-reboots",
    {},
    loadScript(__dirname, "automaticReboots.sh"),
    "automatic_reboots",
);

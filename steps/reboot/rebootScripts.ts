import { loadScript } from "../hostScript";
import { HOST_LOCK, maintenanceScript } from "../maintenanceScript";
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
 */
export const REBOOT = maintenanceScript(
    "reboot",
    { finish_installation: FINISH_INSTALLATION },
    HOST_LOCK,
    PACKAGE_STATE,
    loadScript(__dirname, "reboot.sh"),
);

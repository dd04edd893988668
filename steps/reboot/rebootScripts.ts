import { loadScript } from "../hostScript";
import { HOST_LOCK, maintenanceScript } from "../maintenanceScript";

/** Prints whether the host needs a reboot: yes, no or unknown. */
export const REBOOT_REQUIRED = maintenanceScript("reboot-required", {}, loadScript(__dirname, "isRequired.sh"));

/** Orders a reboot, once. While a block inhibitor would stop it, prints `inhibited` and the inhibitors instead. */
export const REBOOT = maintenanceScript("reboot", {}, HOST_LOCK, loadScript(__dirname, "reboot.sh"));

import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** The function `automatic_reboots`. */
const AUTOMATIC_REBOOTS = loadScript(__dirname, "automaticReboots.sh");

/** Prints what may reboot the host without quorate. Takes no lock and needs no network. */
export const SHOW_AUTOMATIC_REBOOTS = maintenanceScript(
    "automatic-reboots",
    {},
    AUTOMATIC_REBOOTS,
    "automatic_reboots",
);

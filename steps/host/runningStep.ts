import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** Prints the step of `pulumi up` that is running on the host, if any. */
export const SHOW_RUNNING_STEP = maintenanceScript("step-under-way", {}, loadScript(__dirname, "stepUnderWay.sh"));

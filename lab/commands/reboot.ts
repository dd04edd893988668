import { ensureCompiled } from "../cluster/compiled";
import { hasCluster, rebootCluster } from "../cluster/quorate";
import { LabError } from "../errors";
import { Progress } from "../progress";
import { withProfileLoad } from "./profileLoad";

/** `npm run lab -- reboot [OPTION...]`: every host of the lab rebooted under load. @returns the exit code of `quorate reboot` */
export async function reboot(options: readonly string[]): Promise<number> {
    if (!hasCluster()) throw new LabError("there is no cluster to reboot; create it: npm run lab");
    await ensureCompiled(new Progress());
    return withProfileLoad(rebootCluster, options);
}

import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { missingForLab } from "../runner/steps";
import { powerPrograms } from "./maintenance/redfishServer";
import { loginPrograms } from "./maintenance/loginServer";
import { monitoringPrograms } from "./maintenance/monitoring";
import { promtool } from "./maintenance/promtool";
import { balancerPrograms } from "./steps/balancerPrograms";
import { PACKAGE_PROGRAMS } from "./steps/packageHost";
import { servicePrograms } from "./steps/servicePrograms";

/** Installs every program that a contract test needs. Without Linux and root, those tests skip themselves. */
async function main(): Promise<void> {
    if (missingForLab() !== undefined) return;
    await ensurePrograms(
        ["ip", "nft", "ssh", "ssh-keygen", "unshare", "mmdebstrap", ...PACKAGE_PROGRAMS],
        new Progress(),
    );
    await loginPrograms();
    await powerPrograms();
    await Promise.all([balancerPrograms(), promtool(), monitoringPrograms(), servicePrograms()]);
}

void main();

import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { missingForLab } from "../runner/steps";
import { promtool } from "./maintenance/promtool";
import { balancerPrograms } from "./steps/balancerPrograms";

/** Gets every program that a contract test needs. Without Linux and root, those tests skip themselves. */
async function main(): Promise<void> {
    if (missingForLab() !== undefined) return;
    await ensurePrograms(["zsh", "fish", "ip", "ssh-keygen", "shellcheck", "mmdebstrap"], new Progress());
    await Promise.all([balancerPrograms(), promtool()]);
}

void main();

import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { missingForLab } from "../runner/steps";

/** Installs the programs without which lint and unit tests skip cases. Does nothing without Linux and root. */
async function main(): Promise<void> {
    if (missingForLab() !== undefined) return;
    await ensurePrograms(["zsh", "fish", "csh", "tcsh", "ksh", "mksh", "shellcheck"], new Progress());
}

void main();

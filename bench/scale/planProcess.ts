import { timeOf } from "./measure";
import { recordedCaller, recordedInventory, recordedPorts } from "./recordedPorts";
import { planAll } from "./works";

/** Plans once, as `quorate reboot` does, and reports the cost to the parent process. */
async function plan(kubeconfig: string): Promise<void> {
    const [ports, inventory] = [recordedPorts(recordedCaller(kubeconfig)), recordedInventory()];
    process.send?.(await timeOf(() => planAll(ports, inventory)));
}

process.once("message", (kubeconfig: string) => void plan(kubeconfig));
process.on("disconnect", () => process.exit());

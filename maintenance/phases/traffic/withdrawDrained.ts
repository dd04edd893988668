import type { HostScope } from "../hostScope";
import { ifTimedOut, retryUntilAccepted } from "../waits";
import { CONVERGENCE } from "./entryPoint";

/**
 * Takes drained hosts out of rotation again, after a load balancer's restart has reset their state. A failure here must
 * not keep the current host out of service.
 */
export async function withdrawDrained(scope: HostScope): Promise<void> {
    const { inventory, ports, progress } = scope;
    if (inventory.drained === undefined) return;
    const wait = { what: "the drained hosts to be out of rotation", deadline: CONVERGENCE };
    await retryUntilAccepted(scope, wait, async () => ports.drains.withdraw?.()).catch(
        ifTimedOut(({ message }) => progress.warn(`${message}; see \`quorate status\``)),
    );
}

import { errorLine } from "../../base/errors";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import type { RecoveryPorts } from "../../ports/recoveryPorts";
import type { Context, Scope } from "../hostScope";

type Ports = Pick<RecoveryPorts, "clock" | "balancers" | "restore">;

/**
 * Returns API servers to rotation that a defragmentation or a drift repair has drained. A failure must not block a
 * recovery.
 */
export const undrainApiServers: Phase<Scope<Omit<Context, "ports"> & { readonly ports: Ports }>> = {
    name: "restore-api",
    purpose: "traffic",
    title: () => "return an API server to rotation if an interrupted run has drained it",
    run: ({ batch, ports, progress }) =>
        onAllHosts(batch, async (host) => {
            if (!(await ports.restore.storedState(host)).isDrained) return;
            await ports.balancers.setApi(host, "ready").catch((error: unknown) => {
                progress.warn(`${host} stays out of rotation (${errorLine(error)}); see \`quorate status\``);
            });
            await ports.restore.markDrained(host, false);
        }),
};

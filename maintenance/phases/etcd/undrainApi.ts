import { errorLine } from "../../base/errorLine";
import { onAllHosts } from "../../base/onAllHosts";
import type { Phase } from "../../base/phase";
import type { RecoveryContext, Scope } from "../hostScope";

/** Reverts what an interrupted defragmentation has changed on the load balancers. A failure there must not block a recovery. */
export const undrainApiServers: Phase<Scope<RecoveryContext<unknown>>> = {
    name: "restore-api",
    purpose: "traffic",
    title: () => "return an API server to rotation if an interrupted defragmentation has drained it",
    run: ({ together, ports, progress }) =>
        onAllHosts(together, async (host) => {
            if (!(await ports.restore.traces(host)).isDrained) return;
            await ports.balancers.setApi(host, "ready").catch((error: unknown) => {
                progress.warn(`${host} stays out of rotation (${errorLine(error)}); see \`quorate status\``);
            });
            await ports.restore.markDrained(host, false);
        }),
};

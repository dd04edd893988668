import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import type { ClusterInventory } from "../../../model/inventory";
import { holdScript, startUnitScript } from "../../../steps/drain/drainScripts";
import type { DrainedServices } from "../../ports/drains";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

const TIMEOUT = Duration.seconds(150);

/** Stops and starts the services of drained hosts, over SSH. */
export function openDrainedServices(remote: Remote, inventory: ClusterInventory): DrainedServices {
    const { run, at } = openHostScripts(remote, inventory, TIMEOUT);
    const unitsOn = (host: string) => {
        const balancer = inventory.loadBalancers.find((each) => each.host === host);
        return {
            keepalived: balancer && "keepalivedUnit" in balancer ? balancer.keepalivedUnit : undefined,
            // Stop an etcd unit explicitly. At a shutdown it may stop after the network, and API servers would then
            // hang on dead connections.
            etcd: layoutOf(at(host)).etcdUnit,
        };
    };
    return {
        async hold(host) {
            const units = Object.values(unitsOn(host)).filter((unit) => unit !== undefined);
            await run(host, holdScript(units), "keeping its services stopped");
        },
        async start(host, service) {
            const unit = unitsOn(host)[service];
            if (unit !== undefined) await run(host, startUnitScript(unit), `starting ${unit}`);
        },
    };
}

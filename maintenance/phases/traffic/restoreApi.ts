import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { apiBehindBalancers } from "./behindBalancers";

/**
 * Returns the host to API rotation. An earlier phase has verified that the load balancers see its API server as ready.
 */
export const restoreApi: Phase<HostScope> = {
    name: "restore-api",
    purpose: "traffic",
    title: ({ host }) => `return ${host.name} to API rotation`,
    shouldRun: apiBehindBalancers,
    run: ({ host, ports }) => ports.balancers.setApi(host.name, "ready"),
};

import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { apiBehindBalancers } from "./behindBalancers";

/** Lets the balancers send API connections to the host again; they have seen its API server ready before. */
export const restoreApi: Phase<HostScope> = {
    name: "restore-api",
    purpose: "traffic",
    title: ({ host }) => `return ${host.name} to API rotation`,
    shouldRun: apiBehindBalancers,
    run: ({ host, ports }) => ports.balancers.setApi(host.name, "ready"),
};

import type { HostScope, RollingContext } from "../hostScope";
import { END_API_CONNECTIONS_DEADLINE } from "../../endpoints/haproxy/haproxy";
import type { Phase } from "../../base/phase";
import { apiBehindBalancers } from "./behindBalancers";

/**
 * Sends new API connections to other servers and ends the old ones while nothing is under way on them. Balancers cut all of
 * them at once, requests included, when an API server that ends fails their check.
 */
export const withdrawApi: Phase<HostScope<Omit<RollingContext, "settings"> & { readonly settings: unknown }>> = {
    name: "withdraw-api",
    purpose: "traffic",
    title: ({ host }) => `take ${host.name} out of API rotation`,
    shouldRun: apiBehindBalancers,
    deadline: () => END_API_CONNECTIONS_DEADLINE,

    async run({ host, ports, progress }) {
        await ports.balancers.setApi(host.name, "drain");
        const left = await ports.balancers.endApiConnections(host.name);
        if (left > 0) progress.warn(`${left} API connections were never idle; they close when the API server stops`);
    },

    undo: ({ host, ports }) => ports.balancers.setApi(host.name, "ready"),
};

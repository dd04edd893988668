import type { ClusterInventory } from "../../model/inventory";
import { loadScript } from "../hostScript";
import { END_SERVERS, maintenanceScript, OWN_SERVERS, RETRY } from "../maintenanceScript";

/**
 * Bounds of the wait for the endpoint to fail over. The maximum leaves time to restart the API server within the 40 s
 * after which nodes become NotReady.
 */
const FAILOVER_SECONDS = { min: 10, max: 20, margin: 3 };

/** Prints the addresses at which a node's kubelet reaches the API. */
export const SHOW_API_ROUTE = maintenanceScript("show-api-route", {}, loadScript(__dirname, "showApiRoute.sh"));

/** The endpoint, and how long it may take to fail over to another API server. */
export interface EndpointWatch {
    readonly url: string;
    readonly address: string;
    readonly failoverSeconds: number;
    /** The server keeps running if the host cannot watch the endpoint. */
    readonly isRequired?: boolean | undefined;
}

/** @param name what the nodes connect to; a DNS name may have several addresses. */
export function endpointWatch(
    { endpoint, loadBalancers, balancerHook }: ClusterInventory,
    name = endpoint.address,
): EndpointWatch {
    const { address, port } = endpoint;
    const { min, max, margin } = FAILOVER_SECONDS;
    const healthChecks = [...loadBalancers.flatMap(({ backends }) => backends), ...(balancerHook?.backends ?? [])]
        .filter(({ purpose }) => purpose === "api")
        .map(({ noticesWithinMs }) => Math.ceil(noticesWithinMs / 1000) + margin);
    return {
        url: `https://${name}:${port}`,
        address,
        failoverSeconds: Math.min(max, Math.max(min, ...healthChecks)),
    };
}

/**
 * Stops an API server, and starts it again if the endpoint stays down; see watchEndpoint.sh.
 * @param stop the script that stops it
 * @param restore a script that must run before kubelet starts again
 */
export function watchedStopScript(watch: EndpointWatch, stop: string, restore = ":"): string {
    return maintenanceScript(
        "stop-api-server",
        {
            endpoint_url: watch.url,
            endpoint_address: watch.address,
            failover_seconds: watch.failoverSeconds,
            must_watch: watch.isRequired ? "yes" : "",
        },
        RETRY,
        OWN_SERVERS,
        END_SERVERS,
        `stop_server() (\n${stop}\n)`,
        `restore_files() (\n${restore}\n)`,
        loadScript(__dirname, "watchEndpoint.sh"),
    );
}

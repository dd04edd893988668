import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { openApiCaller } from "../adapters/kubernetes/apiCaller";
import type { ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import { httpRoutes } from "../adapters/proofs/httpRoutes";
import { ingressRoutes } from "../adapters/proofs/ingressRoutes";
import type { IngressRoute } from "../cluster/hosts";
import { parseEndpoint } from "./clusterTargets";
import { exchange } from "./httpExchange";
import type { SuggestedApplication } from "./reportShape";
import { unwatched } from "./stallWatch";

/** Short, because the report waits for it. */
const TIMEOUT = Duration.seconds(2);
const MAX_TRIED = 10;

type Application = Omit<SuggestedApplication, "verified">;

/** An application that the operator could measure, from the cluster's Ingresses and HTTPRoutes. Never throws. */
export async function suggestApplication(
    inventory: ClusterInventory,
    access: ClusterAccess,
): Promise<SuggestedApplication | undefined> {
    const api = openApiCaller(access, [access.server], TIMEOUT);
    const routes = await Promise.all([ingressRoutes(api), httpRoutes(api)]).catch(() => undefined);
    return routes && chooseApplication(inventory, routes.flat(), responds);
}

/**
 * The first route that succeeds through the endpoint; otherwise the first with a host name, which is not tried because that name
 * may lead anywhere.
 */
export async function chooseApplication(
    inventory: ClusterInventory,
    routes: readonly IngressRoute[],
    succeeds: (application: Application) => Promise<boolean>,
): Promise<SuggestedApplication | undefined> {
    // Skip paths that are regular expressions.
    const literal = routes.filter(({ path }) => /^\/[\w./~%-]*$/.test(path));
    // Also try `/` without a host name, because a load balancer may forward straight to an application's NodePort.
    const candidates = [...literal.slice(0, MAX_TRIED), { hostHeader: undefined, path: "/" }].flatMap(
        ({ hostHeader, path }) => originsOf(inventory).map((origin) => ({ url: `${origin}${path}`, hostHeader })),
    );
    const working = candidates[(await Promise.all(candidates.map(succeeds))).indexOf(true)];
    if (working !== undefined) return { ...working, verified: true };
    const named = literal.find(({ hostHeader }) => hostHeader !== undefined);
    return named && { url: `https://${named.hostHeader}${named.path}`, verified: false };
}

function originsOf({ endpoint, loadBalancers: [balancer] }: ClusterInventory): string[] {
    return (balancer?.frontends ?? []).flatMap(({ port, backend }) =>
        (balancer?.backends ?? [])
            .filter(({ name, purpose, unprobed }) => name === backend && purpose === "ingress" && !unprobed)
            .map(
                ({ protocol }) =>
                    new URL(`${protocol === "tcp" ? "https" : "http"}://${endpoint.address}:${port}`).origin,
            ),
    );
}

async function responds({ url, hostHeader }: Application): Promise<boolean> {
    const { status } = await exchange(
        { method: "GET", ...parseEndpoint(url, hostHeader) },
        false,
        TIMEOUT.milliseconds,
        unwatched,
    );
    return status !== null && status >= 200 && status < 300;
}

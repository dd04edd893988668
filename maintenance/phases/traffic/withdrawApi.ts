import type { HostScope, RollingContext } from "../hostScope";
import { END_CONNECTIONS_DEADLINE } from "../../adapters/loadBalancers/haproxy/haproxy";
import { errorLine } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { requireOtherApiServer } from "../lastChecks";
import { apiBehindBalancers } from "./behindBalancers";

type Scope = HostScope<Omit<RollingContext, "settings"> & { readonly settings: unknown }>;

const WITHDRAWAL: Omit<Phase<Scope>, "run"> = {
    name: "withdraw-api",
    purpose: "traffic",
    title: ({ host }) => `take ${host.name} out of API rotation`,
    shouldRun: apiBehindBalancers,
    deadline: () => END_CONNECTIONS_DEADLINE,
};

/**
 * Sends new API connections to other servers, and closes each existing one while it has no request in flight. Otherwise
 * the load balancers would cut them all at once, with their requests, when the stopping API server fails its health
 * check.
 */
export const withdrawApi: Phase<Scope> = {
    ...WITHDRAWAL,

    async run(scope) {
        await requireOtherApiServer(scope);
        await scope.ports.balancers.setApi(scope.host.name, "drain");
        await closeConnections(scope);
    },

    undo: ({ host, ports }) => ports.balancers.setApi(host.name, "ready"),
};

/**
 * For a control plane that is removed. A failure is only a warning, so that an unreachable load balancer blocks no removal
 * or rollback.
 * @param inRotation whether the load balancers still list it; if not, its connections have survived their reload
 */
export function withdrawRemovedApi(inRotation: boolean): Phase<Scope> {
    return {
        ...WITHDRAWAL,

        async run(scope) {
            const warn = (error: unknown): void =>
                scope.progress.warn(`API connections may stay open until the API server stops: ${errorLine(error)}`);
            if (inRotation) await scope.ports.balancers.setApi(scope.host.name, "drain").catch(warn);
            await closeConnections(scope).catch(warn);
        },

        ...(inRotation && {
            undo: ({ host, ports, progress }) =>
                ports.balancers
                    .setApi(host.name, "ready")
                    .catch((error: unknown) => progress.warn(`${host.name} may stay drained: ${errorLine(error)}`)),
        }),
    };
}

async function closeConnections({ host, ports, progress }: Scope): Promise<void> {
    const left = await ports.balancers.endApiConnections(host.name);
    if (left > 0) progress.warn(`${left} API connections were never idle; they close when the API server stops`);
}

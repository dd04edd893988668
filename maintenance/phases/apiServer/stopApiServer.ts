import { API_SERVER_START_DEADLINE, API_SERVER_STOP_DEADLINE } from "../../../steps/apiServer/apiServerScripts";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import { EndpointDownError, EndpointUnwatchedError } from "../../ports/hosts";
import { electsApiAddress } from "../../adapters/loadBalancers/design";
import { acceptsApiDowntime } from "../acceptedDowntime";
import { requireOtherApiServer } from "../lastChecks";
import type { HostScope } from "../hostScope";
import { leaveServices } from "../pods/leaveServices";

interface Options<S> {
    /** Whether the host's ingress pods stop with it; load balancers no longer send them requests. */
    readonly withIngress: boolean;
    /** Whether the node stays Ready until kubelet is back, because it has not been drained. */
    readonly keepsNodeReady?: boolean | undefined;
    /** Whether the run has prepared a release, which kubelet must not start with after a rollback. */
    readonly hasPreparedRelease?: (scope: S) => boolean;
}

/** Shuts the API server down gracefully (TRAPS 66). Refuses to continue if the endpoint does not fail over to another one. */
export function stopApiServer<S extends HostScope = HostScope>({
    withIngress,
    keepsNodeReady,
    hasPreparedRelease,
}: Options<S>): Phase<S> {
    return {
        name: "stop-api-server",
        purpose: "control-plane",
        title: (scope) => `stop ${keepsServing(scope) ? "the kubelet" : "the API server"} of ${scope.host.name}`,
        shouldRun: ({ host }) => host.role === "control-plane",
        deadline: () => API_SERVER_STOP_DEADLINE,
        async run(scope) {
            const { host, ports, progress, action, runId, settings } = scope;
            if (withIngress && !keepsServing(scope)) await leaveServices(scope);
            await requireOtherApiServer(scope);
            try {
                await ports.hosts.stopApiServer(host.name, {
                    withIngress,
                    keepsNodeReady,
                    withKubeVip: electsApiAddress(scope.inventory),
                    ...(keepsServing(scope) && { keepsServing: true }),
                    acceptDowntime: acceptsApiDowntime(scope),
                    strict: settings.strict,
                    preparedBy: hasPreparedRelease?.(scope) ? runId : undefined,
                    report: (line) => progress.report(line),
                    warn: (line) => progress.warn(line),
                });
            } catch (error) {
                if (error instanceof EndpointUnwatchedError) {
                    const next = `run \`${action.command}\` without --strict, or pass --accept-downtime`;
                    throw new RefusedError(`${action.noun} of ${host.name}`, [error.message], next);
                }
                if (!(error instanceof EndpointDownError)) throw error;
                const remedy = error.isOwnAddress
                    ? `the endpoint is the address of ${host.name}: leave that host out, or point the nodes at a load balancer`
                    : "move the VIP to another control plane, or give the endpoint a health check that fails over " +
                      "sooner (in keepalived, a track_script)";
                // A host removal is part of `pulumi up`, which has no such option.
                const otherwise = action.command.startsWith("quorate") ? "; or pass --accept-downtime" : "";
                const next = `${remedy}, then run \`${action.command}\` again${otherwise}`;
                throw new RefusedError(`${action.noun} of ${host.name}`, [error.message], next);
            }
        },
        undo: start,
    };
}

/** The last gate and the lock need the only API server, so it stops with the reboot or restart itself. */
function keepsServing({ outages = [] }: HostScope): boolean {
    return outages.some(({ part }) => part === "api-server");
}

/** Starts the API server again if the host has not rebooted. */
export const startApiServer: Phase<HostScope> = {
    name: "start-api-server",
    purpose: "control-plane",
    title: ({ host }) => `start the API server of ${host.name}`,
    deadline: () => API_SERVER_START_DEADLINE,
    run: start,
};

function start({ host, ports, progress }: HostScope): Promise<void> {
    return ports.hosts.startApiServer(host.name, (line) => progress.report(line));
}

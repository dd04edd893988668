import type { Duration } from "../../../model/duration";
import { CHECKED, isAmong, notUpText, type ServerName, type ServerView } from "../../ports/balancers";
import { hasNoReadyPod, type IngressPod, type MovableIngress } from "../../ports/services";
import { awaitNonePending, ifTimedOut } from "../waits";
import type { HostScope } from "../hostScope";
import { failedBefore } from "../verify";
import { unscheduledBefore } from "../workloadRecord";
import { CONVERGENCE } from "./entryPoint";

/**
 * Prepares an uncordoned host for ingress backends whose pods can move between nodes. Waits for a pod that was pending
 * for this node, or else until the load balancers have marked the host's server as down, as they must for one that was
 * down before the run. A timeout is only a warning.
 * @returns those backends
 */
export async function awaitLocalIngress(scope: HostScope): Promise<readonly MovableIngress[]> {
    const { host, ports, progress, settings } = scope;
    const waitOrWarn = (what: string, deadline: Duration, missing: () => Promise<readonly string[]>) =>
        awaitNonePending(scope, { what, deadline, missing }).catch(ifTimedOut(({ message }) => progress.warn(message)));
    let movable: readonly MovableIngress[] = [];
    const isUnserved = ({ backend }: { readonly backend: string }): boolean =>
        hasNoReadyPod(movable, { backend, host: host.name });
    const isExpected = ({ uid, node }: IngressPod): boolean =>
        node === undefined ? !unscheduledBefore(scope).has(uid) : node === host.name;
    await waitOrWarn(`the ingress controller on ${host.name}`, settings.deadlines.ready, async () => {
        movable = await ports.services.movableIngress();
        return movable
            .filter((each) => isUnserved(each) && each.pods.some(isExpected))
            .map(({ backend }) => `a pod of backend ${backend} is not ready`);
    });
    const down = await downBefore(scope);
    if (down.length === 0 && !movable.some(isUnserved)) return movable;
    const isStillFailing = (server: ServerView): boolean =>
        isAmong(down, server) && !CHECKED.test(server.lastCheck ?? "");
    // HAProxy counts a server that leaves maint as up until a check fails. In drain, it is checked and gets no requests.
    await ports.balancers.setIngress(host.name, "drain");
    await waitOrWarn(`the health checks of ${host.name}`, CONVERGENCE, async () => {
        movable = await ports.services.movableIngress();
        return (await ports.balancers.ingressServers(host.name))
            .filter((server) => server.up && (isUnserved(server) || isStillFailing(server)))
            .map(({ backend, balancer }) => `${backend}/${host.name} has no pod, but is still up on ${balancer}`);
    });
    return movable;
}

/** The host's ingress servers that were down when the run was planned. */
async function downBefore(scope: HostScope): Promise<ServerName[]> {
    const { host, ports, settings } = scope;
    const failed = failedBefore(scope);
    const servers = failed.length === 0 ? [] : await ports.balancers.ingressServers(host.name);
    return [
        ...(settings.baseline?.downServers ?? []).filter((server) => server.host === host.name),
        ...servers.filter((server) => failed.includes(notUpText(server))),
    ];
}

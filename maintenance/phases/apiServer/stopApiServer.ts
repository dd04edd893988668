import { API_SERVER_START_DEADLINE, API_SERVER_STOP_DEADLINE } from "../../../steps/apiServer/apiServerScripts";
import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";

/**
 * Lets the API server say that it leaves, and end its requests, before its host goes (TRAPS 66).
 * @param withIngress whether the host's ingress pods end with it; balancers send them nothing any more
 */
export function stopApiServer({ withIngress }: { readonly withIngress: boolean }): Phase<HostScope> {
    return {
        name: "stop-api-server",
        purpose: "control-plane",
        title: ({ host }) => `stop the API server of ${host.name}`,
        shouldRun: ({ host }) => host.role === "control-plane",
        deadline: () => API_SERVER_STOP_DEADLINE,
        run: ({ host, ports, progress }) =>
            ports.hosts.stopApiServer(host.name, { withIngress, report: (line) => progress.report(line) }),
        undo: start,
    };
}

/** Starts it again where the host has not booted. */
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

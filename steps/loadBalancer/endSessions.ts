import type { ClusterConfig } from "../../model/clusterConfig";
import { type HostFile, loadScript } from "../hostScript";

/** Read by the load balancer's HAProxy; a node's own one has another, so that each is told of changes. */
export const END_SESSIONS = "/etc/haproxy/quorate/endSessions.lua";

/** The script by which HAProxy ends the sessions of API servers that are out. */
export function endSessionsFile(path: string): HostFile {
    return { path, mode: "0644", content: loadScript(__dirname, "endSessions.lua") };
}

/** Has HAProxy run it. */
export function endSessionsLines(path: string, { connectTimeout, apiCheck }: ClusterConfig["endpoint"]): string[] {
    const settled = Math.max(connectTimeout.milliseconds, apiCheck.interval.milliseconds) + 100;
    const slow = Math.ceil(apiCheck.timeout.milliseconds / 4);
    return [`setenv QUORATE_SETTLED_MS ${settled}`, `setenv QUORATE_SLOW_MS ${slow}`, `lua-load ${path}`];
}

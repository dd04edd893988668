import type { ClusterConfig } from "../../model/clusterConfig";
import { type HostFile, loadScript } from "../hostScript";

/** The path for a load balancer's HAProxy. A node-local one has its own copy, so that each step detects a change. */
export const END_SESSIONS = "/etc/haproxy/quorate/endSessions.lua";

/** The Lua script with which HAProxy closes the sessions of API servers that are down. */
export function endSessionsFile(path: string): HostFile {
    return { path, mode: "0644", content: loadScript(__dirname, "endSessions.lua") };
}

/** The configuration lines that load that script. */
export function endSessionsLines(path: string, { connectTimeout, apiCheck }: ClusterConfig["endpoint"]): string[] {
    const settled = Math.max(connectTimeout.milliseconds, apiCheck.interval.milliseconds) + 100;
    const slow = Math.ceil(apiCheck.timeout.milliseconds / 4);
    return [`setenv QUORATE_SETTLED_MS ${settled}`, `setenv QUORATE_SLOW_MS ${slow}`, `lua-load ${path}`];
}

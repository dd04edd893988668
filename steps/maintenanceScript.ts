import { loadScript, renderSettings, type ShellSettings, stepLibrary } from "./hostScript";

/** Stands before a change that no step of `pulumi up` may meet; the script fails beside one. */
export const HOST_LOCK = loadScript(__dirname, "hostLock.sh");
/** The function `retry`, for scripts that wait. */
export const RETRY = loadScript(__dirname, "retry.sh");
/** The function `unload`, for scripts that reuse the name of a transient unit; needs `retry`. */
export const UNLOAD = loadScript(__dirname, "unload.sh");
/** The function `own_servers`, for scripts that end servers of the control plane. */
export const OWN_SERVERS = loadScript(__dirname, "ownServers.sh");
/** The function `end_servers`; needs `retry` and `own_servers`. */
export const END_SERVERS = loadScript(__dirname, "endServers.sh");
/** The functions of steps.sh, for a script that replaces files. It prints their warnings about edits by hand. */
export const STEP_FUNCTIONS = `${stepLibrary()}log=/dev/null\nexec 4>&1\n`;

/**
 * Shell that `quorate` sends to a host while it maintains a cluster. Unlike a step it needs nothing that lies on the host, prints its
 * answer itself, and says itself whether it ends at the first command that fails.
 * @param name begins the text, so that errors of the connection name it
 * @param texts of the scripts it is made of
 */
export function maintenanceScript(name: string, settings: ShellSettings, ...texts: readonly string[]): string {
    return [`# quorate: ${name}`, ...renderSettings(settings), ...texts.map((text) => text.trimEnd()), ""].join("\n");
}

import { loadScript, renderSettings, type ShellSettings, stepLibrary } from "./hostScript";

/** Takes the host lock before a change. The script fails if a step of `pulumi up` is running. */
export const HOST_LOCK = loadScript(__dirname, "hostLock.sh");
/** The function `retry`, for scripts that wait. */
export const RETRY = loadScript(__dirname, "retry.sh");
/** The function `own_servers`, for scripts that stop control plane components. */
export const OWN_SERVERS = loadScript(__dirname, "ownServers.sh");
/** The function `end_servers`; needs `retry` and `own_servers`. */
export const END_SERVERS = loadScript(__dirname, "endServers.sh");
/** The functions of steps.sh, for a script that replaces files. It prints their warnings about edits by hand. */
export const STEP_FUNCTIONS = `${stepLibrary()}log=/dev/null\nexec 4>&1\n`;

/**
 * Builds a shell script that the CLI sends to a host during maintenance. Unlike a step, it needs no files on the host,
 * prints its own result, and sets its own shell options.
 * @param name goes in the first line, so that SSH errors name the script
 * @param texts the scripts to concatenate
 */
export function maintenanceScript(name: string, settings: ShellSettings, ...texts: readonly string[]): string {
    return [`# quorate: ${name}`, ...renderSettings(settings), ...texts.map((text) => text.trimEnd()), ""].join("\n");
}

import path from "node:path";

/** The location of a sample load balancer on this machine. */
export interface Loopback {
    /** The directory that replaces the host's root directory. */
    readonly folder: string;
    /** The loopback prefix that replaces the first three octets of the sample addresses, such as `127.90.0.`. */
    readonly network: string;
}

/** Rewrites a configuration or command for that directory and loopback, and for the current user. */
export function onLoopback(text: string, { folder, network }: Loopback): string {
    return text
        .replace(/\/(etc\/haproxy|run)\//g, (found) => path.join(folder, found))
        .replaceAll("10.89.0.", network)
        .replaceAll("0.0.0.0", `${network}10`)
        .replace(/bind :/g, `bind ${network}10:`)
        .replace(/ user _pound/g, "")
        .replace(/^ *(User|Group|user|group) \S+\n/gm, "")
        .replace(/^ +log stderr.*\n/m, "");
}

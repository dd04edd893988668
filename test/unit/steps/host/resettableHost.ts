import { RESET_SCRIPT } from "../../../../steps/host/prepareScript";
import type { BashHost } from "../bashHost";

/** The reset script, as it is installed on a host. */
export const script = RESET_SCRIPT;

export const MARK = "/var/lib/quorate/owner";
export const OURS = "cluster=sample\nhost=w1\nfounding=0f1e2d3c4b5a6978\n";
/** The programs that the reset script needs. */
export const PROGRAMS = [
    "awk",
    "cat",
    "cp",
    "find",
    "flock",
    "grep",
    "ls",
    "mkdir",
    "mktemp",
    "readlink",
    "rm",
    "rmdir",
    "sed",
    "sort",
    "timeout",
];
/** The commands that must be faked, so that the reset never runs this machine's own. */
const SERVICES = [
    ...["systemctl", "ctr", "pkill", "ip", "nft", "apt-mark", "hostname"],
    ...["iptables-save", "iptables-restore", "ip6tables-save", "ip6tables-restore"],
];

/** Sets up a host with the programs that a reset needs, and a mount table in /mounts that the fake `umount` updates. */
export function resettable(host: BashHost, umount = ""): void {
    for (const name of SERVICES) host.fake(name, name === "systemctl" ? '[ "$1" != is-active ]' : "");
    host.write("/mounts", "/\n");
    const table = host.at("/mounts");
    host.fake("findmnt", `cat ${table}`);
    host.fake(
        "umount",
        `${umount}\ngrep -vxF "\${@: -1}" ${table} >${table}.new; cat ${table}.new >${table}; rm ${table}.new`,
    );
}

import type { Duration } from "../../model/duration";
import type { HostFile } from "../hostScript";

/**
 * The last file by name wins, in any directory. Ubuntu's unattended-upgrades has one that allows only 30 s, and sorts
 * after the 99-kubelet.conf that kubelet writes (kubernetes#102818).
 */
const FILE = "/etc/systemd/logind.conf.d/zz-quorate.conf";

/**
 * Lets kubelet delay a host's shutdown until its pods have terminated. Without this, it would not stop them at all
 * (TRAPS 40).
 */
export function shutdownDelay(gracePeriod: Duration): HostFile {
    return { path: FILE, mode: "0644", content: `[Login]\nInhibitDelayMaxSec=${gracePeriod.wholeSeconds}\n` };
}

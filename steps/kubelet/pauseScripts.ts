import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

const UNIT = "quorate-pause-kubelet";

/** The limits of one pause, in milliseconds. */
export interface PauseLimits {
    /** A shorter pause is not started. */
    readonly shortest: number;
    readonly longest: number;
    /** When kubelet must run again to renew its Lease, since the epoch on the host's clock. */
    readonly leaseDeadline: number;
}

/** Pauses kubelet for as long as the limits and its watchdog allow. The host resumes it without quorate. */
export function pauseKubeletScript({ shortest, longest, leaseDeadline }: PauseLimits): string {
    const settings = { unit: UNIT, shortest, longest, lease_deadline: leaseDeadline };
    return maintenanceScript("pause-kubelet", settings, loadScript(__dirname, "pause.sh"));
}

/** Resumes kubelet early. Exit code 5 of systemctl means that the pause is already over. */
export const RESUME_KUBELET: string = maintenanceScript(
    "resume-kubelet",
    {},
    `timeout 5 systemctl stop ${UNIT}.service || [ $? = 5 ]`,
);

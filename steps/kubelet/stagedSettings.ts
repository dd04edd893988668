import { loadScript } from "../hostScript";
import { maintenanceScript, STEP_FUNCTIONS } from "../maintenanceScript";
import { UPGRADE_LOCK } from "../release/releaseScripts";
import { KUBELET_FIELDS } from "../kubeletFields/kubeletFiles";

/** The change of one drained node's kubelet settings. */
export interface KubeletChange {
    readonly runId: string;
    /** The release changes kubelet's settings, too, which include its reservations. */
    readonly hasNewReleaseSettings: boolean;
}

const load = (name: string): string => loadScript(__dirname, name);
const SHARED = [UPGRADE_LOCK, STEP_FUNCTIONS, KUBELET_FIELDS];

function settingsOf({ runId, hasNewReleaseSettings }: KubeletChange) {
    return { run: runId, has_new_release_settings: hasNewReleaseSettings };
}

/** Puts the staged settings in place, and prints a warning if that replaces an edit; idempotent. The caller restarts kubelet. */
export function activateKubeletScript(change: KubeletChange): string {
    return maintenanceScript("activate-kubelet-settings", settingsOf(change), ...SHARED, load("activate.sh"));
}

/** Reverts this run's activation, if any, and starts kubelet; idempotent. */
export function rollBackKubeletScript(change: KubeletChange): string {
    return maintenanceScript("roll-back-kubelet-settings", settingsOf(change), ...SHARED, load("rollBack.sh"));
}

import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { STOP_KUBELET, stopApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { FORCE_POWER_OFF, resumeScript } from "../../../steps/power/shutdownScripts";
import { bootIdScript, rebootScript } from "../../../steps/reboot/rebootScripts";
import { unlessLockLost } from "../../base/errors";
import { RebootInhibitedError } from "../../ports/hosts";
import type { Machines } from "../../ports/wholeCluster";
import { unreadyApiServer } from "../host/apiServerOnHost";
import { STOP } from "../host/apiServerStop";
import { openHostScripts } from "../host/hostScripts";
import type { Remote } from "../ssh/remote";
import { fenceAgents } from "./powerControl";

const SHORT = Duration.seconds(10);

/** Hosts over SSH, and their fence agents. */
export function openMachines(remote: Remote, inventory: ClusterInventory): Machines {
    const { run, change, at } = openHostScripts(remote, inventory, SHORT);
    const { status, on } = fenceAgents(inventory);
    return {
        status,
        on,
        bootId: async (host) => (await run(host, bootIdScript(at(host)), "reading its boot id")).trim(),
        unreadyApiServer: (host) => unreadyApiServer(remote, at(host)),
        async stopApiServer(host, report) {
            await change(host, { ...STOP, script: stopApiServerScript([], true, at(host)) }, report);
        },
        async powerOff(host, isForced, stopsKubelet) {
            // A kubelet that does not stop must not keep the host on.
            if (stopsKubelet) await run(host, STOP_KUBELET, "stopping kubelet").catch(unlessLockLost);
            const script = isForced ? FORCE_POWER_OFF : rebootScript(at(host), false, "poweroff");
            const [, inhibitors] = /^inhibited (.*)/.exec(await run(host, script, "shutting it down")) ?? [];
            if (inhibitors !== undefined) throw new RebootInhibitedError(inhibitors);
        },
        resume: async (host) => void (await run(host, resumeScript(at(host)), "checking that it is up")),
    };
}

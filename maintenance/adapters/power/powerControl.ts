import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { respondsScript, SHOW_PREVIOUS_KERNEL_LOG } from "../../../steps/power/powerScripts";
import { STOP_KUBELET, stopApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { FORCE_POWER_OFF, resumeScript } from "../../../steps/power/shutdownScripts";
import { bootIdScript, rebootScript } from "../../../steps/reboot/rebootScripts";
import { verifyLock } from "../../base/lockGuard";
import { type PowerControl, PowerError, type PowerStore } from "../../ports/power";
import { unlessLockLost } from "../../base/errors";
import { RebootInhibitedError } from "../../ports/hosts";
import type { Machines } from "../../ports/wholeCluster";
import { openHostScripts } from "../host/hostScripts";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote } from "../ssh/remote";
import { unreadyApiServer } from "../host/apiServerOnHost";
import { STOP } from "../host/apiServerStop";
import { openFenceAgent, settingsHash } from "./fenceAgent";

const [SSH_PORT, KUBELET_PORT] = [22, 10250];
const PROBE_TIMEOUT = Duration.seconds(15);
const LOG_TIMEOUT = Duration.seconds(45);

/** The fence agents on this machine. They need neither SSH nor the API. */
export function fenceAgents(inventory: ClusterInventory): Pick<PowerControl, "status" | "off" | "on" | "settingsHash"> {
    const at = (host: string) => inventoryHost(inventory, host);
    const settingsOf = (host: string) => {
        const { power } = at(host);
        if (power === undefined) throw new PowerError(`${host} has no power settings`);
        return power;
    };
    const agentOf = (host: string) => openFenceAgent(settingsOf(host), undefined, verifyLock);
    return {
        status: async (host) => agentOf(host).status(),
        off: async (host) => agentOf(host).off(),
        on: async (host) => agentOf(host).on(),
        settingsHash: async (host) => settingsHash(settingsOf(host), [at(host).address, at(host).instanceId]),
    };
}

/** Fence agents on this machine, and SSH. */
export function openPowerControl(remote: Remote, inventory: ClusterInventory, store: PowerStore): PowerControl {
    const { run, at } = openHostScripts(remote, inventory, PROBE_TIMEOUT);
    return {
        ...store,
        ...fenceAgents(inventory),
        async respondsTo(host, peer) {
            const { address, ssh } = at(host);
            const ports = [...new Set([ssh.port ?? SSH_PORT, SSH_PORT, KUBELET_PORT])];
            return (await run(peer, respondsScript(address, ports), `probing ${host}`)).trim() !== "";
        },
        async previousKernelLog(host) {
            const log = await run(host, SHOW_PREVIOUS_KERNEL_LOG, "reading the previous kernel log", LOG_TIMEOUT);
            return log.split("\n").filter((line) => line.trim() !== "");
        },
    };
}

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

import { Duration } from "../../model/duration";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** What a drill does to one host. */
export interface Fault {
    /**
     * `crash` kills the process, and keeps it from being restarted. `partition` drops etcd's peer traffic, and
     * `isolate` all traffic. `disk` fills the file system of etcd's data.
     */
    readonly kind: "kill" | "crash" | "hang" | "stop" | "partition" | "isolate" | "reset" | "disk" | "cpu" | "memory";
    /** The static pods that are killed or hang. */
    readonly servers?: readonly string[];
    /** The systemd units that are killed, hang or are stopped. */
    readonly units?: readonly string[];
    /** `disk` may fill a file system that holds more than etcd's data. */
    readonly fillsSharedDisk?: true;
    /** etcd's data directory, for `disk`. */
    readonly directory?: string;
    /** etcd's peer port, for `partition`. */
    readonly port?: number;
    /** The address that a killed keepalived leaves on the host, unless its unit is known to remove it. */
    readonly vip?: string;
}

/** A fault takes effect this long after {@link injectScript} has returned. */
export const FAULT_DELAY = Duration.seconds(1);

/** The transient systemd unit that runs a fault. */
export const FAULT_UNIT = "quorate-drill";
/** What an operator runs on a host to revert its fault early. */
export const STOP_FAULT = `systemctl stop ${FAULT_UNIT}`;

const PLACE = { unit: `${FAULT_UNIT}.service`, state: "/run/quorate-drill" };
const load = (name: string) => loadScript(__dirname, name);

/** Prints why the host cannot have this fault; nothing if it can. Changes nothing. */
export function faultScript(fault: Fault, address: string): string {
    const { kind, servers = [], units = [], fillsSharedDisk, directory = "", port = 0, vip = "" } = fault;
    const settings = {
        fault: kind,
        servers: servers.join("|"),
        units,
        address,
        vip,
        port,
        directory,
        fills_shared_disk: fillsSharedDisk ?? false,
        state: PLACE.state,
        delay: FAULT_DELAY.wholeSeconds,
    };
    return maintenanceScript("fault", settings, load("fault.sh"));
}

/** Injects a fault that the host reverts by itself after `lifetime`. */
export function injectScript(fault: Fault, address: string, lifetime: Duration): string {
    const seconds = lifetime.plus(FAULT_DELAY).wholeSeconds;
    const settings = { ...PLACE, lifetime: seconds, program: faultScript(fault, address) };
    return maintenanceScript("inject-fault", settings, load("inject.sh"));
}

/** Reverts the fault, and prints what became of it. Idempotent. */
export const CLEAR_FAULT = maintenanceScript("clear-fault", PLACE, load("clear.sh"));

/** Prints the host's state if a fault is still active there. */
export const ACTIVE_FAULT = `timeout 10 systemctl is-active ${PLACE.unit} | grep -xE '(de)?activ(e|ating)' || true`;

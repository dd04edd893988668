import { Duration } from "../../../model/duration";
import { showServicesScript } from "../../../steps/host/showServices";
import type { Remote, RemoteHost } from "../ssh/remote";

/** State of systemd units by name, in systemd's words: `active`, `inactive`, `failed`, `unknown`... */
export type UnitStates = Readonly<Record<string, string>>;

/** What affects a control plane's static pods. */
export interface ControlPlaneServices {
    /** The state of the etcd watchdog's unit; undefined where it is not installed. */
    readonly watchdog: string | undefined;
    /** `ADDRESS:PORT` of the etcd members that the watchdog blocks now. */
    readonly ejected: readonly string[];
    /** Paths of files that define one of quorate's static pods, other than its manifest. */
    readonly manifestCopies: readonly string[];
}

/** What one command reads of a host's services. */
export interface HostServices {
    readonly units: UnitStates;
    /** Empty on other hosts. */
    readonly controlPlane: ControlPlaneServices;
}

/** systemd on hosts. */
export interface Systemd {
    services(host: RemoteHost, units: readonly string[], isControlPlane: boolean): Promise<HostServices>;
}

const TIMEOUT = Duration.seconds(5);

/** systemctl on the hosts, over SSH. */
export function openSystemd(remote: Remote): Systemd {
    return {
        async services(host, units, isControlPlane) {
            const { stdout } = await remote.exec(host, showServicesScript(units, isControlPlane), { timeout: TIMEOUT });
            const lines = stdout.split("\n");
            const values = (key: string) =>
                lines.filter((line) => line.startsWith(`${key}\t`)).map((line) => line.slice(key.length + 1));
            const states = values("unit");
            return {
                units: Object.fromEntries(units.map((unit, index) => [unit, states[index] || "unknown"])),
                controlPlane: {
                    watchdog: values("watchdog")[0],
                    ejected: values("ejected"),
                    manifestCopies: values("manifest-copy"),
                },
            };
        },
    };
}

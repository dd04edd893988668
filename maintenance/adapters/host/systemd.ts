import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { showServicesScript } from "../../../steps/host/showServices";
import type { HostServices } from "../../ports/hosts";
import type { Remote } from "../ssh/remote";

const TIMEOUT = Duration.seconds(5);

/** Queries systemd with one command. */
export async function readServices(
    remote: Remote,
    host: InventoryHost,
    units: readonly string[],
): Promise<HostServices> {
    const isControlPlane = host.role === "control-plane";
    const { stdout } = await remote.exec(host, showServicesScript(units, isControlPlane), { timeout: TIMEOUT });
    const lines = stdout.split("\n");
    const values = (key: string) =>
        lines.filter((line) => line.startsWith(`${key}\t`)).map((line) => line.slice(key.length + 1));
    const states = values("unit");
    return {
        units: Object.fromEntries(units.map((unit, index) => [unit, states[index] || "unknown"])),
        hostnames: [...new Set(values("hostname"))],
        controlPlane: {
            watchdog: values("watchdog")[0],
            ejected: values("ejected"),
            manifestCopies: values("manifest-copy"),
        },
    };
}

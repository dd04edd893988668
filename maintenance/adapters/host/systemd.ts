import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { Version } from "../../../model/version";
import { showServicesScript } from "../../../steps/host/showServices";
import type { HostServices } from "../../ports/hosts";
import type { Remote } from "../ssh/remote";

const TIMEOUT = Duration.seconds(5);
const NEW_SETS = Version.parse("1.1.3");

/** Queries systemd with one command. */
export async function readServices(
    remote: Remote,
    host: InventoryHost,
    units: readonly string[],
): Promise<HostServices> {
    const { stdout } = await remote.exec(host, showServicesScript(units, host), { timeout: TIMEOUT });
    const lines = stdout.split("\n");
    const values = (key: string) =>
        lines.filter((line) => line.startsWith(`${key}\t`)).map((line) => line.slice(key.length + 1));
    const states = values("unit");
    return {
        units: Object.fromEntries(units.map((unit, index) => [unit, states[index] || "unknown"])),
        hostnames: [...new Set(values("hostname"))],
        packetFilter: {
            lacksFirewall: values("lacks").includes("firewall"),
            lacksQueue: values("lacks").includes("queue"),
            hasNewSets: values("nft").some((version) => Version.parse(version).compare(NEW_SETS) >= 0),
        },
        controlPlane: {
            watchdog: values("watchdog")[0],
            ejected: values("ejected"),
            manifestCopies: values("manifest-copy"),
        },
    };
}

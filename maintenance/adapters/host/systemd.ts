import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { Version } from "../../../model/version";
import { showServicesScript } from "../../../steps/host/showServices";
import type { HostServices } from "../../ports/hosts";
import type { Remote } from "../ssh/remote";
import { parseDescribed } from "./described";

const TIMEOUT = Duration.seconds(5);
const NEW_SETS = Version.parse("1.1.3");

/** Queries systemd with one command. */
export async function readServices(
    remote: Remote,
    host: InventoryHost,
    units: readonly string[],
): Promise<HostServices> {
    const { stdout } = await remote.exec(host, showServicesScript(units, host), { timeout: TIMEOUT });
    const described = parseDescribed(stdout);
    const states = described.values("unit");
    return {
        units: Object.fromEntries(units.map((unit, index) => [unit, states[index] || "unknown"])),
        hostnames: [...new Set(described.values("hostname"))],
        packetFilter: {
            lacksFirewall: described.values("lacks").includes("firewall"),
            lacksQueue: described.values("lacks").includes("queue"),
            hasNewSets: described.values("nft").some((version) => Version.parse(version).compare(NEW_SETS) >= 0),
        },
        controlPlane: {
            watchdog: described.values("watchdog")[0],
            ejected: described.values("ejected"),
            manifestCopies: described.values("manifest-copy"),
        },
    };
}

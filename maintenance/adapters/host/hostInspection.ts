import type { ClusterInventory } from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import { dnsScript } from "../../../steps/doctor/doctorScripts";
import { SHOW_PACKAGE_STATE } from "../../../steps/packages/packageState";
import { lookForDataScript } from "../../../steps/recover/recoverScripts";
import { SHOW_ACTIVE } from "../../../steps/release/releaseScripts";
import { SHOW_RESTORES } from "../../../steps/restore/restoreScripts";
import { shellQuote } from "../../../steps/shellQuote";
import type { PackageState } from "../../cluster/hosts";
import type { HostReleases } from "../../cluster/releases";
import type { RestoreClaim } from "../../cluster/restore";
import { parseAddresses } from "./addressOutput";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, HostKeyError, UnreachableError, type Remote, type RemoteHost } from "../ssh/remote";
import { parsePackageState } from "./packageOutput";
import { parseReleases } from "./releaseOutput";
import { parseTraces } from "./restoreOutput";

/** On-host state that explains an outage. */
export interface HostInspection {
    /** The host lock, if any; for a lock file that cannot be parsed, the reason. */
    lock(host: RemoteHost): Promise<RestoreClaim | string | undefined>;
    /** As `quorate recover` sees it: false if the host is unreachable or was reinstalled. @throws RemoteError if the login fails */
    hasEtcdData(host: RemoteHost): Promise<boolean>;
    /** IPv4 addresses of the bridge cni0; empty until the node's first pod has started. */
    podBridge(host: RemoteHost): Promise<readonly string[]>;
    /** Why the cluster's DNS Service resolves no name for this node; empty if it does. */
    dnsFailure(host: RemoteHost): Promise<string>;
    releaseState(host: RemoteHost): Promise<Pick<HostReleases, "active" | "stagedKubeletFields">>;
    packageState(host: RemoteHost): Promise<PackageState>;
}

/** Reads it over SSH. */
export function openHostInspection(remote: Remote, inventory: ClusterInventory): HostInspection {
    return {
        async lock(host) {
            const output = await execOk(remote, host, SHOW_RESTORES, { what: "reading the host lock" });
            try {
                return parseTraces(output, host.name).claim;
            } catch (error) {
                if (error instanceof StoredFormatError) return error.problems.map(({ message }) => message).join("; ");
                throw error;
            }
        },
        async hasEtcdData(host) {
            try {
                const what = "checking etcd's data";
                const { layout } = inventoryHost(inventory, host.name);
                const script = layout
                    ? `[ ! -e ${shellQuote(layout.etcdDataDirectory)}/member/snap/db ] || echo data exists`
                    : lookForDataScript(inventory);
                return /^data /m.test(await execOk(remote, host, script, { what }));
            } catch (error) {
                if (error instanceof UnreachableError || error instanceof HostKeyError) return false;
                throw error;
            }
        },
        async releaseState(host) {
            const output = await execOk(remote, host, SHOW_ACTIVE, { what: "reading its active release" });
            return parseReleases(output, host.name);
        },
        packageState: async (host) =>
            parsePackageState(await execOk(remote, host, SHOW_PACKAGE_STATE, { what: "checking its packages" })),
        dnsFailure: async (host) => (await execOk(remote, host, dnsScript(inventory), { what: "querying DNS" })).trim(),
        async podBridge(host) {
            const { code, stdout } = await remote.exec(host, "ip -j -4 addr show dev cni0");
            return code === 0 ? parseAddresses(stdout).reachable : [];
        },
    };
}

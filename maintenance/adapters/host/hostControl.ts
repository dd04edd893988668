import { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import {
    API_SERVER_START_DEADLINE,
    START_API_SERVER_UNIT,
    startApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { dnsScript } from "../../../steps/doctor/doctorScripts";
import { unitsOf } from "../../../steps/host/hostUnits";
import { SHOW_RUNNING_STEP } from "../../../steps/host/runningStep";
import { SHOW_PACKAGE_STATE, SHOW_AUTOMATIC_REBOOTS } from "../../../steps/packages/packageState";
import { TEMPORARY_DIRECTORIES } from "../../../policies/graph/localState";
import {
    bootIdScript,
    REBOOT_REQUIRED,
    rebootObstaclesScript,
    rebootScript,
    restartObstaclesScript,
    volumeUsageScript,
} from "../../../steps/reboot/rebootScripts";
import { hasDataScript } from "../../../steps/recover/recoverScripts";
import { SHOW_ACTIVE } from "../../../steps/release/releaseScripts";
import { SHOW_RESTORES } from "../../../steps/restore/restoreScripts";
import { MARK_REMOVAL } from "../../../steps/teardown/teardownScripts";
import { type HostControl, type IngressRoute, type CheckResult, RebootInhibitedError } from "../../ports/hosts";
import { isOnlyControlPlane } from "../../ports/outages";
import { readDisk } from "../etcd/memberDisks";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { ingressPods, stopApiServer } from "./apiServerStop";
import { closedIngress, whyIngressInconclusive, ingressCheck } from "../proofs/ingressCheck";
import { podNetworkCheck, reachable } from "../proofs/podNetworkCheck";
import type { DetachedStep } from "../ssh/detachedStep";
import { withExpiredCertificates } from "./certificateFiles";
import { HostKeyError, type Remote, RemoteError, UnreachableError, execOk } from "../ssh/remote";
import { parseAddresses } from "./addressOutput";
import { unreadyApiServer } from "./apiServerOnHost";
import { linesOf } from "../../base/linesOf";
import { parseAutomaticReboots, parseReleases, parsePackageState } from "./releaseOutput";
import { openHostScripts } from "./hostScripts";
import { openHostTeardown } from "./hostTeardown";
import type { ClusterMark } from "./storedHostState";
import { parseStoredState } from "./restoreOutput";
import { readSnapshotStatus } from "./snapshotStatus";
import { readServices } from "./systemd";

const SHORT = Duration.seconds(10);
/** For scripts that query the package manager. */
const PACKAGES = Duration.seconds(90);
/** For a service's configuration test, unless `--timeout` is longer. */
const CONFIGURATION_TEST = Duration.seconds(30);

const START: Omit<DetachedStep, "script"> = {
    unit: START_API_SERVER_UNIT,
    what: "starting the API server",
    deadline: API_SERVER_START_DEADLINE,
};

/** The dependencies of {@link openHostControl}, apart from SSH. */
export interface HostControlOptions {
    readonly inventory: ClusterInventory;
    readonly route: IngressRoute | undefined;
    /** For data that only the API has, such as the addresses of pods. */
    readonly api: ApiCaller;
    /** `--timeout` */
    readonly timeout: Duration;
}

/** Hosts over SSH. */
export function openHostControl(remote: Remote, { inventory, route, api, timeout }: HostControlOptions): HostControl {
    const { run, perform, detach, at } = openHostScripts(remote, inventory, SHORT);
    const teardown = openHostTeardown(remote);
    return {
        services: (host) => readServices(remote, at(host), unitsOf(inventory, at(host))),
        etcdDisk: (host) => readDisk(remote, at(host)),
        hasEtcdData: (host) => hasEtcdData(remote, inventory, at(host)),
        snapshotStatus: (host) => readSnapshotStatus(remote, at(host)),
        releaseState: async (host) => parseReleases(await run(host, SHOW_ACTIVE, "reading its active release"), host),
        dnsFailure: async (host) => (await run(host, dnsScript(inventory), "querying DNS")).trim() || undefined,
        async volumeUsage(host, places) {
            const script = volumeUsageScript(places, TEMPORARY_DIRECTORIES);
            const lines = (await run(host, script, "checking pods' volumes", PACKAGES)).split("\n");
            return places.map((_, index) => {
                const line = lines.find((each) => each.startsWith(`${index} `));
                const [, files = 0, bytes = 0, ageSeconds = 0, complete] = line?.split(" ").map(Number) ?? [];
                return line === undefined ? undefined : { files, bytes, ageSeconds, isPartial: complete !== 1 };
            });
        },
        async podBridge(host) {
            const { code, stdout } = await remote.exec(at(host), "ip -j -4 addr show dev cni0");
            return code === 0 ? parseAddresses(stdout).reachable : [];
        },
        bootId: async (host, limit = timeout) =>
            (await run(host, bootIdScript(at(host)), "reading its boot id", limit)).trim(),
        async rebootRequired(host) {
            const answer = (await run(host, REBOOT_REQUIRED, "checking whether it needs a reboot", PACKAGES)).trim();
            return answer === "unknown" ? undefined : answer === "yes";
        },
        packageState: async (host) =>
            parsePackageState(await run(host, SHOW_PACKAGE_STATE, "checking its packages", PACKAGES)),
        automaticReboots: async (host) =>
            parseAutomaticReboots(await run(host, SHOW_AUTOMATIC_REBOOTS, "checking for automatic reboots", timeout)),
        async rebootObstacles(host, boots) {
            const units = unitsOf(inventory, at(host));
            const each = timeout.isLongerThan(CONFIGURATION_TEST) ? timeout : CONFIGURATION_TEST;
            const script = boots ? rebootObstaclesScript(at(host), units, each) : restartObstaclesScript(units, each);
            const output = await run(host, script, "checking its services", each.times(3));
            const lines = output.split("\n").filter((line) => line !== "" && !line.startsWith("warning "));
            const problems = await withExpiredCertificates(remote, at(host), lines);
            return { problems, warnings: linesOf(output, "warning") };
        },
        async runningStep(host) {
            return (await run(host, SHOW_RUNNING_STEP, "checking whether `pulumi up` is in progress there")).trim();
        },
        hostLock: async (host) => parseStoredState(await run(host, SHOW_RESTORES, "reading the host lock"), host).claim,
        unreadyApiServer: (host) => unreadyApiServer(remote, at(host)),
        async stopApiServer(host, options) {
            const pods = options.withIngress ? await ingressPods(api, inventory, host) : [];
            await stopApiServer(remote, inventory, at(host), pods, options);
        },
        startApiServer: async (host, report) =>
            detach(host, { ...START, script: startApiServerScript(at(host)) }, report),
        async reboot(host, verb) {
            try {
                const output = await run(
                    host,
                    rebootScript(at(host), isOnlyControlPlane(inventory, host), verb),
                    "ordering a reboot",
                );
                const [, inhibitors] = /^inhibited (.*)/.exec(output) ?? [];
                if (inhibitors !== undefined) throw new RebootInhibitedError(inhibitors);
                return true;
            } catch (error) {
                if (!mayHaveRebooted(error)) throw error;
                return false;
            }
        },
        markRemoval: async (host) => perform(host, MARK_REMOVAL, "recording its removal", timeout),
        stopKubelet: (host) => teardown.stopKubelet(at(host)),
        reset: (host) => teardown.reset(at(host), markOf(inventory)),
        podNetworkCheck: (host, before, isTrial) => podNetworkCheck(remote, inventory, api, host, before, isTrial),
        reachable: (host) => reachable(remote, inventory, api, host),
        ingressCheck: (host, down): Promise<CheckResult> => ingressCheck(remote, { inventory, route, api, down }, host),
        closedIngress: () => closedIngress(remote, inventory),
        whyIngressInconclusive: () => whyIngressInconclusive(remote, { inventory, route, api }),
    };
}

/** The cluster's identity in its hosts' ownership markers; undefined for a cluster that an earlier version created. */
function markOf({ clusterName, foundingId }: ClusterInventory): ClusterMark | undefined {
    return foundingId === undefined ? undefined : { name: clusterName, foundingId };
}

/**
 * Whether the connection broke during the command, as it does in a reboot. A failed command or an unreachable host does
 * not count.
 */
function mayHaveRebooted(error: unknown): boolean {
    if (!(error instanceof RemoteError)) return false;
    return !(error instanceof UnreachableError) && !(error instanceof HostKeyError) && error.exit === undefined;
}

async function hasEtcdData(remote: Remote, inventory: ClusterInventory, host: InventoryHost): Promise<boolean> {
    const script = hasDataScript(inventory, host);
    try {
        return /^data /m.test(await execOk(remote, host, script, { what: "checking etcd's data" }));
    } catch (error) {
        if (error instanceof UnreachableError || error instanceof HostKeyError) return false;
        throw error;
    }
}

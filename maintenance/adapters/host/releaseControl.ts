import { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { Version } from "../../../model/version";
import { activateKubeletScript, rollBackKubeletScript } from "../../../steps/kubelet/stagedSettings";
import { packageScript, SHOW_LOCK_HOLDER } from "../../../steps/packages/packageScript";
import * as scripts from "../../../steps/release/releaseScripts";
import { findSnapshot } from "../../cluster/findSnapshot";
import { isOnlyControlPlane } from "../../cluster/outages";
import type { ReleaseControl } from "../../cluster/releases";
import type { Report, Reporter } from "../../cluster/report";
import type { Snapshots } from "../../cluster/snapshots";
import type { ApiCaller } from "../kubernetes/apiCaller";
import { removedApisInUse } from "../kubernetes/upgradeObstacles";
import { webhooksWithoutBackend } from "../kubernetes/webhookBackends";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";
import { parseUpdates } from "./packageOutput";
import { parseClusterRelease, parseReleases, parseRunning } from "./releaseOutput";

const SHORT = Duration.seconds(90);
/** For scripts that read or copy a release's binaries. */
const LONG = Duration.parse("10m");
/** For scripts that wait for the package manager's lock, and refresh package lists. */
const PACKAGES = Duration.parse("15m");
const INSTALLATION = Duration.parse("1h");

/** What it needs besides SSH. */
export interface ReleaseControlOptions {
    readonly inventory: ClusterInventory;
    readonly api: ApiCaller;
    readonly snapshots: Snapshots;
}

/** Releases and OS packages, over SSH. */
export function openReleaseControl(remote: Remote, options: ReleaseControlOptions): ReleaseControl {
    const { inventory, api, snapshots } = options;
    const { run, change } = openHostScripts(remote, inventory, SHORT);
    const at = (name: string): InventoryHost => inventoryHost(inventory, name);
    /** A script that replaces files warns of the edits in them; only a `Reporter` receives those warnings. */
    const detached = async (
        host: string,
        unit: string,
        what: string,
        script: string,
        to: Report | Reporter,
        deadline = LONG,
    ) => {
        const reporter: Reporter = typeof to === "function" ? { report: to, warn: () => undefined } : to;
        const step = { unit: `quorate-${unit}`, what, script, deadline };
        const output = await change(host, step, (line) => reporter.report(line));
        for (const warning of output.match(/(?<=^\S*: warning: ).+/gm) ?? []) reporter.warn(warning);
    };
    const reportLockHolder = async (host: string, report: Report): Promise<void> => {
        const holder = (await run(host, SHOW_LOCK_HOLDER, "checking the package manager's lock")).trim();
        if (holder !== "") report(`${holder} holds the package manager's lock on ${host}`);
    };
    // Over SSH: the operator's machine may reach only the endpoint, and each API server counts for itself.
    const metrics = (): Promise<string[]> =>
        Promise.all(
            inventoryHosts(inventory, "control-plane").map((host) =>
                run(host.name, scripts.deprecatedApisCommand(host), "reading its API server's metrics"),
            ),
        );
    return {
        async inspect(host, to) {
            const script = scripts.inspectScript(inventory, at(host), to);
            return parseReleases(await run(host, script, "inspecting the staged release", LONG), host);
        },
        running: async (host) =>
            parseRunning(await run(host, scripts.showRunningScript(inventory, at(host)), "checking its components")),
        cluster: async (host) =>
            parseClusterRelease(await run(host, scripts.SHOW_CLUSTER, "reading the cluster's versions")),
        async updates(host, scope, report) {
            await reportLockHolder(host, report);
            const script = packageScript("list", scope, inventory, at(host));
            return parseUpdates(await run(host, script, "listing package updates", PACKAGES));
        },
        apiObstacles: async (newMinor) => [
            ...(newMinor === undefined ? [] : await removedApisInUse(api, await metrics(), Version.parse(newMinor))),
            ...(await webhooksWithoutBackend(api)),
        ],
        async rollout(host, addon) {
            const script = scripts.rolloutScript(addon, inventory.outOfService);
            return (await run(host, script, `checking the rollout of ${addon}`)).trim();
        },
        snapshot: (label, report) => verifiedSnapshot(snapshots, inventory, label, report),
        prepare: (host, release, reporter) =>
            detached(
                host,
                "prepare-release",
                "preparing the release",
                scripts.prepareScript(inventory, at(host), release),
                reporter,
            ),
        activate: (host, release, reporter) =>
            detached(
                host,
                "activate-release",
                "activating the release",
                scripts.activateScript(inventory, at(host), release),
                reporter,
            ),
        activateKubelet: (host, settings, reporter) =>
            detached(
                host,
                "activate-kubelet-settings",
                "activating kubelet's settings",
                activateKubeletScript(settings),
                reporter,
            ),
        rollBackKubelet: (host, settings, reporter) =>
            detached(
                host,
                "roll-back-kubelet-settings",
                "rolling kubelet's settings back",
                rollBackKubeletScript(settings),
                reporter,
            ),
        restart: (host, services, report) =>
            detached(
                host,
                "restart-services",
                "restarting services",
                scripts.restartScript(services, isOnlyControlPlane(inventory, host)),
                report,
            ),
        useLocalBalancer: (host, report) =>
            detached(
                host,
                "use-local-balancer",
                "restarting kubelet",
                scripts.useLocalBalancerScript(inventory),
                report,
            ),
        rollBack: (host, runId, services, reporter) =>
            detached(
                host,
                "roll-back-release",
                "rolling the release back",
                scripts.rollBackScript(runId, services),
                reporter,
            ),
        canary: async (host) => void (await run(host, scripts.canaryScript(at(host)), "verifying its API server")),
        verifyLeaders: (host, reporter) =>
            detached(
                host,
                "verify-leaders",
                "verifying the controller manager and the scheduler as leaders",
                scripts.verifyLeadersScript(at(host)),
                reporter,
            ),
        async installUpdates(host, scope, report) {
            await reportLockHolder(host, report);
            const script = packageScript("install", scope, inventory, at(host));
            await detached(host, "install-packages", "installing packages", script, report, INSTALLATION);
        },
        holdPackages: async (host) =>
            void (await run(host, packageScript("hold", "all", inventory, at(host)), "holding packages", PACKAGES)),
        configureCluster: (host, report) =>
            detached(host, "configure-cluster", "updating kubeadm's objects", scripts.CONFIGURE_CLUSTER, report),
        setImage: async (host, addon, image) =>
            void (await run(host, scripts.setImageCommand(addon, image), `setting the image of ${addon}`)),
        addonCanary: async (host, addon, image) =>
            (await run(host, scripts.addonCanaryScript(addon, image, host), `verifying the new ${addon}`)).trim(),
        endAddonCanary: async (host) => void (await run(host, scripts.END_ADDON_CANARY, "restoring the canary pod")),
    };
}

async function verifiedSnapshot(
    snapshots: Snapshots,
    inventory: ClusterInventory,
    label: string,
    report: Report,
): Promise<string> {
    const name = await snapshots.create(undefined, report, label);
    const { snapshot, places } = findSnapshot(await snapshots.contents(), inventory, name);
    for (const place of places) {
        const found = await snapshots.checksum(place, snapshot, report);
        if (found !== snapshot.sha256)
            throw new Error(
                `${name} in ${place.name} has sha256 ${found}, expected ${snapshot.sha256}; check that store`,
            );
    }
    return name;
}

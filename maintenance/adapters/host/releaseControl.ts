import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { Version } from "../../../model/version";
import { activateKubeletScript, rollBackKubeletScript } from "../../../steps/kubelet/stagedSettings";
import * as scripts from "../../../steps/release/releaseScripts";
import { keepingNodeReady } from "../../../steps/kubelet/nodeLeaseScripts";
import { findSnapshot } from "../../ports/findSnapshot";
import { isOnlyControlPlane } from "../../ports/outages";
import type { AddonControl, ReleaseControl } from "../../ports/releases";
import type { Report, Reporter } from "../../ports/report";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { removedApisInUse } from "../kubernetes/upgradeObstacles";
import { webhooksWithoutBackend } from "../kubernetes/webhookBackends";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";
import { parseClusterRelease, parseReleases, parseRunning } from "./releaseOutput";
import type { SnapshotCallerOptions } from "./snapshotCaller";
import { openSnapshots } from "./snapshotProgram";

const SHORT = Duration.seconds(90);
/** For scripts that read or copy a release's binaries. */
const LONG = Duration.parse("10m");

/** What each detached step does, by its unit's name after `quorate-`. */
const STEPS = {
    "prepare-release": "preparing the release",
    "activate-release": "activating the release",
    "activate-kubelet-settings": "activating kubelet's settings",
    "roll-back-kubelet-settings": "rolling kubelet's settings back",
    "restart-services": "restarting services",
    "use-local-balancer": "restarting kubelet",
    "roll-back-release": "rolling the release back",
    "configure-cluster": "updating kubeadm's objects",
    "verify-leaders": "verifying the controller manager and the scheduler as leaders",
};

/**
 * Wraps a rollback script so that a control plane's node stays Ready. The rollback stops kubelet, even on a node that
 * has not been drained.
 */
export function rollingBack(
    inventory: ClusterInventory,
    host: string,
    restarts: readonly scripts.Service[],
    script: string,
): string {
    return restarts.includes("control-plane") ? keepingNodeReady(inventory, host, script) : script;
}

/** Runs the detached steps of an upgrade. A script that replaces files warns of the edits in them; only a `Reporter` receives those warnings. */
export function openReleaseSteps(remote: Remote, inventory: ClusterInventory) {
    const { change } = openHostScripts(remote, inventory, SHORT);
    return async (host: string, unit: keyof typeof STEPS, script: string, to: Report | Reporter) => {
        const reporter: Reporter = typeof to === "function" ? { report: to, warn: () => undefined } : to;
        const step = { unit: `quorate-${unit}`, what: STEPS[unit], script, deadline: LONG };
        const output = await change(host, step, (line) => reporter.report(line));
        for (const warning of output.match(/(?<=^\S*: warning: ).+/gm) ?? []) reporter.warn(warning);
    };
}

/** The release that `pulumi up` has staged on each host, over SSH. */
export function openReleaseControl(remote: Remote, context: SnapshotCallerOptions, api: ApiCaller): ReleaseControl {
    const { inventory } = context;
    const { run, perform, at } = openHostScripts(remote, inventory, SHORT);
    const detached = openReleaseSteps(remote, inventory);
    // Each API server has its own metrics, and the operator's machine may reach only the endpoint, so they are read
    // over SSH.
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
        apiObstacles: async (newMinor) => [
            ...(newMinor === undefined ? [] : await removedApisInUse(api, await metrics(), Version.parse(newMinor))),
            ...(await webhooksWithoutBackend(api)),
        ],
        snapshot: (...args) => verifiedSnapshot(remote, context, ...args),
        prepare: (host, release, to) =>
            detached(host, "prepare-release", scripts.prepareScript(inventory, at(host), release), to),
        activate: (host, release, to) =>
            detached(host, "activate-release", scripts.activateScript(inventory, at(host), release), to),
        activateKubelet: (host, edit, to) =>
            detached(host, "activate-kubelet-settings", activateKubeletScript(edit), to),
        rollBackKubelet: (host, edit, to) =>
            detached(host, "roll-back-kubelet-settings", rollBackKubeletScript(edit), to),
        restart: (host, services, to) =>
            detached(
                host,
                "restart-services",
                scripts.restartScript(services, isOnlyControlPlane(inventory, host)),
                to,
            ),
        useLocalBalancer: (host, to) =>
            detached(host, "use-local-balancer", scripts.useLocalBalancerScript(inventory), to),
        rollBack: (host, id, units, to) =>
            detached(
                host,
                "roll-back-release",
                rollingBack(inventory, host, units, scripts.rollBackScript(id, units)),
                to,
            ),
        canary: async (host) => perform(host, scripts.canaryScript(at(host)), "verifying its API server"),
        verifyLeaders: (host, to) => detached(host, "verify-leaders", scripts.verifyLeadersScript(at(host)), to),
    };
}

/** The add-ons of that release, through kubectl on a control plane. */
export function openAddonControl(remote: Remote, inventory: ClusterInventory): AddonControl {
    const { run, perform, at } = openHostScripts(remote, inventory, SHORT);
    const detached = openReleaseSteps(remote, inventory);
    return {
        cluster: (host) => run(host, scripts.SHOW_CLUSTER, "reading the cluster's versions").then(parseClusterRelease),
        configureCluster: (host, report) => detached(host, "configure-cluster", scripts.CONFIGURE_CLUSTER, report),
        setImage: async (host, addon, image) =>
            perform(host, scripts.setImageCommand(addon, image), `setting the image of ${addon}`),
        async canary(host, addon, image) {
            const script = scripts.addonCanaryScript(addon, image, host, layoutOf(at(host)).apiPort);
            return (await run(host, script, `verifying the new ${addon}`)).trim() || undefined;
        },
        endCanary: async (host) => perform(host, scripts.END_ADDON_CANARY, "restoring the canary pod"),
        async rollout(host, addon) {
            const script = scripts.rolloutScript(addon, inventory.outOfService);
            return (await run(host, script, `checking the rollout of ${addon}`)).trim() || undefined;
        },
    };
}

async function verifiedSnapshot(
    remote: Remote,
    context: SnapshotCallerOptions,
    label: string,
    report: Report,
    warn: Report,
) {
    const snapshots = openSnapshots(remote, context);
    const name = await snapshots.create(undefined, report, label, warn);
    const { snapshot, places } = findSnapshot(await snapshots.contents(), context.inventory, name);
    for (const place of places) {
        const found = await snapshots.checksum(place, snapshot, report);
        if (found !== snapshot.sha256)
            throw new Error(
                `${name} in ${place.name} has sha256 ${found}, expected ${snapshot.sha256}; check that store`,
            );
    }
    return name;
}

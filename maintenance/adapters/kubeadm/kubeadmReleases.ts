import { createHash } from "node:crypto";
import { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import * as scripts from "../../../steps/kubeadmUpgrade/upgradeScripts";
import type { ReleaseChange } from "../../../steps/release/releaseScripts";
import { errorLine, LockLostError, RefusedError } from "../../base/errors";
import type { AddonControl, KubernetesPackages, ReleaseControl } from "../../ports/releases";
import { isOnlyControlPlane } from "../../ports/outages";
import { openHostScripts } from "../host/hostScripts";
import { openReleaseSteps, rollingBack } from "../host/releaseControl";
import { linesOf } from "../../base/linesOf";
import { parseRunning } from "../host/releaseOutput";
import type { Remote } from "../ssh/remote";
import { readCluster, type ReadObject } from "./clusterObjects";
import { manifestPath } from "./edits";
import { NodeFiles } from "./nodeFiles";

const SHORT = Duration.seconds(90);

/** The dependencies of the adapters for a kubeadm cluster. */
export interface KubeadmAccess {
    readonly remote: Remote;
    readonly inventory: ClusterInventory;
    readonly read: ReadObject;
    readonly packages: KubernetesPackages;
}

/**
 * The ReleaseControl of a kubeadm cluster, whose release consists of packages and of manifests that kubeadm renders.
 * @param shared provides the methods that are the same on every cluster
 */
export function kubeadmReleases(shared: ReleaseControl, access: KubeadmAccess): ReleaseControl {
    const { remote, inventory, packages } = access;
    const { run, at } = openHostScripts(remote, inventory, SHORT);
    const step = openReleaseSteps(remote, inventory);
    const progress = async (host: string, runId: string, key: "version" | "prepared") =>
        linesOf(await run(host, scripts.showProgressScript(runId), "reading the upgrade's progress"), key)[0];
    return {
        ...shared,
        running: async (host) =>
            parseRunning(await run(host, scripts.showRunningScript(inventory, at(host)), "checking its components")),
        async prepare(host, change, reporter) {
            // Prepare only once per run, because the preparation compares the files with what the previous kubeadm
            // renders.
            if (!(await progress(host, change.runId, "prepared")))
                await prepareFiles(access, at(host), change).catch((error: unknown) => {
                    if (error instanceof LockLostError) throw error;
                    throw new RefusedError(`upgrade of ${host}`, [errorLine(error)], "fix this, then run again");
                });
            await packages.install(host, `v${change.to.kubernetes}`, "kubeadm", (line) => reporter.report(line));
        },
        // Here and in the rollback, the order ensures that a power loss leaves no kubelet newer than its API server.
        async activate(host, change, reporter) {
            const script = scripts.activateScript(at(host), change, isOnlyControlPlane(inventory, host));
            await step(host, "activate-release", script, reporter);
            await packages.install(host, `v${change.to.kubernetes}`, "kubelet", (line) => reporter.report(line));
        },
        async rollBack(host, runId, services, reporter, keepsEtcd) {
            const version = await progress(host, runId, "version");
            if (version === undefined) return;
            await packages.rollBack(host, version, (line) => reporter.report(line));
            const script = rollingBack(inventory, host, services, scripts.rollBackScript(runId, services, keepsEtcd));
            await step(host, "roll-back-release", script, reporter);
        },
        verifyLeaders: (host, reporter) =>
            step(host, "verify-leaders", scripts.verifyLeadersScript(at(host)), reporter),
    };
}

/** Reads the files again, so that edits since the plan are carried over, too. */
async function prepareFiles({ remote, read }: KubeadmAccess, host: InventoryHost, change: ReleaseChange) {
    const target = { kubernetes: change.to.kubernetes, etcdTag: change.etcdTag };
    const node = await NodeFiles.read(remote, read, host);
    const manifests = await node.manifests(target);
    const blockers = node.blockers(manifests, target);
    if (blockers.length > 0) throw new Error(blockers.join("; "));
    const base64 = (text: string): string => Buffer.from(text).toString("base64");
    const lines = manifests.flatMap(({ component, text }) => {
        if (text === undefined || (component === "etcd" && !change.restarts.includes("etcd"))) return [];
        const path = manifestPath(component);
        return [`${path} ${createHash("sha256").update(node.content(path)).digest("hex")} ${base64(text)}`];
    });
    const configuration = host.role === "control-plane" ? base64(node.configuration(target)) : "";
    const script = scripts.prepareScript(change, lines.length, node.nextKubeletServer());
    await node.run(script, "preparing the release", [configuration, ...lines, ""].join("\n"));
}

/** kubeadm's add-ons, which only get new images: its own phases would replace the workloads, with their edits. */
export function kubeadmAddons(shared: AddonControl, { remote, inventory, read }: KubeadmAccess): AddonControl {
    const { perform } = openHostScripts(remote, inventory, SHORT);
    const step = openReleaseSteps(remote, inventory);
    return {
        ...shared,
        async cluster() {
            const { version, addons } = await readCluster(read);
            const images = Object.fromEntries(addons.map(({ name, image }) => [name, image]));
            return { recorded: { kubernetes: version }, images };
        },
        configureCluster: (host, report, version) =>
            step(host, "configure-cluster", scripts.configureClusterScript(version), report),
        setImage: async (host, addon, image) =>
            perform(host, scripts.setImageScript(addon, image), `setting the image of ${addon}`),
    };
}

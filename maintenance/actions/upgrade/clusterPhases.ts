import { inventoryHosts, type InventoryHost } from "../../../model/inventory";
import { type Addon, addonImage, ADDONS, isOwnAddon } from "../../../steps/release/releaseScripts";
import { RollbackError, unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { DeadlineError, until } from "../../base/until";
import { remediesFor } from "../../ports/distributions/distribution";
import { awaitCheck } from "../../phases/verify";
import type { HostScope, Scope as AnyScope } from "../../phases/hostScope";
import { NETWORK_CHECK, networkCheck, verifyNetwork } from "../../phases/node/verifyNetwork";
import { targetRelease, type UpgradeContext } from "./settings";

// The phases of an upgrade that change the whole cluster: the snapshot, kubeadm's objects, and the add-ons.

type Scope = AnyScope<UpgradeContext>;

/**
 * The control plane that runs the cluster-wide phases. Any would do, because an upgrade requires all of them to be up.
 */
export function controlPlane({ inventory }: Pick<Scope, "inventory">): InventoryHost {
    return inventoryHosts(inventory, "control-plane")[0] as InventoryHost;
}

/** A snapshot is the only way to revert a new minor version. */
export const takeSnapshot: Phase<Scope> = {
    name: "snapshot",
    purpose: "check",
    title: () => "take an etcd snapshot, and verify its stored copies",
    async run({ ports, progress, runId }) {
        const snapshot = await ports.releases.snapshot(`before upgrade ${runId}`, progress.report, progress.warn);
        progress.report(`the snapshot is ${snapshot}`);
    },
};

/**
 * Updates kubeadm's objects, after which new hosts join with the new release. It also runs for patch versions, which
 * may bring new RBAC rules.
 */
export const configureCluster: Phase<Scope> = {
    name: "configure-cluster",
    purpose: "change",
    title: () => "update kubeadm's configuration and RBAC rules",
    run: (scope) =>
        scope.ports.addons.configureCluster(
            controlPlane(scope).name,
            scope.progress.report,
            targetRelease(scope.settings).kubernetes,
        ),
};

/** The journal note with an add-on's image before the run, written before anything changes. */
const previousImage = (addon: Addon): string => `previous-image-${addon}`;
/**
 * The journal note for a verified add-on. A resumed run does not verify it again: a later add-on may have broken the
 * network.
 */
const verified = (addon: Addon): string => `verified-${addon}`;

/** Rolls an add-on out, a DaemonSet on one node first. If a check times out, this add-on gets its previous image back. */
export function rollOut(addon: Addon): Phase<Scope> {
    return {
        name: `roll-out-${addon}`,
        purpose: "change",
        title: () => `roll out ${addon}`,
        shouldRun: ({ inventory, settings: { upgrade } }) =>
            upgrade.kubeadm ? addon in upgrade.kubeadm.addons : isOwnAddon(inventory, addon),
        async run(scope) {
            const { ports, settings, progress, notes } = scope;
            if (notes.read(verified(addon))) return;
            const own = { ...scope, host: controlPlane(scope) };
            const current = (await ports.addons.cluster(own.host.name)).images[addon];
            // Some pod networks replace kube-proxy.
            if (current === undefined) return progress.report(`the cluster has no ${addon}`);
            const image = settings.upgrade.kubeadm?.addons[addon] ?? addonImage(targetRelease(settings), addon);
            try {
                if (current !== image) {
                    await notes.write(previousImage(addon), current);
                    if (ADDONS[addon] === "daemonset") await awaitCanary(own, addon, image);
                }
                await setImage(own, addon, image);
            } catch (error) {
                if (!(error instanceof DeadlineError && notes.read(previousImage(addon)))) throw error;
                const next = `fix this or ${remediesFor(scope.inventory).avoidAddonVersion}, then run \`quorate upgrade\` again`;
                throw new RollbackError(`${addon} was rolled back: ${error.message}; ${next}`);
            }
            await notes.write(verified(addon), image);
        },
        async undo(scope) {
            const previous = scope.notes.read(previousImage(addon));
            if (previous === undefined || scope.notes.read(verified(addon))) return;
            const own = { ...scope, host: controlPlane(scope) };
            await scope.ports.addons.endCanary(own.host.name);
            // If the check still fails with the previous image, only warn: the image was not the cause, and nothing
            // else can be rolled back.
            await setImage(own, addon, previous).catch((error: unknown) => {
                if (!(error instanceof DeadlineError)) throw error;
                scope.progress.warn(`${addon} has its previous image, but the check still fails: ${error.message}`);
            });
        },
    };
}

function awaitCanary(scope: HostScope<UpgradeContext>, addon: Addon, image: string): Promise<void> {
    const { host, ports } = scope;
    return awaitCheck(
        scope,
        NETWORK_CHECK,
        `${image} to work on ${host.name}, before any other node gets it`,
        async () => {
            const lacking = await ports.addons.canary(host.name, addon, image);
            if (lacking === undefined) return networkCheck(scope);
            return { passed: false, seen: lacking, failures: { canary: lacking } };
        },
    );
}

/** Waits for the rollout, and checks the pod network and DNS. @throws DeadlineError */
async function setImage(scope: HostScope<UpgradeContext>, addon: Addon, image: string): Promise<void> {
    const { host, ports, settings, progress } = scope;
    await ports.addons.setImage(host.name, addon, image);
    // A DaemonSet's rollout takes as long as the cluster is large, so the deadline is for each new state.
    const seen = new Set<unknown>();
    while (!seen.has(undefined)) {
        const status = await until({
            what: `the rollout of ${addon} to make progress`,
            deadline: settings.deadlines.ready,
            clock: ports.clock,
            observe: () =>
                ports.addons.rollout(host.name, addon).catch((error: unknown) => new Error(unlessLockLost(error))),
            satisfied: (found) => !(found instanceof Error) && !seen.has(found),
            describe: String,
            report: (line) => progress.report(line),
        });
        seen.add(status);
    }
    await verifyNetwork.run(scope);
}

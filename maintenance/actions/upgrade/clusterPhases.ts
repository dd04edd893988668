import { inventoryHosts, type InventoryHost } from "../../../model/inventory";
import { type Addon, addonImage } from "../../../steps/release/releaseScripts";
import { errorLine } from "../../base/errorLine";
import { LockLostError } from "../../base/lockErrors";
import type { Phase } from "../../base/phase";
import { until } from "../../base/until";
import type { Scope as AnyScope } from "../../phases/hostScope";
import { proveNetwork } from "../../phases/node/proveNetwork";
import type { UpgradeContext } from "./settings";

type Scope = AnyScope<UpgradeContext>;

/** A plan needs all control planes, so any of them will do. */
function controlPlane({ inventory }: Scope): InventoryHost {
    return inventoryHosts(inventory, "control-plane")[0] as InventoryHost;
}

/** The way back from a new minor version. */
export const takeSnapshot: Phase<Scope> = {
    name: "snapshot",
    purpose: "check",
    title: () => "take an etcd snapshot, and verify its stored copies",
    async run({ ports, progress, runId }) {
        const report = (line: string): void => progress.report(line);
        report(`the snapshot is ${await ports.releases.snapshot(`before upgrade ${runId}`, report)}`);
    },
};

/** From here on, hosts join with the new release. Patch versions may bring new RBAC rules, too. */
export const configureCluster: Phase<Scope> = {
    name: "configure-cluster",
    purpose: "change",
    title: () => "update kubeadm's configuration and RBAC rules",
    run: (scope) =>
        scope.ports.releases.configureCluster(controlPlane(scope).name, (line) => scope.progress.report(line)),
};

/** Rolls an add-on out, and checks pod network and DNS afterwards. */
export function rollOut(addon: Addon): Phase<Scope> {
    return {
        name: `roll-out-${addon}`,
        purpose: "change",
        title: () => `roll out ${addon}`,
        shouldRun: ({ inventory }) => addon !== "flannel" || inventory.network.mode !== "none",
        async run(scope) {
            const { ports, settings, progress } = scope;
            const host = controlPlane(scope);
            // Some pod networks replace kube-proxy.
            if ((await ports.releases.cluster(host.name)).images[addon] === undefined)
                return progress.report(`the cluster has no ${addon}`);
            await ports.releases.setImage(host.name, addon, addonImage(settings.upgrade.to, addon));
            // A DaemonSet's rollout takes as long as the cluster is large, so the deadline is for each new state.
            const seen = new Set<string>();
            while (!seen.has("")) {
                const status = await until({
                    what: `the rollout of ${addon} to make progress`,
                    deadline: settings.deadlines.ready,
                    clock: ports.clock,
                    observe: () =>
                        ports.releases.rollout(host.name, addon).catch((error: unknown) => {
                            if (error instanceof LockLostError) throw error;
                            return new Error(errorLine(error));
                        }),
                    satisfied: (found) => typeof found === "string" && !seen.has(found),
                    describe: String,
                    report: (line) => progress.report(line),
                });
                seen.add(String(status));
            }
            await proveNetwork.run({ ...scope, host });
        },
    };
}

import { isNode } from "../../../model/hosts";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import type { Step } from "../../engine/plan";
import type { Scope as AnyScope } from "../../phases/hostScope";
import { onEveryHost } from "./onEveryHost";
import { type KubeadmWork, targetRelease, type UpgradeContext } from "./settings";
import type { UpgradeFacts } from "./upgradeFacts";

type Scope = AnyScope<UpgradeContext>;

/**
 * What the run downloads in advance on a kubeadm cluster. Undefined on other clusters, where `pulumi up` has staged the
 * release. Pure.
 */
export function kubeadmWork(
    { kubeadm, hosts }: UpgradeFacts,
    upgraded: readonly string[],
    hasClusterStep: boolean,
): KubeadmWork | undefined {
    if (kubeadm === undefined) return undefined;
    const staged = hosts.flatMap(({ host, preview }) => {
        const isUpgraded = upgraded.includes(host.name);
        const packages = isUpgraded || (hasClusterStep && host.role === "control-plane");
        const images = [
            ...(isUpgraded ? (preview?.images ?? []) : []),
            ...(hasClusterStep && isNode(host) ? kubeadm.pulled : []),
        ];
        return packages || images.length > 0 ? [[host.name, { packages, images }] as const] : [];
    });
    return { etcdTag: kubeadm.etcdTag, addons: kubeadm.addons, staged: Object.fromEntries(staged) };
}

/** Adds a first step that downloads the packages and images, and a last step that deletes the downloads. Pure. */
export function withStaging(work: KubeadmWork | undefined, steps: Step[]): Step[] {
    if (Object.keys(work?.staged ?? {}).length === 0) return steps;
    return [{ sequence: "stage", hosts: [] }, ...steps, { sequence: "unstage", hosts: [] }];
}

/** Leaves out hosts that have been removed or taken out of service since the plan was made. */
async function onStagedHosts(
    { inventory, settings }: Scope,
    work: (host: string, wanted: KubeadmWork["staged"][string]) => Promise<void>,
): Promise<void> {
    const names = inventory.hosts.map(({ name }) => name);
    await onEveryHost(names, async (name) => {
        const wanted = settings.upgrade.kubeadm?.staged[name];
        if (wanted !== undefined) await work(name, wanted);
    });
}

/** Afterwards, neither the upgrade nor a rollback needs a repository or a registry. */
export const stageRelease: Phase<Scope> = {
    name: "stage-release",
    purpose: "check",
    title: () => "download the packages and pull the images",
    run: (scope) =>
        onStagedHosts(scope, async (host, { packages, images }) => {
            const { ports, settings, progress } = scope;
            if (images.length > 0) await ports.kubeadm.pull(host, images, progress.report);
            if (!packages) return;
            // Delete an earlier run's downloads, or a rollback would install the packages that the host had back then.
            await ports.kubernetesPackages.clean(host, "all");
            await ports.kubernetesPackages.download(host, `v${targetRelease(settings).kubernetes}`, progress.report);
        }),
};

/** A failure only leaves disk space in use. */
export const deleteDownloads: Phase<Scope> = {
    name: "delete-downloads",
    purpose: "change",
    title: () => "delete the downloaded packages",
    run: (scope) =>
        onStagedHosts(scope, (host) => scope.ports.kubernetesPackages.clean(host, "all")).catch((error: unknown) => {
            if (!(error instanceof RefusedError)) throw error;
            scope.progress.warn(`downloaded packages remain: ${error.seen.join("; ")}`);
        }),
};

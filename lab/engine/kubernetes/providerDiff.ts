import { propertyDiffs } from "../protocol/propertyDiff";
import { DiffResult } from "../protocol/resourcePlugin";
import { PropertyMap, containsUnknown, equal, isAbsent, plain } from "../protocol/values";
import { loadKubeconfig } from "./providerSettings";

/** The settings that select a provider's cluster. */
const CLUSTER_SETTINGS = ["kubeconfig", "context", "cluster"];

/**
 * Whether a changed provider configuration is an update, or replaces all objects because it seems to be for another
 * cluster. As in the published plugin, that means a different or unknown kubeconfig entry, unless `clusterIdentifier`
 * is unchanged.
 */
export function providerDiff(oldInputs: PropertyMap, newInputs: PropertyMap): DiffResult {
    const diffs = propertyDiffs(oldInputs, newInputs);
    const [before, after] = [plain(oldInputs), plain(newInputs)] as [PropertyMap, PropertyMap];
    const [old, identifier] = [before["clusterIdentifier"], after["clusterIdentifier"]];
    if (!isAbsent(old) && !isAbsent(identifier)) {
        return { diffs, replaces: equal(old, identifier) ? [] : ["clusterIdentifier"] };
    }
    const changed = CLUSTER_SETTINGS.filter((name) => !equal(before[name], after[name]));
    const unknown = changed.filter((name) => containsUnknown(after[name]));
    if (unknown.length > 0) return { diffs, replaces: unknown };
    const clusters = [activeCluster(before), activeCluster(after)] as const;
    const isSame = clusters.includes(undefined) || equal(...clusters);
    return { diffs, replaces: isSame ? [] : changed };
}

/** The kubeconfig's current cluster. Undefined if it has none, which does not count as a change. */
function activeCluster(config: PropertyMap): unknown {
    try {
        return loadKubeconfig(config).getCurrentCluster();
    } catch {
        return undefined;
    }
}

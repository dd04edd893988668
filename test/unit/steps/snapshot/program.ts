import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { renderSnapshots, SNAPSHOT_PROGRAM } from "../../../../steps/snapshot/snapshotScripts";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { configWith } from "../../model/sampleConfig";

/** The prefix of the sample cluster's snapshot names. */
export const SERIES = "sample-0f1e2d3c";
const FOUNDING = "0f1e2d3c4b5a6978";

type Snapshots = NonNullable<ClusterConfigInput["snapshots"]>;

/**
 * The step that sets up snapshots on a control plane of the sample cluster.
 * @param place the control plane's index, from 0
 */
export function snapshotStep(snapshots: Snapshots = {}, place = 0) {
    const config = configWith((input) => (input.snapshots = { recipients: [RECIPIENTS[0]], ...snapshots }));
    const host = config.hosts.filter(({ role }) => role === "control-plane")[place];
    assert.ok(host);
    const inventory = clusterInventory(config, "sha256:0a", FOUNDING);
    return renderSnapshots(config, host, { inventory, hasCredentials: (snapshots.stores ?? []).length > 0 });
}

/** Bash with the snapshot script's functions, and `commands` in place of its main call. */
export function snapshotFunctions(commands: string, snapshots?: Snapshots, place?: number): string {
    const program = snapshotStep(snapshots, place).files?.find(({ path }) => path === SNAPSHOT_PROGRAM)?.content;
    assert.match(program ?? "", /\nmain "\$@"\n$/);
    return (program ?? "").replace(/main "\$@"\n$/, () => `${commands}\n`);
}

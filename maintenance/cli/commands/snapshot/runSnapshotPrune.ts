import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { type PlaceContents, unreadIn } from "../../../ports/snapshots";
import type { ClusterOptions } from "../../options/commonOptions";
import { printResult } from "../../printResult";
import { areAllDrained, type ClusterWithDrains } from "../../hostsOfCluster";

export interface PruneSnapshotsOptions extends ClusterOptions {
    readonly dryRun: boolean;
}

/** Removes what the policy does not keep; returns the exit status, 4 when a location other than a drained host cannot be read. @throws ConfigError */
export async function pruneSnapshots(
    cluster: ClusterWithDrains,
    options: PruneSnapshotsOptions,
    io: Io,
): Promise<number> {
    const { snapshots } = cluster;
    const contents = await snapshots.contents();
    const skipped = contents.filter((found) => !mayPrune(found));
    const unread = skipped.flatMap((found) => unreadIn(found).map((why) => `${found.place.name}: ${why}`));
    const results = [];
    for (const { place } of contents.filter(mayPrune)) {
        const decisions = await snapshots.retentionDecisions(place);
        if (!options.dryRun) await snapshots.prune(place);
        results.push(...decisions.map((decision) => ({ place: place.name, ...decision })));
    }
    const remove = options.dryRun ? "would remove" : "removed";
    const lines = results
        .filter(({ decision }) => options.dryRun || decision === "remove")
        .map(
            ({ place, decision, name, why }) => `${decision === "keep" ? "keep" : remove} ${name} in ${place}: ${why}`,
        );
    printResult(io, options, { snapshots: results, unread }, () => lines.join("\n") || "nothing to remove");
    unread.forEach((line) => io.stderr.write(`quorate: not pruned: ${line}\n`));
    const places = skipped.map(({ place }) => place.name);
    return (await areAllDrained(cluster, places)) ? EXIT.ok : EXIT.unhealthy;
}

/** Retention goes by file names, which may mean something else in a newer format. */
function mayPrune({ why, unreadable = [] }: PlaceContents): boolean {
    return why === undefined && !unreadable.some(({ isNewer }) => isNewer);
}

import assert from "node:assert/strict";
import { querySucceeded, queryFailed } from "../../../../../maintenance/checks/facts/queryResult";
import { newestSnapshots } from "../../../../../maintenance/checks/facts/newestSnapshots";
import { observation, sampleSnapshotCheck } from "../../../../fakes/sampleFacts";
import { days } from "../changes";

describe("the newest snapshots", () => {
    const checks = (...newest: (Record<string, Date | null> | undefined)[]) => ({
        snapshots: Object.fromEntries(
            newest.map((known, index) => [
                `cp${index + 1}`,
                known === undefined
                    ? queryFailed<undefined>("no SSH")
                    : querySucceeded(sampleSnapshotCheck({ newest: known })),
            ]),
        ),
    });

    it("of a store come from the control plane that checked last", () => {
        const known = observation(() => checks({ offsite: null }, { offsite: days(-1) }, { offsite: days(-2) }));
        assert.deepEqual(newestSnapshots(known), [{ place: "offsite", takenAt: days(-1) }]);
        assert.deepEqual(newestSnapshots(observation(() => checks(undefined, {}))), []);
    });

    it("are each control plane's own without a store", () => {
        const { inventory, facts } = observation(() =>
            checks({ "own disk": days(-1) }, undefined, { "own disk": null }),
        );
        const snapshotPolicy = { intervalMs: 1, alarmAgeMs: 1, stores: [] };
        assert.deepEqual(newestSnapshots({ inventory: { ...inventory, snapshotPolicy }, facts }), [
            { place: "cp1", takenAt: days(-1) },
            { place: "cp3", takenAt: null },
        ]);
        assert.deepEqual(newestSnapshots({ inventory: { ...inventory, snapshotPolicy: null }, facts }), []);
    });
});

import assert from "node:assert/strict";
import { findSnapshot } from "../../../../maintenance/ports/findSnapshot";
import type { SnapshotManifest } from "../../../../maintenance/ports/snapshots";
import { noColours } from "../../../../maintenance/report/paint";
import { snapshotList, snapshotTable } from "../../../../maintenance/report/snapshotList";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { configWith } from "../../model/sampleConfig";

const inventory = sampleInventory();
const MINUTE = 60_000;

/** @param minutes relative to now */
const taken = (name: string, minutes: number) => {
    const takenAt = new Date(Date.now() + minutes * MINUTE).toISOString();
    return { name, takenAt, founding: inventory.foundingId ?? "" } as SnapshotManifest;
};

describe("the newest snapshot", () => {
    const snapshots = [taken("wrong", 60), taken("right", 1), taken("old", -60)];
    const find = (name?: string) =>
        findSnapshot([{ place: { name: "cp1", host: "cp1", store: "" }, snapshots }], inventory, name).snapshot.name;

    it("is never one that a wrong clock has dated in the future", () => assert.equal(find(), "right"));

    it("is ignored if a snapshot is named", () => assert.equal(find("wrong"), "wrong"));
});

describe("a snapshot for a key that is no longer configured", () => {
    const [current, former] = RECIPIENTS;
    const config = configWith((input) => (input.snapshots = { recipients: [current] }));
    const ofStack = clusterInventory(config, "");
    const encrypted = (name, minutes, recipients) => ({ ...taken(name, minutes), recipients, database: {}, bytes: 1 });
    const [lost, shared] = [encrypted("lost", -1, [former]), encrypted("shared", -60, [former, current])];
    const stored = (...snapshots) => [{ place: { name: "cp1" }, snapshots }];

    it("is not the newest, but can be named", () => {
        assert.equal(findSnapshot(stored(lost, shared), ofStack, undefined).snapshot, shared);
        assert.equal(findSnapshot(stored(lost, shared), ofStack, "lost").snapshot, lost);
        assert.throws(() => findSnapshot(stored(lost), ofStack, undefined), /no snapshot for a configured key/);
    });

    it("is marked in the list", () => {
        const table = snapshotTable(snapshotList(ofStack, stored(lost, shared)), noColours);
        assert.match(table, /lost .* cp1 \(key no longer configured\)\n +shared .* cp1 *$/);
    });

    it("is like any other for a cluster file that names no key", () => {
        const declined = { ...ofStack, snapshotRecipients: [] };
        assert.equal(findSnapshot(stored(lost, shared), declined, undefined).snapshot, lost);
    });
});

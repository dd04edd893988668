import assert from "node:assert/strict";
import { findSnapshot } from "../../../../maintenance/ports/findSnapshot";
import type { SnapshotManifest } from "../../../../maintenance/ports/snapshots";
import { sampleInventory } from "../../../fakes/sampleCluster";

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

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { QUORATE_VERSION } from "../../../model/quorateVersion";
import { Version } from "../../../model/version";
import { RELEASED_COMMITS } from "../../lab/releasedCheckout";

const read = (file: string): string => readFileSync(path.resolve(__dirname, "../../..", file), "utf8");

describe("quorate's version", () => {
    it("is that of the package and its lock file", () => {
        const lock = JSON.parse(read("package-lock.json"));
        for (const { version } of [JSON.parse(read("package.json")), lock, lock.packages[""]])
            assert.equal(version, QUORATE_VERSION);
    });

    it("is later than every released one, so that `quorate status` can distinguish them", () => {
        for (const { version: released } of RELEASED_COMMITS)
            assert.equal(Version.parse(QUORATE_VERSION).compare(Version.parse(released)), 1, released);
    });

    it("has a section in the changelog", () => {
        assert.ok(read("CHANGELOG.md").includes(`\n## ${QUORATE_VERSION}\n`));
    });
});

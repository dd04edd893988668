import assert from "node:assert/strict";
import rows from "../../../../policies/graph/wellKnownVolumes.json";

describe("each row of the table of well-known volumes", () => {
    it("has the five fields, a name, and a reason that completes a message", () => {
        assert.notEqual(rows.length, 0);
        for (const { labels: _, ...row } of rows) {
            assert.deepEqual(Object.keys(row), ["application", "images", "paths", "why", "source"]);
            assert.match(row.application, /^\S.*\S$/);
            assert.match(row.why, /^\S.*[a-zA-Z]$/);
        }
    });

    it("has a source that is pinned to a commit or a version", () => {
        for (const { source } of rows) assert.match(source, /^https:\/\/\S+\/([0-9a-f]{40}|v?\d+\.\d[^/\s]*)\/\S+$/);
    });

    it("names repositories of images, without a tag or digest", () => {
        for (const { application, images } of rows) {
            assert.notEqual(images.length, 0, application);
            for (const image of images) assert.match(image, /^[a-z0-9*._-]+(\/[a-z0-9*._-]+)*$/);
        }
    });

    it("names absolute paths without a final slash, and no wildcard in their first two directories", () => {
        for (const { application, paths } of rows) {
            assert.notEqual(paths.length, 0, application);
            for (const path of paths) assert.match(path, /^(\/[\w.-]+){1,2}$|^(\/[\w.-]+){2}(\/[\w.*-]+)+$/);
        }
    });
});

import assert from "node:assert/strict";
import { releaseProblems } from "../../../../steps/artifacts/catalogue";
import { digestProblems } from "../../../../steps/artifacts/digests";
import { configWith } from "../../model/sampleConfig";

function problemsWith(versions): string[] {
    const config = configWith((input) => Object.assign(input.versions, versions));
    return [...releaseProblems(config), ...digestProblems(config)].map(({ path, message }) => `${path}: ${message}`);
}

describe("a version with the suffix of a package or image", () => {
    for (const [key, written, meant] of [
        ["kubernetes", "1.36.3-1.1", "v1.36.3"],
        ["etcd", "3.6.10-0", "v3.6.10"],
        ["coredns", "v1.14.6-eksbuild.1", "v1.14.6"],
    ] as const) {
        it(`is one problem that names the release: ${key} ${written}`, () => {
            const [first = "", ...others] = problemsWith({ [key]: written });
            assert.ok(first.startsWith(`versions.${key}: `) && first.endsWith(`write ${meant}`), first);
            assert.deepEqual(others, []);
        });
    }

    it("is not an upstream pre-release, which needs checksums", () => {
        assert.match(problemsWith({ kubernetes: "v1.38.0-rc.1" }).join("\n"), /^artifacts\.checksums.*is missing/m);
    });
});

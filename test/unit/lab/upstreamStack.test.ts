import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { bundlePrograms, ensureBundle } from "../../../lab/artifacts/bundle";
import { imageRecipes } from "../../../lab/artifacts/imageCatalogue";
import { Progress } from "../../../lab/progress";
import { upstreamStack } from "../../../lab/upstreamStack";
import { bundleFiles, bundleImages, readBundleSpec } from "../../../maintenance/setup/bundle/bundleContents";
import { temporaryLab } from "./support";

describe("a lab from upstream's downloads", () => {
    const directory = temporaryLab();
    afterEach(() => delete process.env["QUORATE_LAB_BUNDLE"]);

    it("has a stack whose bundle holds the binaries and images of the default profile", () => {
        writeFileSync(directory.path("Pulumi.yaml"), "name: quorate\nruntime: nodejs\n");
        writeFileSync(directory.path("Pulumi.upstream.yaml"), upstreamStack());
        const spec = readBundleSpec(directory.path(), "upstream");
        assert.deepEqual(
            bundleImages(spec)
                .map(({ path, reference }) => `${path} ${reference}`)
                .sort(),
            imageRecipes.map(({ name, reference }) => `images/${name}.tar ${reference}`).sort(),
        );
        const files = bundleFiles(spec, "amd64").flatMap(({ members }) => Object.keys(members));
        const own = Object.entries(bundlePrograms).flatMap(([parent, programs]) =>
            programs.map((program) => `${parent}/${path.basename(program)}`),
        );
        // Only external etcd runs that binary.
        assert.deepEqual(
            own.filter((file) => !files.includes(file)),
            ["bin/etcd"],
        );
    });

    it("uses the bundle that QUORATE_LAB_BUNDLE names, and builds none", async () => {
        const bundle = (process.env["QUORATE_LAB_BUNDLE"] = directory.path("bundle"));
        await assert.rejects(ensureBundle(new Progress()), /QUORATE_LAB_BUNDLE.*quorate bundle create/);
        mkdirSync(bundle);
        writeFileSync(path.join(bundle, "SHA256SUMS"), "sums");
        const sha256sums = createHash("sha256").update("sums").digest("hex");
        assert.deepEqual(await ensureBundle(new Progress()), { directory: bundle, sha256sums });
    });
});

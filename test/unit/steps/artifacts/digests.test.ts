import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { addonImages, images } from "../../../../steps/artifacts/catalogue";
import { digestProblems, pinnedImages } from "../../../../steps/artifacts/digests";
import known from "../../../../steps/artifacts/imageDigests.json";
import releases from "../../../../steps/artifacts/releases.json";
import { configWith } from "../../model/sampleConfig";

const DIGEST = `sha256:${"a".repeat(64)}`;
const unknownVersion = (input: ClusterConfigInput) => (input.versions.kubernetes = "v1.36.99");
const NAMES = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];
const given = Object.fromEntries(NAMES.map((name) => [`registry.k8s.io/${name}:v1.36.99`, DIGEST]));

describe("the table of digests", () => {
    it("has digests only, each once", () => {
        const all = Object.values(known).flatMap((tags) => Object.values(tags));
        for (const digest of all) assert.match(digest, /^sha256:[0-9a-f]{64}$/);
        assert.equal(new Set(all).size, all.length);
    });

    it("has all Kubernetes images in the same versions, whose binaries are known too", () => {
        const [first, ...others] = NAMES.map((name) =>
            Object.keys(known[`registry.k8s.io/${name}` as keyof typeof known]),
        );
        for (const versions of others) assert.deepEqual(versions, first);
        for (const version of first ?? []) assert.ok(version.slice(1) in releases.kubeadm, version);
    });

    it("has the images of the default versions", () => assert.deepEqual(digestProblems(configWith()), []));
});

describe("an image from a registry", () => {
    it("is pinned to its digest", () => {
        const config = configWith();
        for (const { reference, digest } of pinnedImages(config, "control-plane"))
            assert.match(digest ?? "", /^sha256:/, reference);
        assert.equal(
            pinnedImages(config, "worker").find(({ name }) => name === "kube-proxy")?.digest,
            known["registry.k8s.io/kube-proxy"]["v1.36.3"],
        );
    });

    it("of a version without one is refused, with the complete versions and the command that prints it", () => {
        const config = configWith((input) => (input.versions.coredns = "1.14.99"));
        const [version, digest, ...others] = digestProblems(config);
        assert.deepEqual(others, []);
        assert.equal(version?.path, "versions.coredns");
        assert.match(version.message, /needs none \(.*v1\.13\.2, .*\), or use artifacts\.source: bundle/);
        assert.equal(digest?.path, 'artifacts.digests["registry.k8s.io/coredns/coredns:v1.14.99"]');
        assert.match(digest.message, /crane digest registry\.k8s\.io\/coredns\/coredns:v1\.14\.99$/);
        assert.throws(() => pinnedImages(config, "worker"), /coredns:v1\.14\.99"\] is missing/);
    });

    it("is pinned to a configured digest, even to one that the catalogue has for another tag", () => {
        const digest = known["registry.k8s.io/pause"]["3.10"];
        const digests = { "registry.k8s.io/pause:3.10.2": digest };
        const config = configWith((input) => (input.artifacts = { source: "release", digests }));
        assert.deepEqual(digestProblems(config), []);
        assert.equal(pinnedImages(config, "worker").find(({ name }) => name === "pause")?.digest, digest);
    });

    for (const source of ["release", "mirror"] as const) {
        it(`of any version is accepted with a configured digest, ${source}`, () => {
            const mirror = { url: "https://m.example", imageRegistry: "r.example" };
            const config = configWith((input) => {
                unknownVersion(input);
                input.artifacts =
                    source === "release" ? { source, digests: given } : { source, ...mirror, digests: given };
            });
            assert.deepEqual(digestProblems(config), []);
            const proxy = pinnedImages(config, "worker").find(({ name }) => name === "kube-proxy");
            assert.equal(proxy?.digest, DIGEST);
        });
    }

    it("that the cluster does not run cannot be given a digest", () => {
        const config = configWith((input) => (input.artifacts = { source: "release", digests: given }));
        const problems = digestProblems(config);
        assert.equal(problems.length, NAMES.length);
        assert.match(problems[0]?.message ?? "", /is not an image of this cluster; write one of registry\.k8s\.io/);
    });

    it("from a bundle has none, whatever its version", () => {
        const config = configWith((input) => {
            input.versions.coredns = "9.9.9";
            input.artifacts = { source: "bundle", directory: "/b", sha256sums: "a".repeat(64) };
        });
        assert.deepEqual(digestProblems(config), []);
        assert.deepEqual(pinnedImages(config, "control-plane"), [
            ...images(config.versions, "control-plane"),
            ...addonImages(config.versions),
        ]);
    });
});

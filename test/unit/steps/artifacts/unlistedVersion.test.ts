import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import type { ConfigProblem } from "../../../../model/configError";
import { releaseProblems } from "../../../../steps/artifacts/catalogue";
import { digestProblems } from "../../../../steps/artifacts/digests";
import { renderInstall } from "../../../../steps/release/installScript";
import releases from "../../../../steps/artifacts/releases.json";
import { configWith } from "../../model/sampleConfig";

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
const urlOf = (name: string, architecture: string, version = "v1.36.99") =>
    `https://dl.k8s.io/release/${version}/bin/linux/${architecture}/${name}`;

const URLS = ["kubeadm", "kubelet", "kubectl"].flatMap((name) => [urlOf(name, "amd64"), urlOf(name, "arm64")]);
const IMAGES = ["apiserver", "controller-manager", "scheduler", "proxy"].map(
    (name) => `registry.k8s.io/kube-${name}:v1.36.99`,
);
const checksums = Object.fromEntries(URLS.map((url) => [url, sha256(url)]));
const digests = Object.fromEntries(IMAGES.map((image) => [image, `sha256:${sha256(image)}`]));

function configOf(versions: object, artifacts: ClusterConfigInput["artifacts"] = { source: "release" }) {
    return configWith((input) => Object.assign(input, { versions: { ...input.versions, ...versions }, artifacts }));
}

function problemsOf(...settings: Parameters<typeof configOf>): ConfigProblem[] {
    const config = configOf(...settings);
    return [...releaseProblems(config), ...digestProblems(config)];
}

describe("a version that is not in the catalogue", () => {
    const unlisted = { kubernetes: "v1.36.99" };
    const withChecksums = (changed: Record<string, string>) =>
        problemsOf(unlisted, { source: "release", checksums: { ...checksums, ...changed }, digests });

    for (const component of ["kubernetes", "etcd", "containerd", "runc", "cniPlugins", "coredns", "flannel", "pause"]) {
        it(`is refused with only versions of ${component} that a preview accepts`, () => {
            const version = component === "kubernetes" ? "1.99.0" : "99.0.0";
            const [problem] = problemsOf({ [component]: version });
            assert.equal(problem?.path, `versions.${component}`);
            const offered = problem.message.replace(/^.*needs none/, "").match(/v?\d+\.\d+(\.\d+)?/g) ?? [];
            assert.notDeepEqual(offered, []);
            for (const other of offered) assert.deepEqual(problemsOf({ [component]: other }), [], other);
        });
    }

    it("is refused with all missing keys together", () => {
        assert.deepEqual(
            problemsOf(unlisted).map(({ path }) => path),
            [
                "versions.kubernetes",
                ...URLS.map((url) => `artifacts.checksums["${url}"]`),
                ...IMAGES.map((image) => `artifacts.digests["${image}"]`),
            ],
        );
    });

    for (const [site, source] of [
        ["https://", { source: "release" }],
        ["https://m.example/", { source: "mirror", url: "https://m.example", imageRegistry: "r.example" }],
    ] as const) {
        it(`is installed with configured checksums and digests: ${source.source}`, () => {
            const artifacts = { ...source, checksums, digests };
            assert.deepEqual(problemsOf(unlisted, artifacts), []);
            const url = urlOf("kubelet", "$arch").replace("https://", site);
            const line = `download kubelet '${url}' ${sha256(urlOf("kubelet", "amd64"))} ${sha256(urlOf("kubelet", "arm64"))}`;
            assert.ok(renderInstall("worker", configOf(unlisted, artifacts)).body.split("\n").includes(line));
        });
    }

    it("is refused with another file's checksum, because a host would install that file from its cache", () => {
        const kubelet = urlOf("kubelet", "amd64");
        const [previous] = withChecksums({ [kubelet]: releases.kubelet["1.36.3"].amd64 });
        assert.match(
            previous?.message ?? "",
            /is also the checksum of kubelet 1\.36\.3; copy it from .*kubelet\.sha256$/,
        );
        const [twice] = withChecksums({ [kubelet]: sha256(urlOf("kubeadm", "amd64")) });
        assert.match(twice?.message ?? "", /is also the checksum of https:.*amd64\/kubelet;/);
    });

    it("is refused with a malformed checksum, or one for a file that no host downloads", () => {
        assert.throws(() => withChecksums({ [URLS[0]!]: "abc" }), /is not a sha256/);
        assert.throws(() => withChecksums({ kubeadm: sha256("") }), /is not a download URL/);
        const [problem] = withChecksums({ [urlOf("kubeadm", "s390x")]: sha256("") });
        assert.match(problem?.message ?? "", /is not the upstream URL of a download/);
    });

    it("keeps its configured checksums when the catalogue gains it, unless they differ", () => {
        const problemsWithChecksum = (checksum: string) =>
            problemsOf({}, { source: "release", checksums: { [urlOf("kubeadm", "amd64", "v1.36.3")]: checksum } });
        assert.deepEqual(problemsWithChecksum(releases.kubeadm["1.36.3"].amd64), []);
        assert.match(problemsWithChecksum(sha256(""))[0]?.message ?? "", /contradicts quorate's catalogue/);
    });

    it("is refused if it is etcd 3.5, except in a bundle", () => {
        assert.throws(() => configOf({ etcd: "3.5.26" }), /versions\.etcd: v3\.5\.26 is older than 3\.6/);
        const bundle = { source: "bundle", directory: "/b", sha256sums: sha256("") } as const;
        assert.deepEqual(problemsOf({ etcd: "3.5.26" }, bundle), []);
    });
});

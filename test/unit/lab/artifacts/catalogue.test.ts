import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { bundlePrograms } from "../../../../lab/artifacts/bundle";
import { type GoBuild, clusterArtifacts, pulumiArtifact } from "../../../../lab/artifacts/catalogue";
import { moduleDirectory } from "../../../../lab/artifacts/goBuild";
import { imageRecipes } from "../../../../lab/artifacts/imageCatalogue";
import { ciliumArtifact, ciliumImages } from "../../../../lab/cilium/software";
import { statefulArtifacts, statefulImages } from "../../../../lab/stateful/software";
import { conformanceArtifacts } from "../../../lab/conformance/software";
import { veleroArtifacts, veleroImages } from "../../../lab/veleroImages";
import { corefile } from "../../../../steps/network/corefile";
import { configWith } from "../../model/sampleConfig";

const all = [
    ...clusterArtifacts,
    pulumiArtifact,
    ...veleroArtifacts,
    ...statefulArtifacts,
    ciliumArtifact,
    ...conformanceArtifacts,
];
const known = new Set([
    "pause/usr/bin/catatonit",
    ...all.flatMap(({ name, programs }) => programs.map((program) => `${name}/${program}`)),
]);
const moduleFile = (build: GoBuild, name: string) => readFileSync(path.join(moduleDirectory(build), name), "utf8");
/** The lab's wrapper programs, with the Go package that each wraps. */
const WRAPPED: Record<string, string> = { "lab/coredns": "github.com/coredns/coredns/coremain" };

describe("lab artifacts: catalogue", () => {
    it("has every program of the bundle and of the images", () => {
        const wanted = [
            ...Object.values(bundlePrograms).flat(),
            ...[...imageRecipes, ...veleroImages, ...statefulImages, ...ciliumImages].flatMap(({ programs }) =>
                Object.values(programs),
            ),
        ];
        assert.deepEqual(
            wanted.filter((program) => !known.has(program)),
            [],
        );
    });

    for (const { name, version, build, programs } of all) {
        it(`builds ${name} from the version it names, with one package per program`, () => {
            assert.equal(build.packages.length, programs.length);
            if (name === "agnhost") return; // versioned by its image, built from the Kubernetes module
            for (const importPath of build.packages.map((each) => WRAPPED[each] ?? each)) {
                const pin = [...moduleFile(build, "go.mod").matchAll(/^(?:require )?\s*(\S+) v(\S+)$/gm)].find(
                    ([, required]) => importPath === required || importPath.startsWith(`${required}/`),
                );
                assert.equal(pin?.[2], version);
            }
        });
    }

    it("builds Skipper with the same dependencies as the other programs, so that they share Go's build cache", () => {
        const requiredModules = (module: string) => {
            const lines = moduleFile({ module, packages: [] }, "go.mod").matchAll(/^\t(\S+) (v\S+)/gm);
            return new Map([...lines].map(([, name, version]) => [name, version]));
        };
        const lab = requiredModules("lab");
        const different = [...requiredModules("skipper")].filter(
            ([name, version]) => (lab.get(name) ?? version) !== version,
        );
        assert.deepEqual(
            different.map(([name]) => name),
            ["github.com/olekukonko/tablewriter"],
        );
    });

    it("builds CoreDNS with exactly the plugins of the cluster's Corefile", () => {
        const { build } = all.find(({ name }) => name === "coredns")!;
        const sources = [moduleFile(build, "coredns/main.go"), ...Object.values(build.sources)].join("");
        const built = sources.match(/(?<=coredns\/plugin\/)\w+/g).sort();
        const dns = { hosts: [{ ip: "10.0.0.9", hostnames: ["nas.example"] }] };
        const used = corefile(configWith((input) => (input.dns = dns))).match(/(?<=^ {4})\w+/gm)!;
        assert.deepEqual(built, used.map((name) => (name === "prometheus" ? "metrics" : name)).sort());
    });

    it("downloads only over TLS, and only from each project's official site", () => {
        for (const { url, checksumUrl } of all.flatMap(({ release }) => release?.files ?? [])) {
            for (const address of [url, checksumUrl]) assert.match(address, /^https:\/\/(dl\.k8s\.io|github\.com)\//);
        }
    });

    it("has a download for every program of each artifact that can be downloaded", () => {
        for (const { name, programs, release } of all) {
            if (!release) continue;
            const files = release.files
                .flatMap(({ url, members }) => members ?? [url])
                .map((file) => path.basename(file));
            assert.deepEqual([...files].sort(), [...programs].sort(), name);
        }
    });

    it("names and tags images so that none hides another", () => {
        for (const key of ["name", "reference"] as const) {
            assert.equal(new Set(imageRecipes.map((recipe) => recipe[key])).size, imageRecipes.length);
        }
    });
});

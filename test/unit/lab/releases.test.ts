import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { clusterArtifacts, releaseArtifacts } from "../../../lab/artifacts/catalogue";
import { moduleDirectory } from "../../../lab/artifacts/goBuild";
import { imageRecipes, releaseImages } from "../../../lab/artifacts/imageCatalogue";
import { type ReleaseName, labReleases } from "../../../lab/artifacts/labReleases";
import { withSnapshotOption } from "../../../lab/cluster/quorate";
import { labClusterConfig, releaseConfig } from "../../../lab/cluster/stackConfig";
import type { LabError } from "../../../lab/errors";
import { profiles } from "../../../lab/profiles";
import { chooseRelease, labReleaseName, recordRelease } from "../../../lab/releaseChoice";

const moduleFile = (module: string | undefined, name: string) =>
    readFileSync(path.join(moduleDirectory({ module: module ?? "lab", packages: [] }), name), "utf8");
const SUM = "a".repeat(64);

describe("the lab's releases", () => {
    it("share every artifact whose version does not differ", () => {
        const older = releaseArtifacts("older");
        assert.deepEqual(
            older.filter(({ build }) => build.module === "older").map(({ name, version }) => `${name} ${version}`),
            ["etcd 3.6.8", "etcdctl 3.6.8", "etcdutl 3.6.8", "containerd 2.2.3", "kubernetes 1.35.4", "coredns 1.13.1"],
        );
        assert.deepEqual(
            older.filter(({ build }) => build.module !== "older"),
            clusterArtifacts.filter(({ name }) =>
                ["cni-plugins", "agnhost", "flannel", "metrics-server", "kube-network-policies", "skipper"].includes(
                    name,
                ),
            ),
        );
    });

    for (const release of Object.keys(labReleases).filter((name) => name !== "current") as ReleaseName[]) {
        const own = releaseArtifacts(release).filter(
            ({ build }) => build?.module && build.module === labReleases[release].module,
        );
        for (const { name, version, build, release: downloads } of own) {
            it(`build and download ${name} of ${release} in the version that they name`, () => {
                const pins = [...moduleFile(build.module, "go.mod").matchAll(/^\t(\S+) v(\S+)$/gm)];
                for (const importPath of name === "coredns" ? ["github.com/coredns/coredns"] : build.packages) {
                    assert.equal(pins.find(([, module]) => `${importPath}/`.startsWith(`${module}/`))?.[2], version);
                }
                for (const { url } of downloads?.files ?? []) assert.ok(url.includes(`/v${version}/`), url);
                for (const [variable, value] of Object.entries(build.variables ?? {})) {
                    if (variable.endsWith("Version")) assert.equal(value.replace(/^v/, ""), version);
                }
            });
        }
    }

    it("build CoreDNS with the same plugins", () => {
        assert.equal(moduleFile("older", "coredns/main.go"), moduleFile("lab", "coredns/main.go"));
    });

    it("tag images with their versions", () => {
        const current = imageRecipes.map(({ reference }) => reference);
        const own = releaseImages("older").filter(({ reference }) => !current.includes(reference));
        assert.deepEqual(
            own.map(({ reference }) => path.basename(reference)),
            [
                ...["apiserver", "controller-manager", "scheduler", "proxy"].map((name) => `kube-${name}:v1.35.4`),
                ...["etcd:3.6.8-0", "pause:3.10.1", "coredns:v1.13.1"],
            ],
        );
    });

    it("differ only in the versions and artifacts of the cluster's configuration", () => {
        const older = labClusterConfig([], SUM, false, profiles.compact, "older");
        assert.equal(older.versions.kubernetes, "v1.35.4");
        assert.equal(older.artifacts.source === "bundle" && older.artifacts.directory, "/opt/quorate/bundle-older");
        assert.deepEqual(
            { ...older, ...releaseConfig("current", SUM) },
            labClusterConfig([], SUM, false, profiles.compact),
        );
    });
});

describe("the lab's upgrade", () => {
    const outputs = (snapshotPolicy: object | null) => JSON.stringify({ inventory: { snapshotPolicy } });

    it("passes --no-snapshot once, and only without a snapshot policy", () => {
        assert.deepEqual(withSnapshotOption(["--reboot"], outputs(null)), ["--no-snapshot", "--reboot"]);
        assert.deepEqual(withSnapshotOption(["--no-snapshot"], outputs(null)), ["--no-snapshot"]);
        assert.deepEqual(withSnapshotOption(["--reboot"], outputs({})), ["--reboot"]);
    });
});

describe("the release of a lab", () => {
    const before = process.env["QUORATE_LAB_STATE"];
    let state: string;

    beforeEach(() => {
        state = path.join(mkdtempSync(path.join(os.tmpdir(), "quorate-release-")), "state");
        process.env["QUORATE_LAB_STATE"] = state;
    });
    afterEach(() => {
        rmSync(path.dirname(state), { recursive: true, force: true });
        if (before === undefined) delete process.env["QUORATE_LAB_STATE"];
        else process.env["QUORATE_LAB_STATE"] = before;
    });

    it("is the current one until another one is chosen, which it keeps", async () => {
        assert.equal(await labReleaseName(), "current");
        await chooseRelease("older");
        await chooseRelease(undefined);
        assert.equal(await labReleaseName(), "older");
    });

    it("lists all releases for an unknown name, and creates nothing", async () => {
        await assert.rejects(
            chooseRelease("ancient"),
            (error: LabError) => error.exitStatus === 2 && /ancient.*\n.*current: .*\n.*older: /.test(error.message),
        );
        assert.equal(existsSync(state), false);
    });

    it("changes under existing hosts only through an upgrade", async () => {
        await chooseRelease("older");
        mkdirSync(path.join(state, "hosts"));
        await chooseRelease("older");
        await assert.rejects(chooseRelease("current"), /has the release older; npm run lab -- upgrade/);
        await recordRelease("current");
        await assert.rejects(chooseRelease("older"), /has the release current; npm run lab -- down/);
    });
});

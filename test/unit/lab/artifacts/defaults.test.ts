import assert from "node:assert/strict";
import { artifactVersions } from "../../../../lab/artifacts/versions";
import { Version } from "../../../../model/version";
import { veleroImages } from "../../../lab/veleroImages";
import { parseBackups } from "../../components/workload/parsed";
import { backupsArgs } from "../../components/workload/sampleArgs";
import { configWith } from "../../model/sampleConfig";

describe("the default versions", () => {
    const { versions } = configWith();

    // runc comes from the distribution in the lab.
    for (const name of ["etcd", "containerd", "cniPlugins", "coredns", "flannel", "pause"] as const) {
        it(`match the version that the lab tests: ${name}`, () => {
            const value: Version | string = versions[name];
            assert.equal(value instanceof Version ? value.bare : value, artifactVersions[name]);
        });
    }

    it("match the version that the lab tests: Velero", () => {
        const { image, pluginImage } = parseBackups("velero", backupsArgs());
        assert.deepEqual(
            veleroImages.map(({ reference }) => reference),
            [image, pluginImage],
        );
    });
});

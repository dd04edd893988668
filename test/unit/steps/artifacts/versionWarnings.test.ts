import assert from "node:assert/strict";
import { releaseProblems } from "../../../../steps/artifacts/catalogue";
import { versionWarnings } from "../../../../steps/artifacts/versionWarnings";
import { configWith } from "../../model/sampleConfig";

const configOf = (versions) =>
    configWith((input) => {
        Object.assign(input.versions, { containerd: "2.3.9", runc: "1.5.2" }, versions);
        input.artifacts = { source: "release" };
    });
const textOf = (problems) => problems.map(({ path, message }) => `${path}: ${message}`).join("\n");
const warningsOf = (versions) => textOf(versionWarnings(configOf(versions), "prod"));

describe("warnings about versions", () => {
    it("last until containerd has every known fix, and name the command that pins it", () => {
        for (const containerd of [undefined, "2.3.5", "2.3.8"])
            assert.match(
                warningsOf({ containerd }),
                /lacks security fixes.*2\.3\.9.*`quorate versions --stack prod --pin containerd`/,
            );
    });

    it("name a runc that crashes on current kernels", () => {
        assert.match(warningsOf({ runc: "1.4.3" }), /^versions\.runc: .*6\.17.*1\.4\.4/);
        assert.match(warningsOf({ runc: "1.5.1" }), /^versions\.runc: .*6\.17.*1\.5\.2/);
        assert.match(warningsOf({ runc: "1.3.6" }), /--pin runc=1\.4`/);
    });

    it("name a minor version that is newer than any in the catalogue", () => {
        for (const versions of [{ kubernetes: "v1.99.0" }, { etcd: "4.0.0" }, { containerd: "2.99.1" }])
            assert.match(warningsOf(versions), /does not know \d+\.\d+, .* dated \d{4}-\d\d-\d\d/);
    });

    it("are absent for fixed versions, and for a new patch release", () => {
        assert.equal(warningsOf({ kubernetes: "v1.37.99", containerd: "2.3.10", runc: "1.4.4" }), "");
    });
});

describe("a version that the catalogue lacks", () => {
    it("is refused with the command that pins it, and the catalogue's date", () => {
        assert.match(
            textOf(releaseProblems(configOf({ kubernetes: "v1.36.99" }))),
            /catalogue \(\d{4}-\d\d-\d\d\).*`quorate versions --stack STACK --pin kubernetes=v1\.36\.99`/,
        );
    });
});

import assert from "node:assert/strict";
import { completeVersions } from "../../../../steps/artifacts/catalogue";
import { SECURITY_FIXES, securityWarnings } from "../../../../steps/artifacts/securityFixes";
import { configWith } from "../../model/sampleConfig";

const warningsOf = (containerd?: string) =>
    securityWarnings(configWith((input) => Object.assign(input.versions, { containerd })));

describe("security fixes", () => {
    it("are recommended for the default containerd", () => {
        const [warning, ...others] = warningsOf();
        assert.deepEqual([warning?.path, others], ["versions.containerd", []]);
        assert.match(warning?.message ?? "", /^2\.3\.4 lacks security fixes.*write 2\.3\.5 or newer/);
    });

    it("are not recommended for a fixed version, or across minor versions", () => {
        for (const version of ["2.3.5", "2.3.10", "2.4.0", "2.2.8"]) assert.deepEqual(warningsOf(version), [], version);
    });

    it("need no checksum in the configuration", () => {
        for (const { component, fixedIn } of SECURITY_FIXES)
            assert.ok(completeVersions(component).includes(`v${fixedIn}`), `${component} ${fixedIn}`);
    });
});

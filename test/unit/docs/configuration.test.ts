import assert from "node:assert/strict";
import { parse } from "yaml";
import { releaseProblems } from "../../../steps/artifacts/catalogue";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { refuseUnsafeChanges } from "../../../components/cluster/settings/recorded";
import { configWith } from "../model/sampleConfig";
import { fenced } from "./manualText";

describe("the guide to bringing your own hosts", () => {
    it("shows the real error for an invalid configuration", () => {
        const page = "docs/reference/hosts.md";
        assert.throws(
            () => parseClusterConfig(parse(fenced(page, "wrong"))),
            (error) => error instanceof ConfigError && error.message === fenced(page, "answer").trimEnd(),
        );
    });

    it("shows the refusal of a version that is not in the catalogue", () => {
        const problems = releaseProblems(configWith((input) => (input.versions.runc = "1.4.99")));
        // The offered versions change with every release.
        const stable = (text: string) => text.replace(/\(v?\d.*?\)/g, "").trimEnd();
        assert.equal(
            stable(new ConfigError("quorate:cluster", problems).message),
            stable(fenced("docs/reference/artifacts.md", "unlisted")),
        );
    });
});

describe("the guide to changes", () => {
    it("shows the message for a refused change", () => {
        const changed = configWith((input) => (input.network.domain = "other.local"));
        assert.throws(() => refuseUnsafeChanges(changed, clusterInventory(configWith(), "sha256:00")), {
            message: fenced("docs/guide/changing.md", "refused").trimEnd(),
        });
    });
});

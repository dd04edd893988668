import assert from "node:assert/strict";
import { labClusterConfig } from "../../../../lab/cluster/stackConfig";
import { hostInventory } from "../../../../lab/hosts";
import { quoratePackages } from "../../../../lab/image/packageRepository";
import { profiles } from "../../../../lab/profiles";
import { parseClusterConfig } from "../../../../model/clusterConfig";
import { packageSettings } from "../../../../steps/host/hostPackages";
import { temporaryLab } from "../support";

describe("lab image: package repository @slow", () => {
    temporaryLab();

    for (const [name, profile] of Object.entries(profiles)) {
        if ("variant" in profile) continue;
        it(`has every package that quorate installs in the profile ${name}`, async () => {
            const config = parseClusterConfig(labClusterConfig(await hostInventory(), "0".repeat(64), false, profile));
            const needed = config.hosts.flatMap((host) => packageSettings(config, host)["packages"]);
            assert.deepEqual(
                needed.filter((one) => !quoratePackages.includes(one)),
                [],
            );
        });
    }
});

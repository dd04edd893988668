import assert from "node:assert/strict";
import { carryOut, takeBack } from "../../../maintenance/engine/execution";
import { clusterObjects } from "../maintenance/engine/simulation/simReleases";
import { assertConsistent, hostsWith } from "../maintenance/engine/simulation/simUpgrade";
import type { World } from "../maintenance/engine/simulation/world";
import { releasedJson, releasedNames } from "./released";
import { afterEachKill, linesOf, storedRuns, vocabulary, worldAt } from "./releasedRuns";

function assertUpgraded(world: World, { settings }): void {
    const { staged, hosts, recorded, images } = world.releases!;
    assertConsistent(world);
    for (const [name, { from, reboot }] of Object.entries(settings.upgrade.hosts)) {
        if (from) assert.equal(hosts[name]!.files, staged, `files of ${name}`);
        assert.equal(world.hosts.get(name)!.boots, reboot === "always" ? 1 : 0, `boots of ${name}`);
    }
    assert.deepEqual({ recorded, images }, clusterObjects(world, staged));
}

describe("an upgrade that the released version began", function () {
    this.timeout(0);
    const { finish } = storedRuns();

    for (const name of releasedNames("journals").filter((each) => each.startsWith("upgrade-"))) {
        const lines = linesOf(name);
        const begin = JSON.parse(lines[0]!);
        const lastOfEachSequence = new Map(begin.plan.steps.map(({ sequence, hosts }) => [sequence, hosts[0]]));
        const isWanted = ({ host }) => [undefined, "@cluster", ...lastOfEachSequence.values()].includes(host);

        it(`uses no phase, state or note that has been renamed since: ${name}`, async () => {
            const world = worldAt(releasedJson(`journals/${name}/cluster.json.br`), 0);
            const today = vocabulary(await finish(world, lines.slice(0, 1), carryOut));
            assert.deepEqual(
                vocabulary(lines).filter((word) => !today.includes(word)),
                [],
            );
        });

        it(`is resumed after a kill in any phase: ${name} @simulation`, async () => {
            const resume = async (world, prefix) => {
                await finish(world, prefix, carryOut);
                assertUpgraded(world, begin);
            };
            await afterEachKill(name, resume, isWanted);
        });

        it(`is aborted after a kill in any phase, and upgrades no further host: ${name} @simulation`, async () => {
            const abort = async (world, prefix) => {
                const before = hostsWith(world, world.releases.staged);
                await finish(world, prefix, takeBack);
                assertConsistent(world);
                for (const host of hostsWith(world, world.releases.staged)) assert.ok(before.includes(host), host);
            };
            await afterEachKill(name, abort, isWanted);
        });
    }
});

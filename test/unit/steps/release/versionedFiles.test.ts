import assert from "node:assert/strict";
import type { ClusterConfig } from "../../../../model/clusterConfig";
import { renderRuntime } from "../../../../steps/containerRuntime/runtimeScript";
import { renderBootstrap } from "../../../../steps/controlPlane/controlPlaneScripts";
import { renderHostScript } from "../../../../steps/hostScript";
import { renderAddons } from "../../../../steps/network/addonsScript";
import { rollBackScript } from "../../../../steps/release/releaseScripts";
import { withExternalEtcd } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { steps } from "../renderedScripts";
import { ACTIVE, configOf, NEW, OLD, releaseFile, type Versions, withoutSync } from "./releaseHost";

function versionedFiles(config: ClusterConfig) {
    const cp1 = config.hosts.find(({ name }) => name === "cp1")!;
    return [renderRuntime("control-plane", config), renderBootstrap(config, cp1), renderAddons(config)]
        .flatMap(({ files = [] }) => files)
        .filter(({ isVersioned }) => isVersioned);
}

const external = (versions: Versions) => configOf(versions, withExternalEtcd);

describe("a file that names a version", () => {
    const host = bashHost();
    beforeEach(() => withoutSync(host()));

    for (const [topology, config] of Object.entries({ stacked: configOf, external }))
        it(`is written as rendered for the active release, with ${topology} etcd`, () => {
            const files = versionedFiles(config(OLD));
            // As quorate 0.1.0 wrote them.
            host().changes({ files: files.map(({ path, mode, content }) => ({ path, mode, content })) });
            assert.deepEqual(host().changes({ files }), [], "without a release file");
            host().write(ACTIVE, releaseFile(OLD));
            assert.deepEqual(host().changes({ files: versionedFiles(config(NEW)) }), []);
            host().write(ACTIVE, releaseFile(NEW));
            assert.equal(host().changes({ files }).length, files.length);
            for (const { path, content } of versionedFiles(config(NEW))) assert.equal(host().read(path), content);
        });

    it("is switched with the release, whichever step writes it", () => {
        const paths = (files: ReturnType<typeof versionedFiles>) => [...new Set(files.map(({ path }) => path))].sort();
        const all = paths(steps().flatMap(({ files = [] }) => files.filter(({ isVersioned }) => isVersioned)));
        assert.deepEqual(paths(versionedFiles(external(NEW))), all, "the tests above cover each");
        const [, listed] = /^ *for file in (.*config\.toml.*); do$/m.exec(rollBackScript("1", [])) ?? [];
        assert.deepEqual(host().run(`printf '%s\\n' ${listed}`).stdout.trimEnd().split("\n").sort(), all);
    });

    it("is kept when the release file is damaged", () => {
        const files = versionedFiles(configOf(OLD)).slice(0, 1);
        host().changes({ files });
        host().write(ACTIVE, "pause=3|10\n");
        assert.notEqual(host().step({ files }).code, 0);
        assert.equal(host().read(files[0]!.path), files[0]!.content);
    });

    it("is written again when a revert of the staged keys activates the images that were staged with them", () => {
        const [staged, reverted] = [configOf({ ...NEW, runc: "1.5.0" }), configOf(NEW)];
        for (const render of [renderAddons, (config: ClusterConfig) => renderRuntime("worker", config)])
            assert.ok(renderHostScript(render(staged)) !== renderHostScript(render(reverted)), render(staged).step);
    });
});

import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { keyHashes } from "../../../maintenance/adapters/host/keyHashes";
import { openRotationControl } from "../../../maintenance/adapters/host/rotationControl";
import { executePlan, rollBackRun } from "../../../maintenance/engine/execution";
import { remoteTo } from "../../contract/maintenance/remoteTo";
import { DetachedHost } from "../../fakes/detachedHost";
import { sampleInventory } from "../../fakes/sampleCluster";
import { keysOf } from "../maintenance/engine/simulation/simRotation";
import type { World } from "../maintenance/engine/simulation/world";
import { bashHost } from "../steps/bashHost";
import { lostFields, releasedJson } from "./released";
import { loadHostFiles } from "./releasedHost";
import { afterEachKill, assertNothingRenamed, linesOf, storedRuns, worldAt } from "./releasedRuns";

const ROTATION = "/var/lib/quorate/rotation";
const PKI = "/etc/kubernetes/pki";
const ID = "20261121-120000-9f3a";

describe("a key rotation that version 0.5.0 started", () => {
    describe("on a host @slow", () => {
        const host = bashHost();

        /** Checks what the host reports, and takes it through the remaining stages. */
        async function finishRotation(name: string, role: string, applied: string) {
            loadHostFiles(host(), `0.5.0-rotation-${role}`);
            const control = openRotationControl(new DetachedHost(remoteTo(name, host())), sampleInventory(), {});
            const [newCaHash] = keyHashes(host().read(`${ROTATION}/retire/pki/ca.crt`));
            const { progress, problems } = await control.inspect(name, "all");
            assert.deepEqual(
                [progress, problems],
                [{ id: ID, scope: "all", generation: 1, newCaHash, applied, done: "trust" }, []],
            );
            for (const stage of ["switch", "retire"] as const) await control.apply(name, ID, stage);
            await control.forget(name, ID);
            assert.deepEqual([keyHashes(host().read(`${PKI}/ca.crt`)), host().exists(ROTATION)], [[newCaHash], false]);
            return control;
        }

        it("is finished on a worker", () => finishRotation("w1", "worker", "trust"));

        it("is finished on a control plane, and the next one continues its generation and its chain", async () => {
            const control = await finishRotation("cp1", "control-plane", "switch");
            assert.deepEqual(
                host()
                    .read("/etc/kubernetes/quorate/encryption.yaml")
                    .match(/name: \S+/g),
                [`name: quorate-${ID}`],
            );
            assert.match(host().read("/etc/kubernetes/manifests/kube-controller-manager.yaml"), /pki\/ca\.crt$/m);
            assert.ok(!host().exists(`${PKI}/signer.pem`));
            const cross = host().read(`${PKI}/cross.pem`);
            assert.equal(new X509Certificate(cross).issuer, "CN=kubernetes");

            await control.create("cp1", "next", "all");
            assert.equal((await control.progress("cp1"))?.generation, 2);
            assert.ok(host().read(`${ROTATION}/switch/pki/cross.pem`).endsWith(cross));
        });

        it("is finished on a control plane, if only the encryption key is rotated", async () => {
            loadHostFiles(host(), "0.5.0-rotation-encryption");
            const keys = () =>
                host()
                    .read("/etc/kubernetes/quorate/encryption.yaml")
                    .match(/name: \S+\s+secret: \S+/g)!;
            const [newKey] = keys();
            const control = openRotationControl(new DetachedHost(remoteTo("cp1", host())), sampleInventory(), {});
            const { progress, problems } = await control.inspect("cp1", "encryption");
            const stored = { id: ID, scope: "encryption", applied: "switch", done: "trust" };
            assert.deepEqual([lostFields(stored, progress), problems], [[], []]);
            for (const stage of ["switch", "retire"] as const) await control.apply("cp1", ID, stage);
            await control.forget("cp1", ID);
            assert.ok(newKey.includes(`quorate-${ID}`));
            assert.deepEqual([keys(), host().exists(ROTATION), host().exists(PKI)], [[newKey], false, false]);
        });
    });

    describe("as a journal", function () {
        this.timeout(0);
        const { finish } = storedRuns();
        /** One control plane and one worker stand for the others. */
        const isWanted = ({ host }) => !["cp2", "cp3", "w2"].includes(host);
        const stages = (world: World) =>
            [...keysOf(world).hosts].map(([name, { files, progress }]) => [name, files, progress?.done]);

        for (const stage of ["trust", "switch", "retire", "clean"].flatMap((each) => [each, `encryption-${each}`])) {
            const name = `rotate-${stage}-0.5.0`;
            const lines = linesOf(name);
            const cluster = releasedJson(`journals/${name}/cluster.json.br`);

            it(`uses no phase, state or note that has been renamed since: ${stage}`, async () => {
                assertNothingRenamed(lines, await finish(worldAt(cluster, 0), lines.slice(0, 1), executePlan));
            });

            it(`is resumed after a kill in any phase, with the same result: ${stage} @simulation`, async () => {
                const expected = stages(worldAt(cluster, lines.length - 1));
                const resume = async (world, prefix) => {
                    await finish(world, prefix, executePlan);
                    assert.deepEqual([stages(world), keysOf(world).created], [expected, 1]);
                };
                await afterEachKill(name, resume, isWanted);
            });

            it(`is aborted after a kill in any phase, and every host trusts every other: ${stage} @simulation`, () =>
                afterEachKill(
                    name,
                    async (world, prefix) => void (await finish(world, prefix, rollBackRun)),
                    isWanted,
                ));
        }
    });
});

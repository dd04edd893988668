import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { openSnapshots } from "../../../../../maintenance/adapters/host/snapshotProgram";
import { systemClock } from "../../../../../maintenance/base/clock";
import { verifySnapshot } from "../../../../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import { ConfigError } from "../../../../../model/configError";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { RELEASED } from "../../../compatibility/released";

const NAME = "lab-5da6467a-20261226T154529Z-cp1";

describe("quorate snapshot verify --file", () => {
    let directory: string, manifest: string, bundle: string, remote: FakeRemote;
    beforeEach(() => {
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate usb-"));
        cpSync(path.join(RELEASED, "snapshot"), directory, { recursive: true });
        manifest = path.join(directory, `${NAME}.json`);
        bundle = path.join(directory, `${NAME}.tar.zst.age`);
        remote = new FakeRemote({ "snapshot progress": {} }, ["cp1"]);
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    async function verify(file: string, name?: string) {
        const [inventory, timeout] = [sampleInventory(), Duration.seconds(1)];
        const snapshots = openSnapshots(remote, { inventory, clock: systemClock, timeout });
        const { io, printed } = fakeIo();
        const options = { cwd: "/", json: true, timeout, deep: false, file };
        const code = await verifySnapshot({ inventory, snapshots }, name, options, io);
        return [code, JSON.parse(printed().out).name];
    }
    const edit = (from: string, to: string) =>
        writeFileSync(manifest, readFileSync(manifest, "utf8").replace(from, to));

    it("takes either file, also after an editor has saved the manifest", async () => {
        assert.deepEqual(await verify(bundle), [0, NAME]);
        const pretty = JSON.stringify(JSON.parse(readFileSync(manifest, "utf8")), null, 2);
        writeFileSync(manifest, `\uFEFF${pretty.replaceAll("\n", "\r\n")}`);
        assert.deepEqual(await verify(manifest), [0, NAME]);
    });

    for (const [what, damage, expected] of [
        ["a missing manifest", () => rmSync(manifest), /the manifest .*\.json is missing; copy both files/],
        ["a missing file", () => rmSync(bundle), /\.age does not exist/],
        ["a truncated file", () => truncateSync(bundle, 1000), /is truncated: it has 1000 bytes, expected 197795/],
        ["a wrong checksum", () => writeFileSync(bundle, Buffer.alloc(197795)), /is damaged: its sha256 is \w{64}/],
        ["a truncated manifest", () => truncateSync(manifest, 100), /\.json is damaged/],
        ["a path as the name", () => edit(NAME, "../a"), /\.json is damaged/],
        ["a newer format", () => edit('"format":1', '"format":2'), /format is 2; this quorate reads 1/],
    ] as const)
        it(`refuses ${what} before it contacts a host`, async () => {
            damage();
            await assert.rejects(
                verify(bundle),
                (error) => error instanceof ConfigError && expected.test(error.message),
            );
            assert.deepEqual(remote.requests, []);
        });

    it("refuses a directory, and a name next to the file", async () => {
        await assert.rejects(verify(directory), /must be the path of NAME\.tar\.zst\.age or NAME\.json/);
        await assert.rejects(verify(bundle, NAME), /cannot be combined with a snapshot name/);
    });
});

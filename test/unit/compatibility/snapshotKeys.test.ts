import assert from "node:assert/strict";
import { verifySnapshot } from "../../../maintenance/cli/commands/snapshot/runSnapshotVerify";
import { run } from "../../../maintenance/cli/main";
import { fakeIo } from "../../fakes/fakeIo";
import { bashHost } from "../steps/bashHost";
import { releasedText } from "./released";
import { loadHostFiles } from "./releasedHost";

describe("the snapshot key that `quorate init` of version 0.5.0 saved", () => {
    const machine = bashHost();
    const stored = releasedText("hosts/0.5.0-operator-keys.json.br");
    const [, recipient, identity] = /public key: (\w+)\\n([\w-]+)/.exec(stored)!;
    const { HOME } = process.env;
    beforeEach(() => (process.env.HOME = machine().at("/home/ann")));
    afterEach(() => (HOME === undefined ? delete process.env.HOME : (process.env.HOME = HOME)));

    it("is found by restore", async () => {
        async function restore() {
            const { io, printed } = fakeIo({ environment: {} });
            await run(["restore", "a-snapshot", "--outputs", machine().at("/none.json")], io);
            return printed().err;
        }
        assert.match(await restore(), /--key: is missing/);
        loadHostFiles(machine(), "0.5.0-operator-keys");
        const err = await restore();
        assert.match(err, /none\.json/);
        assert.doesNotMatch(err, /--key|warning/);
    });

    it("is used by snapshot verify", async () => {
        loadHostFiles(machine(), "0.5.0-operator-keys");
        const used = [];
        const snapshot = { name: "s", takenAt: "", sha256: "1", recipients: [recipient] };
        const snapshots = {
            contents: async () => [{ place: { name: "cp1" }, snapshots: [snapshot] }],
            checksum: async () => "1",
            open: async (_place, _snapshot, { identities }) => (used.push(identities), { objects: {} }),
        };
        const { io } = fakeIo({ environment: {} });
        assert.deepEqual([await verifySnapshot({ inventory: {}, snapshots }, "s", {}, io), used], [0, [identity]]);
    });
});

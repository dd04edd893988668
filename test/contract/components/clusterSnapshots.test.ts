import assert from "node:assert/strict";
import { readInput } from "../../../steps/remoteCommand";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { record, defaultCluster } from "./support/recordedCluster";
import { isSecret, plain, publicText, type RecordedProgram } from "./support/recordedProgram";

const SECRET_KEY = "wJalrXUtnFEMI/K7MDENG";
const WEBHOOK = "https://hooks.example.org/T0/B0";
const names = (program: RecordedProgram) =>
    [...program.resources.keys()].filter((name) => name.includes("snapshot")).sort();

describe("the snapshots of a cluster", () => {
    it("add no resource to a cluster without a snapshot policy", async () => {
        const { program } = await defaultCluster();
        assert.deepEqual(names(program), []);
    });

    it("are one step on each control plane, and another for the stores' credentials", async () => {
        const { program } = await record(
            (input) => {
                const store = { kind: "s3", name: "offsite", endpoint: "https://s3.example.org" } as const;
                input.snapshots = {
                    recipients: [RECIPIENTS[0]],
                    stores: [{ ...store, bucket: "etcd", accessKeyId: "AK1" }],
                };
            },
            { snapshotSecrets: { stores: { offsite: SECRET_KEY }, webhook: WEBHOOK } },
        );
        const hosts = ["cp1", "cp2", "cp3"];
        assert.deepEqual(
            names(program),
            hosts.flatMap((host) => [`${host}-snapshot-credentials`, `${host}-snapshots`]),
        );
        const { inputs } = program.get("cp1-snapshot-credentials");
        assert.ok(isSecret(inputs["stdin"]));
        assert.match(
            readInput(plain(inputs["stdin"]))?.stdin ?? "",
            /^url = .*\n\[offsite\]\n[^]*secret_access_key = wJalr/,
        );
        for (const host of hosts) {
            assert.ok(
                program.inTurn("sample-verify", `${host}-snapshot-credentials`),
                "only hosts of the cluster get them",
            );
        }
        assert.ok(program.inTurn("sample-inventory", "cp1-snapshots"), "the first snapshot has the inventory");
        assert.ok(program.inTurn("cp1-snapshots", "cp3-snapshots"), "one host takes the first snapshot");
        for (const { name, inputs: given } of program.resources.values()) {
            for (const secret of [SECRET_KEY, WEBHOOK]) assert.ok(!publicText(given).includes(secret), name);
        }
    });

    it("need no credentials if snapshots stay on the control planes' local disks", async () => {
        const { program } = await record((input) => (input.snapshots = { recipients: [RECIPIENTS[0]] }));
        assert.deepEqual(names(program), ["cp1-snapshots", "cp2-snapshots", "cp3-snapshots"]);
    });
});

import assert from "node:assert/strict";
import { readInput } from "../../../steps/remoteCommand";
import { withExternalEtcd } from "../../unit/model/sampleConfig";
import {
    IDENTITY,
    REMOTE,
    SECRETS,
    TOKEN,
    commands,
    record,
    joinedCluster,
    defaultCluster,
} from "./support/recordedCluster";
import { type RecordedProgram, isSecret, plain, publicText } from "./support/recordedProgram";

describe("secrets of a cluster", () => {
    let program: RecordedProgram;
    before(async () => {
        ({ program } = await defaultCluster());
    });

    it("appear nowhere in clear text", () => {
        for (const { name, inputs } of program.resources.values()) {
            for (const secret of SECRETS) assert.ok(!publicText(inputs).includes(secret), `${name} shows ${secret}`);
        }
    });

    it("are limited to the SSH connections and the standard input of steps", () => {
        for (const { name, inputs } of program.ofType(REMOTE)) assert.ok(isSecret(inputs["connection"]), name);
        for (const { name, inputs } of commands(program)) {
            if (inputs["stdin"] === undefined) continue;
            const { stdin = "" } = readInput(plain<string>(inputs["stdin"])) ?? { stdin: "all of it" };
            assert.equal(isSecret(inputs["stdin"]), stdin !== "", name);
        }
    });

    it("include the outputs of the steps that print them, which are not logged", () => {
        const secretive = program
            .ofType(REMOTE)
            .filter(({ options }) => options.additionalSecretOutputs?.includes("stdout"))
            .map(({ name }) => name);
        assert.deepEqual(secretive.sort(), [
            "sample-control-plane-initialise",
            "sample-control-plane-pki",
            "sample-join-token",
        ]);
        for (const { name, inputs } of program.ofType(REMOTE)) {
            assert.equal(inputs["logging"], secretive.includes(name) ? "none" : "stderr", name);
        }
    });

    it("reach control planes in full, and workers without private keys", () => {
        const stdin = (name: string) => readInput(plain(program.get(name).inputs["stdin"]))?.stdin ?? "";
        assert.ok(stdin("cp2-identity").includes(IDENTITY));
        assert.equal(stdin("w1-joined"), `token ${TOKEN}\nauthority Y2E=\n`);
    });

    it("are delivered by dedicated steps, so that all other steps stay readable in previews", () => {
        const given = program.ofType(REMOTE).filter(({ inputs }) => isSecret(inputs["stdin"]));
        assert.deepEqual(
            given.map(({ name }) => name).sort(),
            ["cp1-identity", "cp2-identity", "cp3-identity", "w1-joined", "w2-joined", "w3-joined"].sort(),
        );
    });

    it("include the components' files, which may hold credentials", async () => {
        const files = { "webhook.conf": "token: hunter2" };
        const { program: withFiles } = await record((input) => {
            withExternalEtcd(input);
            input.apiServer = { files };
            input.etcd = { ...input.etcd, files };
        });
        for (const { name, inputs } of withFiles.resources.values())
            assert.ok(!publicText(inputs).includes("hunter2"), `${name} shows the file`);
        for (const name of ["cp1-found", "e1-found"])
            assert.match(plain<string>(withFiles.get(name).inputs["stdin"]), /^token: hunter2$/m);
    });

    it("rerun no step on a joined host when they change", async () => {
        const { program: settled } = await joinedCluster();
        for (const { name, inputs, options } of settled.ofType(REMOTE)) {
            if (isSecret(inputs["stdin"])) assert.deepEqual(options.ignoreChanges, ["stdin"], name);
        }
    });
});

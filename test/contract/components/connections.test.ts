import assert from "node:assert/strict";
import type * as pulumi from "@pulumi/pulumi";
import { answer, hostCommand } from "../../../components/command/hostCommand";
import { hostsWithRole } from "../../../model/clusterConfig";
import { readInput, remoteCommand } from "../../../steps/remoteCommand";
import { configWith } from "../../unit/model/sampleConfig";
import {
    REMOTE,
    clusterBehindBastion,
    connections,
    withSudoUser,
    record,
    defaultCluster,
} from "./support/recordedCluster";
import { RecordedProgram, plain, settled } from "./support/recordedProgram";

describe("connections to hosts", () => {
    it("pin every host's key (TRAPS 60)", async () => {
        const { program } = await defaultCluster();
        assert.ok(connections(program).length > 0);
        for (const { host, hostKey } of connections(program)) assert.match(hostKey ?? "", /^ssh-ed25519 AAAA/, host);
    });

    it("pin the bastion's key too", async () => {
        const { program } = await clusterBehindBastion();
        for (const { proxy } of connections(program)) {
            assert.equal(proxy?.host, "bastion.example");
            assert.match(proxy.hostKey ?? "", /^ssh-ed25519 AAAA/);
        }
    });

    it("have no field that is unknown to the plugin, whose error would print all fields", async () => {
        const { program } = await clusterBehindBastion();
        const known = ["dialErrorLimit", "host", "hostKey", "perDialTimeout", "port", "privateKey", "user"];
        for (const { proxy, ...connection } of connections(program)) {
            assert.deepEqual(Object.keys(connection).sort(), known);
            assert.deepEqual(Object.keys(proxy ?? {}).sort(), known);
        }
    });

    it("always have a timeout (TRAPS 61)", async () => {
        const { program } = await defaultCluster();
        for (const { dialErrorLimit, perDialTimeout } of connections(program)) {
            assert.ok(dialErrorLimit > 0 && perDialTimeout > 0);
        }
    });

    it("use the SSH agent when no private key is configured", async () => {
        const { program } = await record(undefined, { agent: true });
        for (const connection of connections(program)) assert.ok(!("privateKey" in connection));
    });
});

/** The token steps differ in each run. */
const withoutRun = (text: string) => text.replace(/^run=.*$/m, "run=");

describe("steps", () => {
    it("use the same command on all hosts, with their scripts as its input", async () => {
        for (const { program } of [await defaultCluster(), await withSudoUser()]) {
            const steps = program.ofType(REMOTE);
            assert.equal(new Set(steps.map(({ inputs }) => inputs["create"])).size, 1);
            for (const { inputs, name } of steps) assert.ok(readInput(plain(inputs["stdin"])), name);
        }
    });

    it("are the same for a non-root user with passwordless sudo", async () => {
        const [root, admin] = [await defaultCluster(), await withSudoUser()];
        for (const { name, inputs } of admin.program.ofType(REMOTE)) {
            assert.equal(inputs["create"], remoteCommand("admin"));
            // This step differs because it records the login user.
            if (name === "sample-inventory") continue;
            const asRoot = plain<string>(root.program.get(name).inputs["stdin"]);
            assert.equal(withoutRun(plain(inputs["stdin"])), withoutRun(asRoot), name);
        }
        for (const { user } of connections(admin.program)) assert.equal(user, "admin");
    });

    for (const [what, stdout, message] of [
        ["another command that sshd forces", "Hello\n", /cp1-test: succeeded, but printed 6 characters/],
        ["a truncated step", "\nquorate:answer\nsha256:", /earlier version of quorate/],
    ] as const) {
        it(`have no result after ${what}`, async () => {
            const result = await resultAfter({ stdout });
            await assert.rejects(settled(result), message);
        });
    }

    it("have an empty result if they were skipped", async () => {
        assert.equal(await settled(await resultAfter({ stdout: undefined })), "");
    });
});

/** Returns a step's parsed result, given its host's output. */
async function resultAfter(outputs: object): Promise<pulumi.Output<string>> {
    const config = configWith();
    let result: pulumi.Output<string> | undefined;
    await RecordedProgram.of(
        (options) => {
            const [host] = hostsWithRole(config, "control-plane");
            assert.ok(host);
            const script = () => ({ step: "test", body: "true" });
            result = answer(
                hostCommand("cp1-test", { host, access: { cluster: config.name, ssh: config.ssh }, script }, options),
            );
        },
        { outputs: { "cp1-test": outputs } },
    );
    assert.ok(result);
    return result;
}

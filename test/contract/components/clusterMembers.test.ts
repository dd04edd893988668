import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { readInput } from "../../../steps/remoteCommand";
import { OTHER_HOST_KEY, hostInput } from "../../unit/model/sampleConfig";
import { IDENTITY, RECORDED, REMOTE, record, joinedCluster, defaultCluster } from "./support/recordedCluster";
import { type RecordedProgram, plain } from "./support/recordedProgram";

const recordLaterUp = (joining: readonly string[], change?: (input: ClusterConfigInput) => void) =>
    record(change, { joining, recorded: RECORDED });
const stdin = (program: RecordedProgram, name: string) =>
    readInput(plain(program.get(name).inputs["stdin"]))?.stdin ?? "";

/** The host steps that the engine would rerun, without regard to ignored inputs. */
function rerunSteps(before: RecordedProgram, after: RecordedProgram): readonly string[] {
    const changed = ({
        name,
        inputs,
        options,
    }: {
        name: string;
        inputs: object;
        options: { ignoreChanges?: string[] };
    }) => {
        const old = before.get(name).inputs;
        return Object.entries(inputs).some(
            ([key, value]) =>
                !options.ignoreChanges?.includes(key) && JSON.stringify(value) !== JSON.stringify(old[key]),
        );
    };
    return after
        .ofType(REMOTE)
        .filter(({ name }) => before.resources.has(name))
        .filter(changed)
        .map(({ name }) => name)
        .sort();
}

const TOKENS = ["sample-join-token", "sample-withdraw-tokens"];

describe("a second pulumi up", () => {
    it("changes nothing if the first succeeded", async () => {
        assert.deepEqual(rerunSteps((await defaultCluster()).program, (await joinedCluster()).program), []);
    });

    it("changes nothing if another control plane now creates the tokens, and no host joins", async () => {
        const moved = await recordLaterUp([], (input) => {
            input.hosts = input.hosts.filter(({ name }) => name !== "cp1");
            input.hosts.push(hostInput("control-plane", "cp4", 24));
        });
        for (const name of TOKENS)
            assert.ok(!rerunSteps((await defaultCluster()).program, moved.program).includes(name), name);
    });

    it("creates a new join token if the first up failed, however long ago", async () => {
        const retried = (await record()).program;
        assert.deepEqual(rerunSteps((await defaultCluster()).program, retried), TOKENS);
        assert.deepEqual(retried.get("w1-joined").options.ignoreChanges ?? [], []);
    });

    it("creates a token for a new or reinstalled worker, and reruns only its join", async () => {
        const { program } = await recordLaterUp(["w2"]);
        for (const name of TOKENS) assert.ok(rerunSteps((await joinedCluster()).program, program).includes(name), name);
        assert.deepEqual(program.get("w2-joined").options.ignoreChanges ?? [], []);
        for (const name of ["w1-joined", "w3-joined", "cp1-identity"]) {
            assert.deepEqual(program.get(name).options.ignoreChanges, ["stdin"], name);
        }
    });

    it("gives a reinstalled node its labels and taints, and verifies the cluster again", async () => {
        const reinstall = (name: string) => (input: ClusterConfigInput) => {
            for (const host of input.hosts) if (host.name === name) host.hostKey = OTHER_HOST_KEY;
        };
        const { program } = await recordLaterUp(["cp2"], reinstall("cp2"));
        const run = rerunSteps((await joinedCluster()).program, program);
        for (const name of ["sample-control-plane-pki", "sample-nodes", "sample-verify"])
            assert.ok(run.includes(name), name);
        assert.ok(run.filter((name) => name.startsWith("cp2-")).length >= 7, run.join());
        assert.deepEqual(
            run.filter((name) => /^(cp1|cp3|w\d)-/.test(name)),
            [],
        );
    });

    it("reads the keys again, but creates no token, when only control planes join: they create their own", async () => {
        const { program } = await recordLaterUp(["cp2"]);
        assert.deepEqual(rerunSteps((await defaultCluster()).program, program), [
            "cp2-identity",
            "sample-control-plane-pki",
        ]);
    });
});

describe("the identity of a cluster", () => {
    it("is given to the initial control planes, with the initial members", async () => {
        assert.equal(
            stdin((await defaultCluster()).program, "cp2-identity"),
            `founding cp1=x\netcd-token quorate-x\nidentity ${IDENTITY}\n`,
        );
    });

    it("is given to them even if an up --target has recorded the cluster without its CA", async () => {
        const { program } = await record(undefined, { recorded: { ...RECORDED, caHash: "" } });
        assert.equal(stdin(program, "cp2-identity"), `founding cp1=x\netcd-token quorate-x\nidentity ${IDENTITY}\n`);
    });

    it("bootstraps no member once the cluster is recorded, since a host without its data would form a second cluster", async () => {
        const { program } = await recordLaterUp(["cp2"]);
        assert.equal(stdin(program, "cp2-identity"), `founding none\netcd-token none\nidentity ${IDENTITY}\n`);
    });
});

describe("the member steps of control planes", () => {
    const grow = (input: ClusterConfigInput) => {
        input.hosts.unshift(hostInput("control-plane", "cp4", 24));
        input.hosts.push(hostInput("control-plane", "cp5", 25));
    };

    it("start with the joining control planes, one at a time", async () => {
        const { program } = await recordLaterUp(["cp4", "cp5"], grow);
        const order = ["cp4", "cp5", "cp1", "cp2", "cp3"].map((name) => `${name}-member`);
        for (const [index, name] of order.slice(1).entries()) {
            assert.ok(program.inTurn(order[index] ?? "", name), `${name} did not wait for ${order[index]}`);
        }
    });

    it("follow the host order in a new cluster", async () => {
        const { program } = await record(grow);
        assert.ok(program.inTurn("cp4-member", "cp1-member"));
        assert.ok(program.inTurn("cp3-member", "cp5-member"));
    });
});

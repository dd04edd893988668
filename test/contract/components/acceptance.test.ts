import assert from "node:assert/strict";
import { parseInventory } from "../../../model/inventory";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { readInput } from "../../../steps/remoteCommand";
import { OTHER_HOST_KEY, configWith, hostInput } from "../../unit/model/sampleConfig";
import { FOUNDING, REMOTE, record, defaultCluster } from "./support/recordedCluster";
import { type Recorded, plain, settled } from "./support/recordedProgram";

const storedInventory = (foundingId?: string) => clusterInventory(configWith(), "sha256:0a", foundingId);

/** The script that a step sends to its host. */
function script({ inputs }: Pick<Recorded, "inputs">): string {
    return readInput(plain<string>(inputs["stdin"]))?.script ?? "";
}

const preflight = ({ inputs }) => inputs["environment"]["QUORATE_PREFLIGHT"];

describe("the preflight checks of hosts", () => {
    it("mark every host with the cluster's ID", async () => {
        const { program, cluster } = await defaultCluster();
        const clusterIdStep = program.get("sample-founding");
        assert.deepEqual(clusterIdStep.options.ignoreChanges, ["create"]);
        for (const host of ["lb1", "cp2", "w3"]) {
            const text = preflight(program.get(`${host}-accept`));
            assert.match(text, new RegExp(`^founding=${FOUNDING}$`, "m"));
        }
        assert.equal(parseInventory(await settled(cluster.inventory)).foundingId, FOUNDING);
    });

    it("are not repeated on a recorded machine, whatever hosts are added or removed", async () => {
        const { program } = await record((input) => input.hosts.push(hostInput("worker", "w4", 34)), {
            recorded: storedInventory(FOUNDING),
        });
        const ignoreChangesOf = (name: string) => program.get(`${name}-accept`).options.ignoreChanges;
        assert.deepEqual(ignoreChangesOf("w1"), ["environment"]);
        assert.equal(ignoreChangesOf("w4"), undefined);
    });

    it("compare a node's hostname with a bounded number of others, and a control plane's with all of those", async () => {
        const added = Array.from({ length: 8 }, (_, index) => hostInput("worker", `w${index + 4}`, index + 34));
        const { program } = await record((input) => {
            input.hosts.push(...added, hostInput("control-plane", "cp4", 24), hostInput("control-plane", "cp5", 25));
        });
        const compared = (name) =>
            JSON.parse(program.get(`${name}-accept`).inputs.environment.QUORATE_COMPARED_NODES)
                .map((node) => node.name)
                .join(" ");
        assert.equal(compared("w5"), "w2 w3 w4 w6 w7 w8");
        assert.equal(compared("cp1"), "cp2 cp3 w1 w2 w3 w4 cp4 cp5");
        assert.equal(compared("lb1"), "");
    });

    it("are repeated on a machine with another host key under a recorded name", async () => {
        const { program } = await record((input) => (input.hosts[5]!.hostKey = OTHER_HOST_KEY), {
            recorded: storedInventory(FOUNDING),
        });
        assert.equal(program.get("w1-accept").options.ignoreChanges, undefined);
        assert.deepEqual(program.get("w2-accept").options.ignoreChanges, ["environment"]);
    });

    it("let the hosts of a cluster from an earlier version verify that they belong to it", async () => {
        const { program } = await record(undefined, { recorded: storedInventory() });
        const text = (name: string) => preflight(program.get(`${name}-accept`));
        assert.match(text("w1"), /^known_ca=sha256:0a$/m);
        assert.match(text("lb1"), /^known_servers=\(10\.89\.0\.21:6443 10\.89\.0\.22:6443 10\.89\.0\.23:6443\)$/m);
    });

    it("write the ownership marker that every other step requires", async () => {
        const { program } = await defaultCluster();
        const steps = program.ofType(REMOTE);
        assert.ok(steps.length > 0);
        for (const step of steps) assert.match(script(step), /^begin [a-z-]+ sample (lb|cp|w)\d$/m, step.name);
    });
});

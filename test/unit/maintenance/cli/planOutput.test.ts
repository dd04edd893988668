import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROLLING_ACTIONS } from "../../../../maintenance/actions/actions";
import { program } from "../../../../maintenance/cli/main";
import { rebootCluster } from "../../../../maintenance/cli/session";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { idleWorld } from "../engine/simulation/world";
import { simCluster } from "./simExecution";

describe("the plan of a rolling run", function () {
    this.timeout(30_000);
    let home: string;
    beforeEach(() => (home = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(home, { recursive: true }));

    async function reboot(...flags: string[]) {
        const world = idleWorld(sampleInventory());
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: home } });
        const command = program(io).commands.find((each) => each.name() === "reboot")!;
        command.parseOptions(["--host", "w1", "--no-probe", ...flags]);
        const ports = simPorts(world, random(1), () => undefined);
        assert.equal(await rebootCluster(simCluster(world, ports), command.opts(), io), 0);
        return printed();
    }

    it("describes what happens to the selected hosts, without phase names", async () => {
        const { out } = await reboot("--dry-run");
        assert.match(out, /^ {2}worker: drain it, reboot it/m);
        assert.doesNotMatch(out, /gate-again|control-plane/);
    });

    it("lists the phases after that with --verbose", async () => {
        assert.match(
            (await reboot("--dry-run", "--verbose")).out,
            /drain it[^]*\nPhases:\n {2}worker: gate, .*gate-again/,
        );
    });

    it("is printed before the first phase of a run that needs no confirmation", async () => {
        const { out, err } = await reboot("--yes");
        assert.match(err, /1\. w1 \(worker\)[^]*drain it[^]*w1: gate: /);
        assert.doesNotMatch(err, /Would/);
        assert.equal(out, "");
    });

    it("has a description for every sequence of phases", () => {
        for (const { name, sequences, words } of ROLLING_ACTIONS) {
            const ofHosts = Object.keys(sequences).filter((key) => !sequences[key].lockstep);
            assert.deepEqual(Object.keys(words.sequences).sort(), ofHosts.sort(), name);
        }
    });
});

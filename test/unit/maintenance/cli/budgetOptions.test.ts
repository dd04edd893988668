import assert from "node:assert/strict";
import type { Command } from "commander";
import { program } from "../../../../maintenance/cli/main";

const io = { environment: {}, stdout: process.stdout, stderr: process.stderr };
const { commands } = program({ ...io, readStdin: () => Promise.resolve(""), exit: () => undefined });
const BUDGETS = ["--budget-failed", "--budget-outage", "--min-rate", "--max-stall"];

/** A command's error budget options. */
function budgetsOf(name: string) {
    const command: Command | undefined = commands.find((candidate) => candidate.name() === name);
    return (command?.options ?? [])
        .filter(({ long }) => BUDGETS.includes(long ?? ""))
        .map(({ flags, description, defaultValue }) => ({ flags, description, default: String(defaultValue) }));
}

describe("the error budget options", () => {
    it("have defaults for failures, the minimum rate and the prober's stalls", () => {
        assert.deepEqual(
            budgetsOf("probe").map((option) => option.default),
            ["0", "undefined", "0.98", "500ms"],
        );
    });

    for (const name of ["reboot", "resume", "abort"]) {
        it(`are the same for quorate ${name} as for quorate probe`, () => {
            assert.deepEqual(budgetsOf(name), budgetsOf("probe"));
        });
    }
});

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exitCodeOf, messageOf } from "../../../maintenance/base/exitCodes";
import { runProcess } from "../../../maintenance/cli/processIo";
import { rebootCluster } from "../../../maintenance/cli/session";
import { sampleInventory } from "../../fakes/sampleCluster";
import { REBOOT_W1 } from "../../unit/maintenance/actions/reboot/sampleRebootOptions";
import { simCluster } from "../../unit/maintenance/cli/simExecution";
import { random } from "../../unit/maintenance/engine/simulation/random";
import { simPorts } from "../../unit/maintenance/engine/simulation/simPorts";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";

/** The final cluster state, which the process writes to `state.json` after its run. */
export interface EndState {
    readonly code: number;
    readonly boots: number;
    readonly cordoned: readonly string[];
    readonly lockHolder: string | undefined;
}

/**
 * A separate program that reboots w1 of an in-memory cluster, as `quorate reboot` does. Its argument is a state
 * directory, with more options in `options.json`.
 */
async function main(directory: string): Promise<void> {
    const world = idleWorld(sampleInventory());
    const ports = simPorts(world, random(1), () => undefined);
    await runProcess(async (io) => {
        const around = { ...io, environment: { ...io.environment, XDG_STATE_HOME: directory } };
        const given = {
            ...REBOOT_W1,
            ...(JSON.parse(readFileSync(join(directory, "options.json"), "utf8")) as object),
        };
        const code = await rebootCluster(simCluster(world, ports), given, around).catch((error: unknown) => {
            io.stderr.write(`${messageOf(error)}\n`);
            return exitCodeOf(error);
        });
        const hosts = [...world.hosts.values()];
        const state: EndState = {
            code,
            boots: world.hosts.get("w1")?.boots ?? 0,
            cordoned: hosts.filter(({ cordonedBy }) => cordonedBy !== undefined).map(({ host }) => host.name),
            lockHolder: world.lease?.holder,
        };
        writeFileSync(join(directory, "state.new"), JSON.stringify(state));
        renameSync(join(directory, "state.new"), join(directory, "state.json"));
        return code;
    });
}

if (require.main === module) void main(process.argv[2] ?? "");
